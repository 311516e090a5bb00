// Tests the short path of dense searches, filters as text, and what errors say to programs.
import assert from 'node:assert/strict';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { test } from 'node:test';

import { field, Filter, open } from 'grapedb';

const { native } = createRequire(import.meta.url)('../dist/native.js');
const vectors = { size: 2, distance: 'Dot' };

async function openWords(context, settings = {}) {
  const db = await open(':memory:');
  context.after(() => db.close());
  const words = await db.createCollection('words', { vectors, ...settings });
  await words.upsert([1, 2, 3].map((id) => ({ id, vector: [id, 1], payload: { year: 1988 + id } })));
  return { db, words };
}

/** Returns a generator of numbers from 0 to 1. */
function seeded(state) {
  return () => (state = state * 48271 % 2147483647) / 2147483647;
}

/** An option that has no effect, but needs JSON. */
const AS_JSON = { with_vector: [] };

test('the short path finds the same as JSON', async (context) => {
  const { db } = await openWords(context);
  const submit = context.mock.method(native, 'submit');
  const random = seeded(7);
  const pick = (...values) => values[Math.floor(random() * values.length)];
  const vector = () => Array.from({ length: 4 }, () => random() - 0.5);
  const uuid = (i) => `00000000-0000-4000-8000-${String(i).padStart(12, '0')}`;
  const kinds = [(i) => i, (i) => 2n ** 53n - 20n + BigInt(i), (i) => pick(i, `"é${i}`, uuid(i))];
  let found = 0;
  for (const [kind, id] of kinds.entries()) {
    const points = await db.createCollection(`points${kind}`, {
      vectors: { '': { size: 4, distance: 'Cosine' }, other: { size: 4, distance: 'Euclid' } } });
    for (let i = 0; i < 40; i++) {
      await points.upsert([{ id: id(i), vector: { '': vector(), other: vector() },
                             payload: pick({ n: i }, { n: i, big: 2n ** 60n }, undefined) }]);
    }
    for (let round = 0; round < 100; round++) {
      const options = {
        limit: pick(undefined, 1, 7, 100), offset: pick(undefined, 0, 3), using: pick(undefined, '', 'other'),
        score_threshold: pick(undefined, undefined, 0, 0.6),
        ...pick({}, { with_payload: pick(true, false, undefined) }),
        filter: pick(undefined, null, 'n < 20', field('n').gte(9), Filter.hasId([])),
        params: pick(undefined, { exact: true }, { hnsw_ef: 50 }, { recall: 0.9 }),
      };
      const queries = [vector(), Float32Array.from(vector()), Uint8Array.of(1, 0, 2, round)];
      const expected = await points.searchMany(queries, { ...options, ...AS_JSON });
      submit.mock.resetCalls();
      assert.deepEqual(await points.searchMany(queries, options), expected);
      assert.deepEqual(await points.search(queries[0], options), expected[0]);
      assert.deepEqual(points.searchSync(queries[1], options), expected[1]);
      const { ids, scores, offsets } = await points.searchArrays(queries, options);
      assert.deepEqual([...ids], expected.flat().map((hit) => hit.id));
      assert.deepEqual([...scores], expected.flat().map((hit) => hit.score));
      assert.deepEqual([...offsets], [0, 1, 2, 3].map((end) => expected.slice(0, end).flat().length));
      assert.deepEqual(submit.mock.calls.map((call) => call.arguments.length > 6), [true, true, true, true]);
      found += ids.length;
    }
  }
  assert.ok(found > 3000);
});

test('the short path fails like JSON', async (context) => {
  const { db, words } = await openWords(context);
  const outcome = (call) => Promise.resolve().then(call).then(
    () => assert.fail('no error'),
    (error) => ({ ...error, message: error.message.replace(/byte \d+/, '') }));  // AS_JSON moves the bytes.
  const wrongOptions = [
    { limit: 0 }, { limit: 1.5 }, { limit: '1' }, { offset: -1 }, { using: 'no' },
    { using: 1 }, { using: 'a\0' }, { score_threshold: NaN }, { score_threshold: '1' }, { with_payload: 1 },
    { filter: 'year <' }, { filter: '{}' }, { filter: { must: 1 } }, { filter: new Set() }, { limt: 1 },
    { params: 1 }, { params: { exact: 1 } }, { params: { hnsw_ef: 0 } }, { params: { hnsw_ef: 2 ** 31 } },
    { params: { recall: 2 } }, { params: { recall: 0.5, hnsw_ef: 5 } }, { params: { exakt: true } },
  ];
  const cases = [
    ...wrongOptions.map((options) => [words, [1, 0], options]),
    ...[[1], [1, NaN], [1, 1e300], []].map((query) => [words, query, {}]),
    ...['missing', '', 'words\0', 'words\ud800', 1].map((name) => [db.collection(name), [1, 0], {}]),
  ];
  for (const [points, query, options] of cases) {
    const one = await outcome(() => points.search(query, { ...options, ...AS_JSON }));
    assert.deepEqual(await outcome(() => points.search(query, options)), one);
    assert.deepEqual(await outcome(() => points.searchSync(query, options)), one);
    const many = await outcome(() => points.searchMany([query], { ...options, ...AS_JSON }));
    assert.deepEqual(await outcome(() => points.searchMany([query], options)), many);
    assert.deepEqual(await outcome(() => points.searchArrays([query], options)), many);
  }
});

