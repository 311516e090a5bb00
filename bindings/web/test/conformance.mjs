// Runs the program of tests/portable on the files of the package: in Node.js, or as a worker in a browser.
import { fileImports } from '../dist/web/src/files.js';
import { MemoryStorage } from '../dist/web/src/memory.js';
import { OpfsStorage } from '../dist/web/src/opfs.js';
import { Volumes } from '../dist/web/src/volumes.js';

const isWorker = 'WorkerGlobalScope' in globalThis;

/** Returns the output and the exit code. `texts` are the files with the cases. */
export async function runCases(url, texts, wasmBinary) {
  const volumes = new Volumes(isWorker ? new OpfsStorage() : new MemoryStorage());
  const volume = await volumes.mount('cases');
  await volume.refill(32);
  const lines = [];
  const program = await (await import(url)).default({
    wasmBinary,
    imports: fileImports(volumes, () => program),
    print: (line) => lines.push(line),
    makeFolder: () => `/cases/${volume.create('case', true).path}`,
    removeFolder: () => volume.remove('case'),
  });
  texts.forEach((text, i) => program.FS.writeFile(`/${i}.json`, text));
  const code = program.callMain(texts.map((_, i) => `/${i}.json`));
  return [lines.join('\n'), code];
}

if (isWorker) {
  globalThis.onmessage = ({ data }) =>
    runCases(...data).catch((error) => [String(error.stack), 2]).then((outcome) => globalThis.postMessage(outcome));
}
