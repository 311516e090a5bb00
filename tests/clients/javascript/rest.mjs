// The scenario of ../README.md with Qdrant's REST client for JavaScript.
import { deepStrictEqual as equal, match, ok, rejects } from 'node:assert';
import { QdrantClient } from '@qdrant/js-client-rest';

const url = `http://127.0.0.1:${process.env.REST_PORT}`;
const client = new QdrantClient({ url, apiKey: process.env.API_KEY });
const name = 'fruit';
const uuid = '5c56c793-69f3-4fbf-87e6-c4bf54c28c26';
const red = { key: 'color', match: { value: 'red' } };
const nearest = { query: [1, 0], using: 'dense' };
const ids = (points) => points.map((point) => point.id);
const scores = (reply) => reply.points.map((point) => [point.id, point.score]);
const count = async (collection, ...must) => (await client.count(collection, { filter: { must } })).count;

match((await client.versionInfo()).version, /^1\.21\./);

// Collection and points
ok(await client.createCollection(name, {
  vectors: { dense: { size: 2, distance: 'Dot' } },
  sparse_vectors: { words: {} },
}));
await client.createPayloadIndex(name, { field_name: 'color', field_schema: 'keyword' });
const points = [1, 2, 3, 4, 5, 6].map((n) => ({
  id: n === 6 ? uuid : n,
  vector: { dense: [n, 1], words: { indices: [n % 2], values: [10 - n] } },
  payload: { n, color: n % 2 ? 'red' : 'blue', more: { tags: ['é', 0.5, true, null] } },
}));
equal((await client.upsert(name, { points })).status, 'completed');
const info = await client.getCollection(name);
equal([info.status, info.points_count], ['green', 6]);
equal([info.config.params.vectors.dense.size, info.config.params.vectors.dense.distance], [2, 'Dot']);
equal(Object.keys(info.config.params.sparse_vectors), ['words']);
equal(info.payload_schema.color.data_type, 'keyword');
equal((await client.getCollections()).collections, [{ name }]);
equal(await client.retrieve(name, { ids: [uuid, 99], with_vector: true }), [points[5]]);

// Reads
const filter = { must: [red, { key: 'n', range: { lt: 5 } }] };
equal(scores(await client.query(name, { ...nearest, filter })), [[3, 3], [1, 1]]);
const fused = await client.query(name, {
  prefetch: [{ ...nearest, limit: 3 }, { query: { indices: [1], values: [1] }, using: 'words' }],
  query: { fusion: 'rrf' },
});
equal([fused.points.length, fused.points[0].id], [5, 5]);
ok(Math.abs(fused.points[0].score - 7 / 12) < 1e-6);
const { groups } = await client.queryGroups(name, { ...nearest, group_by: 'color', group_size: 2 });
equal(groups.map((group) => [group.id, ids(group.hits)]), [['blue', [uuid, 4]], ['red', [5, 3]]]);
const first = await client.scroll(name, { limit: 4 });
const second = await client.scroll(name, { limit: 4, offset: first.next_page_offset });
equal([ids(first.points), ids(second.points), second.next_page_offset], [[1, 2, 3, 4], [5, uuid], null]);
equal(await count(name, red), 3);

// Updates
await client.setPayload(name, { points: [1], payload: { color: 'green' } });
equal((await client.facet(name, { key: 'color' })).hits,
  [{ value: 'blue', count: 3 }, { value: 'red', count: 2 }, { value: 'green', count: 1 }]);
await client.updateVectors(name, { points: [{ id: 1, vector: { dense: [9, 1] } }] });
equal(scores(await client.query(name, { ...nearest, limit: 1 })), [[1, 9]]);
const results = await client.batchUpdate(name, {
  operations: [{ delete: { points: [2] } }, { delete_payload: { points: [3], keys: ['color'] } }],
});
equal(results.map((result) => result.status), ['completed', 'completed']);
equal([await count(name), await count(name, red)], [5, 1]);

// Aliases and snapshots
await client.updateCollectionAliases({ actions: [{ create_alias: { collection_name: name, alias_name: 'food' } }] });
equal((await client.getAliases()).aliases, [{ alias_name: 'food', collection_name: name }]);
equal(await count('food'), 5);
await client.updateCollectionAliases({ actions: [{ delete_alias: { alias_name: 'food' } }] });
const snapshot = await client.createSnapshot(name);
ok(snapshot.size > 0);
equal((await client.listSnapshots(name)).map((each) => each.name), [snapshot.name]);
await client.deleteSnapshot(name, snapshot.name);
equal(await client.listSnapshots(name), []);

// Errors
await rejects(count('food'), { status: 404 });
await rejects(client.query(name, { query: [1, 2, 3], using: 'dense' }), { status: 400 });
await rejects(client.createCollection(name, {}), { status: 409 });
await rejects(new QdrantClient({ url, apiKey: 'wrong' }).getCollections(), { status: 401 });

// Deletion
await client.delete(name, { filter: { must: [red] } });
equal(await count(name), 4);
ok(await client.deleteCollection(name));
equal(await client.collectionExists(name), { exists: false });
