// Makes calls, closes databases and terminates workers while embedders run.
// Each test has its own process, which could hang.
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

test('a signal and close() do not wait for an embedder that never answers', () => run(`
  const never = () => new Promise((resolve) => embed(() => { resolve(); return new Promise(() => {}); }));
  const controller = new AbortController();
  void never().then(() => controller.abort());
  await assert.rejects(db.rest('PUT', '/collections/words/points', JSON.stringify({ points }), controller.signal));
  const started = never();
  const search = assert.rejects(words.search({ text: 'a', model: 'model' }));
  await started;
  await Promise.all([db.close(), search])`));

test('close() waits for a write with a slow embedder', () => run(`
  const started = new Promise((resolve) => embed(() => { void db.close(); resolve(); return sleep(1200); }));
  await Promise.all([words.upsert(points), started.then(() => db.close())])`));

test('rest() calls in an embedder delay nothing else, and have a limited number of threads', () => run(`
  const threads = async () => (await require('node:fs/promises').readdir('/proc/self/task')).length;
  const before = await threads();
  let release;
  const released = new Promise((resolve) => { release = resolve; });
  embed(() => released);
  const calls = Array.from({ length: 200 }, rest);
  assert.ok(await threads() < before + 80);
  assert.equal((await db.rest('GET', '/collections'))[0], 200);
  await db.health();
  await (await open(':memory:')).close();
  await assert.rejects(db.rest('PUT', '/collections/words/points', JSON.stringify({ points }), AbortSignal.timeout(1)),
                       { name: 'TimeoutError' });
  release();
  for (const [status] of await Promise.all(calls)) assert.equal(status, 200)`));

test('close() calls that wait for embedders delay nothing else', () => run(`
  const releases = [], calls = [];
  for (let i = 0; i < 6; i++) {
    const other = await open(':memory:');
    const own = await other.createCollection('words', { vectors: { size: 2, distance: 'Dot' } });
    releases.push(await new Promise((resolve) => {
      other.registerEmbedder('model', () => new Promise(resolve));
      calls.push(own.upsert(points));
    }));
    calls.push(other.close());
  }
  await require('node:fs/promises').stat('.');
  await db.close();
  for (const release of releases) release([[1, 1]]);
  await Promise.all(calls)`));

test('close() does not overtake a queue of rest() calls', () => run(`
  embed(() => sleep(50));
  const calls = Promise.allSettled(Array.from({ length: 200 }, rest));
  await db.close();
  assert.equal((await calls)[100].value[0], 200)`));

test('a process can exit while rest() calls wait for an embedder', () => run(`
  await new Promise((resolve) => { embed(() => new Promise(resolve)); Array.from({ length: 100 }, rest); });
  process.on('exit', () => db.close());
  setImmediate(() => process.exit())`));

const FAST_INTERVALS = 'const interval = setInterval; globalThis.setInterval = (call) => interval(call, 300);';

for (const [name, closing] of [['close()', 'db.close()'], ['a function that closes', '(async () => { await db.close(); })()']]) {
  test(`an embedder that awaits an earlier promise of ${name} is stopped`, () => run(`
    ${FAST_INTERVALS}
    let begin;
    const closed = new Promise((resolve) => { begin = resolve; }).then(() => ${closing});
    embed(() => { begin(); return closed; });
    const writes = Array.from({ length: 20 }, () => words.upsert(points).then(() => 'written', String));
    await closed;
    const results = await Promise.all(writes);
    assert.match(results.join(), /close.. has stopped waiting for the embedder/);
    assert.ok(!results.includes('written'))`));
}

for (const [name, call, next] of [
  ['rest()', 'rest()', ''],
  ['a queue of rest() calls', 'Array.from({ length: 100 }, rest)', ''],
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