test('the short path sees the writes of its transaction', async (context) => {
  const { db, words } = await openWords(context);
  await db.transaction(async (transaction) => {
    const inside = transaction.collection('words');
    await inside.delete(3);
    assert.deepEqual([(await inside.search([1, 0]))[0].id, inside.searchSync([1, 0])[0].id], [2, 2]);
    assert.equal(words.searchSync([1, 0])[0].id, 3);
  });
});

test('searchArrays() takes any queries', async (context) => {
  const { words } = await openWords(context);
  assert.deepEqual(await words.searchArrays([3, [-1, 0]], { limit: 1 }), {
    ids: Float64Array.of(2, 1), scores: Float64Array.of(7, -1), offsets: Float64Array.of(0, 1, 2) });
  assert.deepEqual([...(await words.searchArrays([])).offsets], [0]);
});

test('searchSync() does not wait for its own thread', async (context) => {
  const { db, words } = await openWords(context);
  db.registerEmbedder('model', () => [[1, 0]]);
  assert.throws(() => words.searchSync({ text: 'a', model: 'model' }), /cannot call embedders/);
  assert.throws(() => words.searchSync([1, 0], { signal: AbortSignal.abort() }), { name: 'AbortError' });
  await db.close();
  assert.throws(() => words.searchSync([1, 0]), { code: 'GRAPE_E_CLOSED' });
});

test('errors have a reason and a field', async (context) => {
  const { db, words } = await openWords(context);
  await assert.rejects(words.search([1]), { reason: 'wrong_dimension', field: 'query' });
  await assert.rejects(words.upsert([{ id: 1 }, { id: -1 }]), { field: 'points[1].id' });
  await assert.rejects(words.get(9), { reason: 'no_point', field: 'id' });
  await assert.rejects(words.delete({ must_not: [] }), { reason: 'filter_matches_all', field: 'filter' });
  await assert.rejects(db.createCollection('words', { vectors }), { reason: undefined });
  await assert.rejects(open(join(tmpdir(), 'grape-is-missing'), { create: false }), { field: undefined });
});

test('members that JSON drops do not select more points', async (context) => {
  const { db, words } = await openWords(context);
  for (const lost of [undefined, () => 1, Symbol('lost')]) {
    for (const filter of [{ must: lost }, field('year').gt(0).and({ must: lost })]) {
      await assert.rejects(words.delete(filter), { reason: 'filter_without_value' });
      await assert.rejects(db.batchUpdate([{ delete: { filter } }], { collection_name: 'words' }),
                           { reason: 'filter_without_value' });
      await assert.rejects(words.upsert([{ id: 1 }], { update_filter: filter }), { reason: 'filter_without_value' });
    }
  }
  assert.equal((await db.request({ delete_points: { collection_name: 'words', filter: { must: [] } } })).points, 3);
});

test('filters can be texts', async (context) => {
  const { words } = await openWords(context);
  assert.equal(await words.count('year >= 1990'), 2);
  assert.equal(await words.count(Filter.where('year >= 1990').not().or('year = 1989')), 1);
  assert.equal((await words.delete('year >= 1990')).points, 0);  // an id
  for (const text of ['', ' ', 'year >=', undefined]) {
    await assert.rejects(words.delete(Filter.where(text)), { code: 'GRAPE_E_INVALID' });
  }
  assert.equal((await words.delete(Filter.where('year >= 1990').and(field('year').lt(1991)))).points, 1);
});

test('the result cache can be set and removed', async (context) => {
  const { words } = await openWords(context, { result_cache_bytes: 1 << 20 });
  for (let i = 0; i < 3; i++) await words.search([1, 0], { limit: 1 });
  assert.equal((await words.info()).grape.result_cache.hits, 2);
  await words.update({ result_cache_bytes: 0 });
  assert.equal((await words.info()).grape.result_cache, undefined);
});

test('stored values return and match themselves', async () => {
  const random = seeded(1);
  const db = await open(':memory:', { lowPriority: true, buildThreadsMax: 1 });
  const words = await db.createCollection('words', { vectors: { size: 1, distance: 'Dot' } });
  for (let i = 0; i < 100; i++) {
    const number = (random() - 0.5) * 10 ** Math.floor(random() * 60 - 30);
    for (const x of [number, Math.fround(number), 2n ** 63n + BigInt(i), String.fromCodePoint(i * 97), number > 0]) {
      await words.upsert([{ id: 1, vector: [1], payload: { x } }]);
      const back = (await words.get(1)).payload.x;
      assert.equal(typeof x === 'number' ? Number(back) : back, x);  // Large whole numbers return as bigint.
      assert.equal(await words.count(field('x').eq(x)), 1, String(x));
    }
  }
  await db.close();
});
