// Tests in Node.js what this package does in another way than the one for Node.js.
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';

import * as grape from 'grapedb-web';

grape.configure({ storage: 'memory' });

/** The memory of the module, which only grows. */
let memory;
const { instantiate } = WebAssembly;
WebAssembly.instantiate = async (...values) => {
  const made = await instantiate(...values);
  memory = made.instance.exports.memory;
  return made;
};

const range = (count) => Array.from({ length: count }, (_, i) => i);
const randomRows = (count, dim) => ({ ids: range(count), vectors: new Float32Array(count * dim).map(Math.random) });
const create = (db, name, size, others) => db.createCollection(name, { vectors: { size, distance: 'Dot' }, ...others });
const failure = (code, message = /./) => ({ code: `GRAPE_E_${code}`, message });

function runProgram(program) {
  return spawnSync(process.execPath, ['--input-type=module', '-e', program],
                   { cwd: new URL('..', import.meta.url), encoding: 'utf8', timeout: 60_000 });
}

test('the program of the README prints what it says, and an open database does not keep Node.js running', () => {
  const [, program, output] = /```js\n(.*?)```.*?```text\n(.*?)```/s.exec(
    readFileSync(new URL('../README.md', import.meta.url), 'utf8'));
  const { stdout, status } = runProgram(program.replace("'words'", "':memory:'").replace('await db.close();', ''));
  assert.deepEqual([stdout, status], [output, 0]);
  assert.match(runProgram(program).stderr, /OPFS\) is not available.*storage: 'memory'/);
});

test('the library has the version of the package, and SIMD', async () => {
  const db = await grape.open(':memory:');
  const { version, cpu_target } = await db.info();
  assert.deepEqual([version, cpu_target], [grape.version, 'simd128']);
  assert.equal(JSON.parse(readFileSync(new URL('../package.json', import.meta.url))).version, version);
  assert.equal((await db.health()).level, 'healthy');
  await db.close();
});

test('embedders may be asynchronous, also for REST, and one that fails changes nothing', async () => {
  const db = await grape.open(':memory:');
  const notes = await db.createCollection('notes', {
    vectors: { a: { size: 2, distance: 'Euclid' }, b: { size: 1, distance: 'Dot' } } });
  const asked = [];
  db.registerEmbedder('length', async (texts, { isQuery }) => {
    asked.push([texts, isQuery]);
    await sleep(1);
    return texts.map((text) => [text.length, 1]);
  });
  db.registerEmbedder('one', (texts) => texts.map((text) => text === 'bad' ? assert.fail('no model') : [1]));
  const point = (id, text) => ({ id, vector: { a: { text, model: 'length' }, b: { text, model: 'one' } } });
  await notes.upsert([point(1, 'é'), point(2, 'long text')]);
  const query = { text: 'some text', model: 'length' };
  assert.equal((await notes.search(query, { using: 'a' }))[0].id, 2);
  assert.deepEqual(asked, [[['é', 'long text'], false], [['some text'], true]]);
  const [status, body] = await db.rest('POST', '/collections/notes/points/query', JSON.stringify({ query, using: 'a' }));
  assert.deepEqual([status, JSON.parse(body).result.points[0].id], [200, 2]);
  await assert.rejects(notes.upsert([point(3, 'bad')]), failure('IO', /no model/));
  assert.throws(() => notes.searchSync(query, { using: 'a' }), failure('UNSUPPORTED', /cannot call embedders/));
  assert.throws(() => db.registerEmbedder('BM25', () => []), failure('INVALID', /built in/));
  assert.equal(await notes.count(), 2);
  await db.close();
});

test('waiting calls can be cancelled, and their number is limited', async () => {
  const db = await grape.open(':memory:', { waitingMax: 2 });
  const words = await create(db, 'words', 1);
  const controller = new AbortController();
  const calls = [words.upsert([{ id: 1, vector: [1] }], { signal: controller.signal }), words.count(), words.count()];
  controller.abort('stop');
  const [cancelled, counted, refused] = await Promise.allSettled(calls);
  assert.deepEqual([cancelled.reason, counted.value, refused.reason.code], ['stop', 0, 'GRAPE_E_BUSY']);
  await db.close();
});

test('graphs are built, and points expire, between calls', async () => {
  const db = await grape.open('background', { durability: { group: 5 } });
  const words = await create(db, 'words', 8, { optimizers_config: { indexing_threshold: 1 } });
  const brief = await create(db, 'brief', 1, { ttl_field: 'end' });
  await brief.upsert([{ id: 1, vector: [1], payload: { end: '2001-01-01T00:00:00Z' } }]);
  await db.pauseBackground();
  await words.upsert(randomRows(1000, 8));
  // The library looks for expired points every 15 seconds.
  const now = performance.now.bind(performance);
  performance.now = () => now() + 20_000;
  await sleep(300);
  assert.equal((await db.info()).background.graphs_done, 0);
  await db.resumeBackground();
  await sleep(500);
  assert.deepEqual([(await words.info()).indexed_vectors_count, (await brief.info()).points_count], [1000, 0]);
  await db.close();
});

