// Tests what the conformance cases cannot express.
import assert from 'node:assert/strict';
import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { Worker } from 'node:worker_threads';

import { QdrantClient } from '@qdrant/js-client-rest';
import { field, Filter, GrapeError, open, qdrantUrl } from 'grapedb';

const folder = mkdtempSync(join(tmpdir(), 'grape-'));
after(() => rmSync(folder, { recursive: true }));
const here = fileURLToPath(new URL('.', import.meta.url));
const vectors = { size: 2, distance: 'Dot' };

function hasCode(code) {
  return (error) => error instanceof GrapeError && error.code === code;
}

async function openWords() {
  const db = await open(':memory:');
  const words = await db.createCollection('words', { vectors });
  await words.upsert([{ id: 1, vector: [1, 0], payload: { n: 1 } }, { id: 2, vector: [0, 1] }]);
  return { db, words };
}

/** Collects garbage until `isDone` returns true. */
async function collectUntil(isDone) {
  for (let i = 0; i < 200; i++) {
    globalThis.gc();
    await sleep(10);
    if (await isDone()) return true;
  }
  return false;
}

test('a misplaced key does not leave the data unencrypted', async () => {
  const { db } = await openWords();
  const path = join(folder, 'unencrypted');
  const isRefused = (error) => error.code === 'GRAPE_E_INVALID' && !error.message.includes('secret');
  for (const options of ['passphrase:secret', { encryptionKey: 'passphrase:secret' }]) {
    await assert.rejects(open(path, options), isRefused);
    await assert.rejects(db.backup(path, options), isRefused);
  }
  assert.ok(!existsSync(path));
  await db.close();
});

test('a filter or a number in the place of options is not ignored', async () => {
  const { db, words } = await openWords();
  for (const wrong of [field('n').eq(1), 1]) {
    const calls = [
      () => words.search([1, 0], wrong), () => words.searchMany([[1, 0]], wrong),
      () => words.searchGroups([1, 0], 'n', wrong), () => words.scroll(wrong).next(),
      () => words.scrollBy('n', wrong), () => words.facet('n', wrong), () => words.nearestPairs(wrong),
      () => words.explain(wrong), () => db.createCollection('other', wrong),
    ];
    for (const call of calls) await assert.rejects(call, /options: expected an object/);
  }
  await db.close();
});

