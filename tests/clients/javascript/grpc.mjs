// The scenario of ../README.md with Qdrant's gRPC client for JavaScript, which compresses its requests.
import { deepStrictEqual as equal, match, ok, rejects } from 'node:assert';
import { fromJson, toJson } from '@bufbuild/protobuf';
import * as qdrant from '@qdrant/js-client-grpc';

const url = `http://127.0.0.1:${process.env.GRPC_PORT}`;
const client = new qdrant.QdrantClient({ url, apiKey: process.env.API_KEY });
const collectionName = 'fruit';
const uuid = '5c56c793-69f3-4fbf-87e6-c4bf54c28c26';

// Sends a message of the given type for the collection. Messages are written in the JSON form of protobuf,
// which is shorter than the client's objects. 64-bit integers in replies are strings.
async function call(service, method, type, request = {}) {
  const reply = await client.api(service)[method](fromJson(qdrant[`${type}Schema`], { collectionName, ...request }));
  return toJson(qdrant[`${reply.$typeName.replace('qdrant.', '')}Schema`], reply);
}
const read = async (...words) => (await call('points', ...words)).result;
const write = async (method, type, request) =>
  equal((await read(method, type, { wait: true, ...request })).status, 'Completed');
const count = async (collectionName, ...must) =>
  Number((await read('count', 'CountPoints', { collectionName, filter: { must } })).count);
const query = (request) => read('query', 'QueryPoints', request);
const id = (point) => point.id.uuid ?? Number(point.id.num);
const scores = (points) => points.map((point) => [id(point), point.score]);
const only = (num) => ({ points: { ids: [{ num }] } });
const red = { field: { key: 'color', match: { keyword: 'red' } } };
const nearest = { query: { nearest: { dense: { data: [1, 0] } } }, using: 'dense' };

match((await client.api('service').healthCheck({})).version, /^1\.19\./);

// Collection and points
const create = () => call('collections', 'create', 'CreateCollection', {
  vectorsConfig: { paramsMap: { map: { dense: { size: 2, distance: 'Dot' } } } },
  sparseVectorsConfig: { map: { words: {} } },
});
ok((await create()).result);
await write('createFieldIndex', 'CreateFieldIndexCollection', { fieldName: 'color', fieldType: 'FieldTypeKeyword' });
const points = [1, 2, 3, 4, 5, 6].map((n) => ({
  id: n === 6 ? { uuid } : { num: n },
  vectors: {
    vectors: { vectors: { dense: { dense: { data: [n, 1] } }, words: { sparse: { indices: [n % 2], values: [10 - n] } } } },
  },
  payload: { n: { integerValue: `${n}` }, color: { stringValue: n % 2 ? 'red' : 'blue' } },
}));
await write('upsert', 'UpsertPoints', { points });
const info = (await call('collections', 'get', 'GetCollectionInfoRequest')).result;
const { vectorsConfig, sparseVectorsConfig } = info.config.params;
equal([info.status, info.pointsCount, info.payloadSchema.color.dataType], ['Green', '6', 'Keyword']);
equal([vectorsConfig.paramsMap.map.dense.size, Object.keys(sparseVectorsConfig.map)], ['2', ['words']]);
equal(await read('get', 'GetPoints', { ids: [{ uuid }, { num: 99 }], withVectors: { enable: true } }), [points[5]]);

// Reads
const filter = { must: [red, { field: { key: 'n', range: { lt: 5 } } }] };
equal(scores(await query({ ...nearest, filter })), [[3, 3], [1, 1]]);
const words = { query: { nearest: { sparse: { indices: [1], values: [1] } } }, using: 'words' };
const fused = await query({ prefetch: [{ ...nearest, limit: 3 }, words], query: { fusion: 'RRF' } });
equal([fused.length, id(fused[0])], [5, 5]);
ok(Math.abs(fused[0].score - 7 / 12) < 1e-6);
const { groups } = await read('queryGroups', 'QueryPointGroups', { ...nearest, groupBy: 'color', groupSize: 2 });
equal(groups.map((group) => [group.id.stringValue, group.hits.map(id)]), [['blue', [uuid, 4]], ['red', [5, 3]]]);
const first = await call('points', 'scroll', 'ScrollPoints', { limit: 4 });
const second = await call('points', 'scroll', 'ScrollPoints', { limit: 4, offset: first.nextPageOffset });
equal([first.result.map(id), second.result.map(id), second.nextPageOffset], [[1, 2, 3, 4], [5, uuid], undefined]);
equal(await count(collectionName, red), 3);

// Updates
await write('setPayload', 'SetPayloadPoints', { pointsSelector: only(1), payload: { color: { stringValue: 'green' } } });
const { hits } = await call('points', 'facet', 'FacetCounts', { key: 'color' });
equal(hits.map((hit) => [hit.value.stringValue, hit.count]), [['blue', '3'], ['red', '2'], ['green', '1']]);
const vectors = { vectors: { vectors: { dense: { dense: { data: [9, 1] } } } } };
await write('updateVectors', 'UpdatePointVectors', { points: [{ id: { num: 1 }, vectors }] });
equal(scores(await query({ ...nearest, limit: 1 })), [[1, 9]]);
const results = await read('updateBatch', 'UpdateBatchPoints', {
  wait: true,
  operations: [{ deletePoints: { points: only(2) } }, { deletePayload: { pointsSelector: only(3), keys: ['color'] } }],
});
equal(results.map((result) => result.status), ['Completed', 'Completed']);
equal([await count(collectionName), await count(collectionName, red)], [5, 1]);

// Aliases and snapshots
const collections = client.api('collections');
const alias = (name, value) => collections.updateAliases({ actions: [{ action: { case: name, value } }] });
await alias('createAlias', { collectionName, aliasName: 'food' });
equal((await collections.listAliases({})).aliases.map((each) => each.aliasName), ['food']);
equal(await count('food'), 5);
await alias('deleteAlias', { aliasName: 'food' });
const snapshots = client.api('snapshots');
const listed = async () => (await snapshots.list({ collectionName })).snapshotDescriptions.map((each) => each.name);
const snapshot = (await snapshots.create({ collectionName })).snapshotDescription;
ok(snapshot.size > 0);
equal(await listed(), [snapshot.name]);
await snapshots.delete({ collectionName, snapshotName: snapshot.name });
equal(await listed(), []);

// Errors
const Code = qdrant.ConnectErrorCode;
await rejects(count('food'), { code: Code.NotFound });
await rejects(query({ query: { nearest: { dense: { data: [1, 2, 3] } } }, using: 'dense' }), { code: Code.InvalidArgument });
await rejects(create(), { code: Code.AlreadyExists });
const stranger = new qdrant.QdrantClient({ url, apiKey: 'wrong', checkCompatibility: false });
await rejects(stranger.api('collections').list({}), { code: Code.Unauthenticated });

// Deletion
await write('delete', 'DeletePoints', { points: { filter: { must: [red] } } });
equal(await count(collectionName), 4);
ok((await collections.delete({ collectionName })).result);
equal((await collections.collectionExists({ collectionName })).result.exists, false);