for (const together of [false, true]) {
  test(`memory stays bounded while ${together ? 'queued' : 'awaited'} calls overwrite points`, async () => {
    const db = await grape.open(`overwritten ${together}`, { memoryBytesMax: 64 << 20 });
    const words = await create(db, 'words', 512);
    const payloads = range(1000).map(() => ({ text: range(30).map(Math.random).join() }));
    const rows = { ...randomRows(1000, 512), payloads };
    const calls = [];
    for (let i = 0; i < 36; i++) calls.push(together ? words.upsert(rows) : await words.upsert(rows));
    await Promise.all(calls);
    const { background } = await db.info();
    assert.ok(background.compactions_done > 3 && background.failures === 0, JSON.stringify(background));
    assert.ok(memory.buffer.byteLength < 64 << 20, `${memory.buffer.byteLength} bytes`);
    await words.delete({});
    await db.eraseDeleted();
    assert.deepEqual((await db.verify()).problems, []);
    await db.close();
    const bytes = [...(await grape.exportDatabase(db.path)).values()].reduce((sum, file) => sum + file.length, 0);
    assert.ok(bytes < 1 << 20, `${bytes} bytes are left`);
  });
}

test('calls that need more files than were prepared succeed', async () => {
  const messages = [];
  let db = await grape.open('many', { background: false, log: (_, message) => messages.push(message) });
  const fill = async (names) => {
    for (const name of names) await (await create(db, name, 256)).upsert(randomRows(100, 256));
  };
  await fill(range(40).map((i) => `a${i}`));
  await db.close();
  assert.match(messages.splice(0).join(), /no prepared file/);
  db = await grape.open('many', { background: false, log: (_, message) => messages.push(message) });
  await fill(range(40).map((i) => `b${i}`));
  await db.flush();
  assert.match(messages.join(), /no prepared file/);
  await db.backup('many copy');
  await db.close();
  const copy = await grape.open('many copy', { readOnly: true });
  assert.deepEqual([(await copy.info()).points, (await copy.verify()).problems], [8000, []]);
  await copy.close();
});

test('a request that is too large for the memory fails alone', async () => {
  const db = await grape.open(':memory:');
  const words = await create(db, 'words', 1024);
  await assert.rejects(words.upsert({ ids: range(2 ** 19 - 1), vectors: new Float32Array(2 ** 29 - 1024) }),
                       failure('NOMEM'));
  await words.upsert(randomRows(1, 1024));
  assert.equal(await words.count(), 1);
  await db.close();
});

test('databases can be listed, exported, imported and deleted, but not while they are open', async () => {
  const db = await grape.open('wörds');
  await (await create(db, 'words', 2)).upsert(randomRows(3, 2));
  await assert.rejects(grape.open('wörds'), failure('BUSY'));
  await assert.rejects(grape.exportDatabase('wörds'), failure('BUSY', /close it first/));
  await assert.rejects(grape.deleteDatabase('wörds'), failure('BUSY', /close it first/));
  await assert.rejects(db.backup('cancelled', { progress: () => assert.fail('enough') }), /enough/);
  await db.close();
  const files = await grape.exportDatabase('wörds');
  await assert.rejects(grape.importDatabase('wörds', files), failure('EXISTS'));
  await assert.rejects(grape.importDatabase('new', []), failure('INVALID', /no file GRAPE/));
  for (const path of ['../a', '/a', 'GRAPE/a', 'store']) {
    await assert.rejects(grape.importDatabase('new', [...files, [path, new Uint8Array()]]), failure('INVALID', /path/));
  }
  await assert.rejects(grape.importDatabase('new', [['GRAPE', 'text']]), failure('INVALID', /Uint8Array/));
  await assert.rejects(grape.exportDatabase('new'), failure('NOT_FOUND'));
  await assert.rejects(grape.open('a/b'), failure('INVALID', /without slashes/));
  await assert.rejects(grape.open('new', { key: 'passphrase:secret words' }), failure('UNSUPPORTED', /encryption/));
  await grape.deleteDatabase('new');
  assert.throws(() => grape.configure({ storage: 'opfs' }), failure('INVALID', /before the first call/));
  await grape.importDatabase('new', files);
  assert.deepEqual([await grape.deleteDatabase('wörds'), await grape.deleteDatabase('wörds')], [true, false]);
  assert.deepEqual((await grape.listDatabases()).filter((name) => ['new', 'wörds', 'cancelled'].includes(name)), ['new']);
  const copy = await grape.open('new', { create: false });
  assert.equal(await copy.collection('words').count(), 3);
  await copy.close();
});
