// Closes databases and terminates workers while embedders run. Each test has its own process, which could hang.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { test } from 'node:test';

const SETUP = `
  const assert = require('node:assert/strict');
  const { setTimeout: sleep } = require('node:timers/promises');
  const { open } = require('grapedb');
  const db = await open(':memory:');
  const words = await db.createCollection('words', { vectors: { size: 2, distance: 'Dot' } });
  const points = [{ id: 1, vector: { text: 'a', model: 'model' } }];
  const embed = (first) => db.registerEmbedder('model', async () => { await first(); return [[1, 1]]; });
  const rest = () => db.rest('PUT', '/collections/words/points', JSON.stringify({ points }));`;

const program = (body) => `(async () => { ${SETUP} ${body}; console.log('finished'); })()`;

function run(body) {
  const options = { cwd: new URL('.', import.meta.url), timeout: 60000, killSignal: 'SIGKILL', encoding: 'utf8' };
  const { status, stdout, stderr } = spawnSync(process.execPath, ['-e', program(body)], options);
  assert.deepEqual([status, stdout], [0, 'finished\n'], stderr);
}

test('an embedder that awaits close() gets an error', () => run(`
  embed(() => db.close());
  await assert.rejects(words.upsert(points), /an embedder cannot wait/);
  await db.close()`));

test('an embedder of rest() that awaits the disposal later gets an error', () => run(`
  embed(async () => { await sleep(1); await db[Symbol.asyncDispose](); });
  assert.match((await rest())[1], /an embedder cannot wait/);
  await db.close()`));

test('an embedder can begin to close its database, and close others', () => run(`
  let closing;
  embed(async () => { await (await open(':memory:')).close(); closing = db.close(); });
  await words.upsert(points);
  await closing`));

test('close() waits for a write with a slow embedder', () => run(`
  const started = new Promise((resolve) => embed(() => { void db.close(); resolve(); return sleep(1200); }));
  await Promise.all([words.upsert(points), started.then(() => db.close())])`));

for (const [name, call, next] of [
  ['rest()', 'rest()', ''],
  ['a queue of rest() calls', 'Array.from({ length: 20 }, rest)', ''],
  ['close()', 'words.upsert(points)', 'db.close()'],
]) {
  const worker = program(`
    await new Promise((resolve) => { embed(() => { resolve(); return new Promise(() => {}); }); ${call}; });
    ${next};
    require('node:worker_threads').parentPort.postMessage('waiting');
    return`);
  test(`a worker can be terminated while ${name} waits for an embedder`, () => run(`
    const worker = new (require('node:worker_threads').Worker)(${JSON.stringify(worker)}, { eval: true });
    await require('node:events').once(worker, 'message');
    await worker.terminate()`));
}
