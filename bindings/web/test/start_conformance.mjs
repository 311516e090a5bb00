// Starts the runner of the conformance cases for C, as GRAPE_TEST_WRAPPER of tests/conformance/run.py.
//
// usage: node start_conformance.mjs node|chromium RUNNER.mjs CASES.json...
import { readFileSync } from 'node:fs';
import { basename, dirname } from 'node:path';
import { pathToFileURL } from 'node:url';

import { Chromium } from './chromium.mjs';
import { runCases } from './conformance.mjs';

const [place, runner, ...paths] = process.argv.slice(2);
const texts = paths.map((path) => readFileSync(path, 'utf8'));

const inWorker = (_, ...data) => new Promise((resolve, reject) => {
  const worker = new globalThis.Worker('/bindings/web/test/conformance.mjs', { type: 'module' });
  worker.onmessage = (event) => resolve(event.data);
  worker.onerror = (event) => reject(new Error(event.message));
  worker.postMessage(data);
});

const [output, code] = place === 'node'
  ? await runCases(pathToFileURL(runner), texts, readFileSync(runner.replace(/mjs$/, 'wasm')))
  : await Chromium.use((browser) => browser.run(inWorker, `/build/${basename(runner)}`, texts), dirname(runner));
console.log(`in ${place}:\n${output}`);
process.exitCode = code;