test('an object without visible members does not select all points', async () => {
  const { db, words } = await openWords();
  class Entity { #id = 1; get id() { return this.#id; } }
  await assert.rejects(words.delete(new Entity()), /filter: Entity cannot be converted/);
  assert.equal((await words.delete({})).points, 2);
  await db.close();
});

test('no alternatives match no points', async () => {
  const { db, words } = await openWords();
  assert.equal((await words.delete(Filter.minShould([], 1))).points, 0);
  await db.close();
});

test('open options must be in range', async () => {
  for (const n of [-1, 1.5, NaN, Infinity, 2 ** 64]) {
    for (const options of [{ threadsMax: n }, { waitingMax: n }, { memoryBytesMax: n },
                           { durability: { group: n } }]) {
      await assert.rejects(open(':memory:', options), /expected an integer from 0/);
    }
  }
  await assert.rejects(open(':memory:', { threadsMax: 2 ** 32 }), hasCode('GRAPE_E_INVALID'));
});

test('batchUpdate accepts typed arrays', async () => {
  const { db, words } = await openWords();
  await db.batchUpdate([
    { upsert: { points: [{ id: 3, vector: Float32Array.of(3, 0) }] } },
    { upsert: { batch: { ids: [4], vectors: Float32Array.of(4, 0) } } },
    { update_vectors: { points: [{ id: 2, vector: { '': Float32Array.of(2, 0) } }] } },
    { delete: { points: [1] } },
  ], { collection_name: 'words' });
  assert.deepEqual((await words.search([1, 0])).map((hit) => hit.score), [4, 3, 2]);
  await db.close();
});

test('texts with a zero byte are refused', async () => {
  const db = await open(':memory:');
  await assert.rejects(open(join(folder, 'a\0b')), /zero byte/);
  await assert.rejects(db.backup(join(folder, 'a\0b')), /zero byte/);
  assert.throws(() => db.registerEmbedder('a\0b', () => []), /zero byte/);
  assert.ok(!existsSync(join(folder, 'a')));
  await db.close();
});

test('import and require() load the same package', async () => {
  const required = createRequire(import.meta.url)('grapedb');
  assert.equal(required.open, open);
  assert.match(required.version, /^\d+\.\d+\.\d+$/);
});

test('a closed database refuses calls, but can be closed again', async () => {
  const { db, words } = await openWords();
  await Promise.all([db.close(), db.close()]);
  await db.close();
  await assert.rejects(words.count(), hasCode('GRAPE_E_CLOSED'));
  await assert.rejects(words.search([1, 0]), /the database is closed/);
  await assert.rejects(db.backup(join(folder, 'closed')), hasCode('GRAPE_E_CLOSED'));
  assert.throws(() => db.registerEmbedder('a', () => []), hasCode('GRAPE_E_CLOSED'));
});

test('close() waits for running calls', async () => {
  const { db, words } = await openWords();
  const counts = Promise.allSettled(Array.from({ length: 50 }, () => words.count()));
  await db.close();
  for (const { status, value, reason } of await counts) {
    if (status === 'fulfilled') assert.equal(value, 2);
    else assert.equal(reason.code, 'GRAPE_E_CANCELLED');
  }
});

test('dispose methods close the database', async () => {
  const path = join(folder, 'disposed');
  const first = await open(path, { shared: false });
  await first[Symbol.asyncDispose]();
  const second = await open(path, { shared: false });
  second[Symbol.dispose]();
  await assert.rejects(second.collections(), hasCode('GRAPE_E_CLOSED'));
  await second.close();
});

test('an abandoned database is closed', async () => {
  const path = join(folder, 'abandoned');
  await (async () => { await open(path, { shared: false }); })();
  const isClosed = async () => {
    try {
      await (await open(path, { shared: false })).close();
      return true;
    } catch (error) {
      assert.equal(error.code, 'GRAPE_E_BUSY');
      return false;
    }
  };
  assert.ok(await collectUntil(isClosed));
});

test('a database stays open while its calls are running', async () => {
  const calls = await Promise.all(Array.from({ length: 20 }, async () => (await open(':memory:')).collections()));
  globalThis.gc();
  assert.equal(calls.length, 20);
  const pending = (await open(':memory:')).optimize();
  globalThis.gc();
  await pending;
});

test('many calls run at the same time without blocking the event loop', async () => {
  const { db, words } = await openWords();
  let ticks = 0;
  const timer = setInterval(() => ticks++, 1);
  await Promise.all(Array.from({ length: 1000 }, async (_, i) => {
    await words.upsert([{ id: 10 + i, vector: [i, 1], payload: { i } }]);
    const [found] = await words.search([1, 0], { filter: field('i').eq(i) });
    assert.equal(found.id, 10 + i);
  }));
  clearInterval(timer);
  assert.equal(await words.count(), 1002);
  assert.ok(ticks > 0);
  await db.close();
});

test('vectors in typed arrays are not copied, and released', async () => {
  const db = await open(join(folder, 'large'), { durability: 'none' });
  const large = await db.createCollection('large', { vectors: { size: 768, distance: 'Dot' } });
  const ids = Array.from({ length: 4096 }, (_, i) => i);
  const bytes = 4096 * 768 * 4;
  const used = () => {
    globalThis.gc();
    return process.memoryUsage().arrayBuffers;
  };
  const before = used();
  const writeAndRead = async (value) => {
    const call = large.upsert({ ids, vectors: new Float32Array(4096 * 768).fill(value) });
    assert.ok(used() - before < 2.5 * bytes);  // this array, and perhaps the previous one
    assert.equal((await call).points, 4096);
    const { vector } = await large.get(4095, { with_vector: true });
    assert.deepEqual(vector, new Float32Array(768).fill(value));
  };
  for (let round = 0; round < 5; round++) await writeAndRead(round);
  assert.ok(await collectUntil(() => used() - before < bytes / 2));
  await db.close();
});

test('columns can have small numbers', async () => {
  const db = await open(':memory:');
  const small = await db.createCollection('small', { vectors: {
    half: { ...vectors, datatype: 'float16' }, byte: { ...vectors, datatype: 'uint8' } } });
  const half = new Float16Array([1, -2]);
  await small.upsert({ ids: [1], vectors: { half, byte: new Uint8Array([3, 255]) } });
  const point = await small.get(1, { with_vector: true });
  assert.deepEqual(point.vectors, { half: new Float32Array([1, -2]), byte: new Float32Array([3, 255]) });
  await db.close();
});

test('columns and queries can have signed bytes', async () => {
  const db = await open(':memory:');
  const small = await db.createCollection('small', { vectors: { size: 2, distance: 'Dot', datatype: 'int8' } });
  await small.upsert({ ids: [1], vectors: new Int8Array([3, -1]) });
  assert.equal((await small.search(new Int8Array([-2, -10])))[0].score, 4);
  await db.close();
});

test('large integers are exact', async () => {
  const { db, words } = await openWords();
  const payload = { big: 2n ** 63n - 1n, text: '12345678901234567890', list: [9007199254740993n, 0.1, 1e300] };
  await words.upsert([{ id: 2n ** 64n - 1n, vector: [1, 1], payload }]);
  const point = await words.get(2n ** 64n - 1n);
  assert.equal(point.id, 2n ** 64n - 1n);
  assert.deepEqual(point.payload, payload);
  const found = await words.getMany(new BigUint64Array([1n, 2n ** 64n - 1n]));
  assert.deepEqual(found.map((each) => each.id), [1, 2n ** 64n - 1n]);
  await db.close();
});

test('arrays that do not fit are refused', async () => {
  const { db, words } = await openWords();
  await assert.rejects(words.upsert({ ids: [1, 2], vectors: new Float32Array(3) }), /vectors: 3 numbers/);
  await assert.rejects(words.search([1, '2']), hasCode('GRAPE_E_INVALID'));
  await assert.rejects(words.search(new Float32Array([1, NaN])), hasCode('GRAPE_E_INVALID'));
  await assert.rejects(words.upsert([{ id: 1, vector: [1, 0], payload: { n: Symbol.iterator, self: db } }, null]));
  assert.equal(await words.count(), 2);
  await db.close();
});

test('embedders are asynchronous, and their errors reject the call', async () => {
  const { db, words } = await openWords();
  const calls = [];
  db.registerEmbedder('lengths', async (texts, context) => {
    await sleep(1);
    calls.push([texts, context]);
    return texts.map((text) => [text.length, 1]);
  });
  await words.upsert([{ id: 5, vector: { text: 'elm', model: 'lengths' } }]);
  const [hit] = await words.search({ text: 'é', model: 'lengths', options: { a: 1 } }, { limit: 1 });
  assert.deepEqual([hit.id, hit.score], [5, 4]);
  assert.deepEqual(calls, [[['elm'], { isQuery: false, options: {} }],
                           [['é'], { isQuery: true, options: { a: 1 } }]]);
  const fail = () => { throw new Error('no model'); };
  for (const embedder of [fail, async () => fail()]) {
    db.registerEmbedder('lengths', embedder);
    await assert.rejects(words.search({ text: 'a', model: 'lengths' }), /no model/);
  }
  db.registerEmbedder('lengths', async () => []);
  await assert.rejects(words.search({ text: 'a', model: 'lengths' }), /0 vectors for 1 texts/);
  db.registerEmbedder('lengths', async () => [[]]);
  await assert.rejects(words.search({ text: 'a', model: 'lengths' }), GrapeError);
  await db.close();
});

test('values that JSON would lose are refused', async () => {
  const { db, words } = await openWords();
  for (const points of [new Set([1]), Promise.resolve([1]), new Uint32Array(0), field('n').lt(NaN),
                        field('n').lt(new Date(NaN)), field('n').lt(undefined), { id: undefined }]) {
    await assert.rejects(words.delete(points), hasCode('GRAPE_E_INVALID'));
  }
  await assert.rejects(words.delete(1, { if_version: NaN }), /if_version: NaN cannot be converted/);
  await assert.rejects(words.setPayload(1, { n: [new Map([[1, 2]])] }), /n: Map cannot be converted/);
  await assert.rejects(words.upsert([{ id: 1, vector: Promise.resolve([1, 1]) }]), /vector: Promise/);
  assert.equal(await words.count(), 2);
  assert.equal((await words.delete({ must: field('n').lt(2), should: undefined })).points, 1);
  await db.close();
});

test('objects whose content is not in their members are refused', async () => {
  const { db, words } = await openWords();
  class Private { #cents = 5; }
  class Derived extends Private {}
  const hidden = new WeakMap();
  class Compiled { constructor() { hidden.set(this, 5); } get cents() { return hidden.get(this); } }
  for (const x of [new Private(), new Derived(), new Compiled(), Object.create({ cents: 5 }),
                   new ArrayBuffer(3), new SharedArrayBuffer(3), new DataView(new ArrayBuffer(3)), /a/, new Error('a'),
                   Object.assign(new TypeError('a'), { code: 1 }), new DOMException('a'), new Blob(['a']), new WeakMap(),
                   new WeakRef(db), new Response('a'), new Intl.Collator(), Object(NaN), Object(1n), [() => 1], [Symbol()]]) {
    await assert.rejects(words.setPayload(1, { x }), { reason: 'wrong_type', field: 'x' });
    await assert.rejects(words.upsert([{ id: 1, vector: [1, 1], payload: x }]), { reason: 'wrong_type' });
  }
  class Empty {}
  class Tree { age = 1; grow = () => this.age++; }
  class Tagged extends Tree { [Symbol.toStringTag] = 'Tagged'; }
  const x = [new Empty(), new Tree(), new Tagged(), Object.create(null), Object(1), Object(false), new Date(0),
             Object.assign(new Error('a'), { toJSON: () => 'a' }), Object.assign(new Private(), { toJSON: () => 5 })];
  await words.setPayload(1, { x });
  assert.deepEqual((await words.get(1)).payload.x, JSON.parse(JSON.stringify(x)));
  await db.close();
});

test('filters in writes', async () => {
  const { db, words } = await openWords();
  const table = JSON.parse(readFileSync(join(here, '../../filters_in_writes.json'), 'utf8'));
  table.push({ filter: field('n').range({}), error: 'has no value' },
             { filter: Filter.hasId([1n]).or(new Filter({ must: [] })), error: 'matches all points' },
             { filter: Filter.hasId([1n]).and(), points: 1 },
             { filter: field('n').nested(field('a').eq(1).and(field('b').eq(2n))), points: 0 },
             { filter: Filter.minShould([], 1), points: 0 });
  await words.setPayload({}, { n: 1 });
  for (const { filter, error, points } of table) {
    await words.count(filter);
    if (error) {
      await assert.rejects(words.delete(filter), RegExp(error));
      await assert.rejects(db.batchUpdate([{ delete: { filter } }], { collection_name: 'words' }), RegExp(error));
    } else {
      assert.equal((await words.setPayload(filter, { n: 1 })).points, points);
    }
  }
  await db.close();
});

test('embedders can change their argument and throw any value', async () => {
  const { db, words } = await openWords();
  const points = ['a', 'b'].map((text, id) => ({ id, vector: { text, model: 'odd' } }));
  db.registerEmbedder('odd', (texts) => { texts.pop(); return [[1, 2, 3, 4, 5]]; });
  await assert.rejects(words.upsert(points), /1 vectors for 2 texts/);
  db.registerEmbedder('odd', () => { throw Object.create(null); });
  await assert.rejects(words.upsert(points), /the embedder failed/);
  await db.close();
});

test('an array can shrink during a call', async () => {
  const { db, words } = await openWords();
  const buffer = new ArrayBuffer(8, { maxByteLength: 8 });
  db.registerEmbedder('shrink', () => { buffer.resize(0); return [[1, 1]]; });
  await words.upsert([{ id: 1, vector: new Float32Array(buffer).fill(7) },
                      { id: 2, vector: { text: 'a', model: 'shrink' } }]);
  assert.deepEqual((await words.get(1, { with_vector: true })).vector, new Float32Array([7, 7]));
  await db.close();
});

test('a process can exit during a backup', async () => {
  const program = `require('grapedb').open(':memory:').then(async (db) => {
    await (await db.createCollection('words', {})).upsert({ ids: [1] });
    await db.backup(process.argv[1], { progress: () => process.exit(7) });
  })`;
  const options = { cwd: here, timeout: 60000 };
  assert.equal(spawnSync(process.execPath, ['-e', program, join(folder, 'exited')], options).status, 7);
});

test('ids that would be changed are refused', async () => {
  const { db, words } = await openWords();
  await assert.rejects(words.upsert([{ id: 2 ** 60, vector: [1, 1] }]), /use a bigint/);
  await assert.rejects(words.upsert({ ids: [2 ** 60] }), /use a bigint/);
  await assert.rejects(words.delete(2 ** 60), /use a bigint/);
  await assert.rejects(words.upsert({ ids: 'ab' }), hasCode('GRAPE_E_INVALID'));
  await db.close();
});

test('transaction() commits, or rolls back after an error', async () => {
  const { db, words } = await openWords();
  const result = await db.transaction(async (transaction) => {
    await transaction.collection('words').setPayload(1, { n: 2 });
    assert.equal((await words.get(1)).payload.n, 1);
    return 'done';
  });
  assert.equal(result, 'done');
  await assert.rejects(db.transaction(async (transaction) => {
    await transaction.collection('words').delete({});
    throw new Error('changed my mind');
  }), /changed my mind/);
  await assert.rejects(db.transaction(async (transaction) => {
    await transaction.collection('words').setPayload(1, { n: 3 });
    await words.setPayload(1, { n: 4 });
  }), hasCode('GRAPE_E_CONFLICT'));
  assert.deepEqual((await words.get(1)).payload, { n: 4 });
  await db.close();
});

test('a backup reports its progress and can be cancelled', async () => {
  const { db } = await openWords();
  const reports = [];
  await db.backup(join(folder, 'copy'), { progress: (...report) => reports.push(report) });
  assert.deepEqual(reports.at(-1), [2, 2]);
  const cancel = () => { throw new Error('enough'); };
  await assert.rejects(db.backup(join(folder, 'none'), { progress: cancel }), /enough/);
  assert.ok(!existsSync(join(folder, 'none')));
  await db.close();
});

test('an encrypted database needs its key, and reports its health', async () => {
  const [key, other] = ['a', 'b'].map((name) => {
    writeFileSync(join(folder, `${name}.key`), name.repeat(64));
    return `file:${join(folder, `${name}.key`)}`;
  });
  const [path, copyPath] = [join(folder, 'encrypted'), join(folder, 'encrypted-copy')];
  const db = await open(path, { key });
  await (await db.createCollection('words', { vectors })).upsert([{ id: 1, vector: [1, 0] }]);
  await assert.rejects(open(path), hasCode('GRAPE_E_KEY'));
  await assert.rejects(open(path, { key: other }), hasCode('GRAPE_E_KEY'));
  await db.backup(copyPath, { key: other });
  await db.releaseMemory();
  const { state, checks, latencies } = await db.health();
  assert.deepEqual([state, checks.store.level, latencies.backup.calls], ['ready', 'healthy', 1]);
  await db.close();
  await assert.rejects(db.health(), hasCode('GRAPE_E_CLOSED'));
  await assert.rejects(db.releaseMemory(), hasCode('GRAPE_E_CLOSED'));
  await assert.rejects(open(copyPath), hasCode('GRAPE_E_KEY'));
  await assert.rejects(open(copyPath, { key }), hasCode('GRAPE_E_KEY'));
  await assert.rejects(open(copyPath, { key: '' }), hasCode('GRAPE_E_INVALID'));
  const copy = await open(copyPath, { key: other, warmUp: true });
  assert.equal(await copy.collection('words').count(), 1);
  await copy.close();
});

test('an AbortSignal cancels calls that are waiting', async () => {
  const db = await open(':memory:', { threadsMax: 1 });
  const words = await db.createCollection('words', { vectors });
  db.registerEmbedder('slow', async (texts) => { await sleep(50); return texts.map(() => [1, 0]); });
  const running = words.search({ text: 'a', model: 'slow' });
  const controller = new AbortController();
  const waiting = words.search({ text: 'b', model: 'slow' }, { signal: controller.signal });
  controller.abort();
  await assert.rejects(waiting, { name: 'AbortError' });
  await assert.rejects(words.search([1, 0], { signal: controller.signal }), { name: 'AbortError' });
  assert.deepEqual(await running, []);
  await db.close();
});

test('an AbortSignal ends a running read', async () => {
  const db = await open(':memory:');
  const words = await db.createCollection('words', { vectors });
  const ids = Array.from({ length: 16384 }, (_, i) => i);
  await words.upsert({ ids, vectors: Float32Array.from(ids.flatMap((i) => [i % 128, i / 128])) });
  const controller = new AbortController();
  db.registerEmbedder('start', () => { setTimeout(() => controller.abort(), 1); return [[1, 1]]; });
  // Each search compares all points with each other, so the read would take many minutes.
  const query = { nearest: { text: 'a', model: 'start' }, mmr: { candidates_limit: ids.length } };
  const read = (signal) => words.searchMany(Array(200).fill(query), { limit: ids.length, signal });
  await assert.rejects(read(controller.signal), { name: 'AbortError' });
  await assert.rejects(read(AbortSignal.timeout(10)), { name: 'TimeoutError' });
  const copying = new AbortController();
  await assert.rejects(db.backup(join(folder, 'aborted'), { signal: copying.signal, progress: () => copying.abort() }),
                       { name: 'AbortError' });
  const searches = Array(200).fill({ query: { ...query, nearest: [1, 1] }, limit: ids.length });
  await assert.rejects(db.rest('POST', '/collections/words/points/query/batch', JSON.stringify({ searches }), AbortSignal.timeout(10)),
                       { name: 'TimeoutError' });
  await db.close();
});

test('log messages are passed on', async () => {
  const messages = [];
  const db = await open(join(folder, 'logged'), { log: (...message) => messages.push(message) });
  await db.optimize();
  for (let polls = 0; messages.length === 0; polls++) {
    assert.ok(polls < 6000, 'no message has arrived');
    await sleep(10);
  }
  await db.close();
  for (const [level, text] of messages) assert.equal(`${typeof level} ${typeof text}`, 'string string');
});

test("Qdrant's client works without a server", async () => {
  const { db } = await openWords();
  const client = new QdrantClient({ url: qdrantUrl(db), checkCompatibility: false });
  await client.createCollection('trees', { vectors: { size: 2, distance: 'Cosine' } });
  await client.upsert('trees', { wait: true, points: [{ id: 1, vector: [1, 0], payload: { word: 'oak' } }] });
  const { points } = await client.query('trees', { query: [1, 0], with_payload: true });
  assert.deepEqual(points.map(({ id, payload }) => [id, payload]), [[1, { word: 'oak' }]]);
  await assert.rejects(client.getCollection('missing'), (error) => error.status === 404);
  assert.equal(qdrantUrl(db), qdrantUrl(db));
  assert.notEqual(qdrantUrl(db), qdrantUrl(await open(':memory:')));
  await assert.rejects(fetch('http://127.0.0.1:1/'), TypeError);
  await db.close();
});

test('workers have their own databases, and can be terminated', async () => {
  for (let i = 0; i < 5; i++) {
    const worker = new Worker(join(here, 'busy.mjs'), { workerData: join(folder, `worker${i}`) });
    await new Promise((resolve, reject) => worker.once('message', resolve).once('error', reject));
    await worker.terminate();
  }
});

test('a process can end at any time', () => {
  for (const end of ['return', 'exit', 'throw']) {
    const { status, signal, stderr } = spawnSync(process.execPath, [join(here, 'busy.mjs'), join(folder, end), end]);
    assert.equal(signal, null, stderr.toString());
    assert.equal(status, end === 'throw' ? 1 : 0, stderr.toString());
  }
});

test('the examples of README.md print what it says', () => {
  execFileSync(process.execPath, [join(here, 'readme.mjs')], { stdio: 'inherit' });
});
