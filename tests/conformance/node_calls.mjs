// Runs the calls of the cases with the methods of the Node.js package.
import { join } from 'node:path';

import { filterMaker } from './node_filters.mjs';

// --- results ---

function vectorResult(vector) {
  if (vector instanceof Float32Array) return Array.from(vector);
  return Array.isArray(vector) ? vector.map(vectorResult) : vector;
}

function pointResult({ vector, vectors, ...point }) {
  const named = { ...(vector && { '': vector }), ...vectors };
  const results = Object.fromEntries(Object.entries(named).map(([name, each]) => [name, vectorResult(each)]));
  return { ...point, vector: Object.keys(results).join() === '' && '' in results ? results[''] : results };
}

function pointsResult(points, next = null) {
  return { points: points.map(pointResult), next_page_offset: next };
}

function writeResult({ version, points, repeated }) {
  return { operation_id: version, points, repeated };
}

// --- arguments ---

/** Returns the points of a batch one by one, or the batch if its columns have different lengths. */
function rowsOf(batch) {
  const { ids, vectors, payloads, if_versions: versions } = batch;
  const columns = vectors === undefined || Array.isArray(vectors) ? [vectors] : Object.values(vectors);
  if ([...columns, payloads, versions].some((each) => each && each.length !== ids.length)) return batch;
  const vectorOf = (i) => Array.isArray(vectors) ? vectors[i]
    : vectors && Object.fromEntries(Object.entries(vectors).map(([name, column]) => [name, column[i]]));
  return ids.map((id, i) => (
    { id, vector: vectorOf(i), payload: payloads?.[i], if_version: versions?.[i] }));
}

/** The databases and transactions of a case. Each public method runs the call of its name. */
export class Calls {
  #api;
  #folder;
  #usesRows;
  #makeFilter;
  #databases = [];
  #transactions = new Map();
  #transaction;  // of the current step
  #isWrong;  // whether the current step expects an error, whose message names a column

  /** @param usesRows whether upserts have a list of points; otherwise they have columns */
  constructor(api, folder, usesRows) {
    this.#api = api;
    this.#folder = folder;
    this.#usesRows = usesRows;
    this.#makeFilter = filterMaker(api);
  }

  async end() {
    for (const database of this.#databases) await database.close();
  }

  /** Returns the result in the form of docs/requests.md. */
  async run({ call, arguments: args = {}, options, transaction, error }) {
    this.#transaction = this.#transactions.get(transaction);
    this.#isWrong = error !== undefined;
    if (call === 'request') return this.#db.request(args);
    if (call === 'begin_transaction') {
      this.#transactions.set(transaction, await this.#db.beginTransaction(args));
      return undefined;
    }
    const { collection_name: name, ...others } = { ...args, ...options };
    if (others.filter) others.filter = this.#makeFilter(others.filter);
    return this[call](others, name);
  }

  get #db() {
    return this.#databases.at(-1);
  }

  #on(name) {
    return (this.#transaction ?? this.#db).collection(name);
  }

  // Databases.

  async open({ path, memory_bytes_max: memoryBytesMax, read_only: readOnly, shared = false, ...options } = {}) {
    const url = memoryBytesMax === undefined && readOnly === undefined ? process.env.GRAPE_TEST_URL : undefined;
    const place = path === undefined ? url ?? ':memory:' : join(this.#folder, path);
    this.#databases.push(await this.#api.open(place, { ...options, shared, memoryBytesMax, readOnly }));
  }

  close() { return this.#db.close(); }
  backup({ path, collection }) {
    return this.#db.backup(join(this.#folder, path), { collection, progress: () => undefined });
  }
  restore({ path, new_name: newName, ...options }) {
    return this.#db.restore(join(this.#folder, path), { ...options, newName });
  }
  database_info() { return this.#db.info(); }
  flush() { return this.#db.flush(); }
  optimize(_, name) { return (name ? this.#on(name) : this.#db).optimize(); }
  erase_deleted() { return this.#db.eraseDeleted(); }
  pause_background() { return this.#db.pauseBackground(); }
  resume_background() { return this.#db.resumeBackground(); }
  verify() { return this.#db.verify(); }

  // Collections and aliases.

  async create_collection(settings, name) {
    await this.#db.createCollection(name, settings);
    return true;
  }

  async update_collection(settings, name) {
    await this.#on(name).update(settings);
    return true;
  }

  async rename_collection({ new_name: newName, ...options }, name) {
    await this.#db.renameCollection(name, newName, options);
    return true;
  }

  async copy_collection({ new_name: newName, ...options }, name) {
    await this.#db.copyCollection(name, newName, options);
    return true;
  }

  delete_collection(options, name) { return this.#db.deleteCollection(name, options); }
  get_collection(_, name) { return this.#on(name).info(); }

  async get_collections() {
    return { collections: (await this.#db.collections()).map((name) => ({ name })) };
  }

  async collection_exists(_, name) { return { exists: await this.#db.collectionExists(name) }; }

  /** Calls the method for a single action if there is only one. */
  async update_aliases({ actions, ...options }) {
    const { create_alias: create, rename_alias: rename, delete_alias: remove } = actions[0];
    if (actions.length > 1) await this.#db.updateAliases(actions, options);
    else if (create) await this.#db.createAlias(create.alias_name, create.collection_name, options);
    else if (rename) await this.#db.renameAlias(rename.old_alias_name, rename.new_alias_name, options);
    else await this.#db.deleteAlias(remove.alias_name, options);
    return true;
  }

  async get_collection_aliases(_, collection) {
    const aliases = Object.entries(await this.#db.aliases(collection));
    return { aliases: aliases.map(([alias, name]) => ({ alias_name: alias, collection_name: name })) };
  }

  async create_vector_name({ vector_name: vector, ...settings }, name) {
    await this.#on(name).createVector(vector, settings);
    return true;
  }

  async delete_vector_name({ vector_name: vector, ...options }, name) {
    await this.#on(name).deleteVector(vector, options);
    return true;
  }

  async create_field_index({ field_name: key, field_schema: schema, ...options }, name) {
    await this.#on(name).createIndex(key, schema, options);
    return true;
  }

  async delete_field_index({ field_name: key, ...options }, name) {
    await this.#on(name).deleteIndex(key, options);
    return true;
  }

  // Writes.

  async upsert_points({ batch, ...options }, name) {
    const points = this.#usesRows && !this.#isWrong ? rowsOf(batch) : batch;
    return writeResult(await this.#on(name).upsert(points, options));
  }

  async update_vectors({ points, ...options }, name) {
    return writeResult(await this.#on(name).updateVectors(points, options));
  }

  async batch_update({ operations, ...options }, name) {
    return writeResult(await this.#db.batchUpdate(operations, { ...options, collection_name: name }));
  }

  async delete_points({ points, filter, ...options }, name) {
    return writeResult(await this.#on(name).delete(points ?? filter, options));
  }

  async delete_vectors({ points, filter, vector, ...options }, name) {
    return writeResult(await this.#on(name).deleteVectors(points ?? filter, vector, options));
  }

  async set_payload({ points, filter, payload, ...options }, name) {
    return writeResult(await this.#on(name).setPayload(points ?? filter, payload, options));
  }

  async overwrite_payload({ points, filter, payload, ...options }, name) {
    return writeResult(await this.#on(name).overwritePayload(points ?? filter, payload, options));
  }

  async delete_payload({ points, filter, keys, ...options }, name) {
    return writeResult(await this.#on(name).deletePayload(points ?? filter, keys, options));
  }

  async clear_payload({ points, filter, ...options }, name) {
    return writeResult(await this.#on(name).clearPayload(points ?? filter, options));
  }

  // Reads.

  async get_point({ id }, name) { return pointResult(await this.#on(name).get(id)); }

  async get_points({ ids, ...options }, name) {
    return (await this.#on(name).getMany(ids, options)).map(pointResult);
  }

  /** Methods hide pages, so the next page is known from the point after `limit` points. */
  async scroll_points({ order_by: order, limit = 10, ...options }, name) {
    if (order !== undefined) {
      return pointsResult(await this.#on(name).scrollBy(order, { ...options, limit }));
    }
    const found = [];
    for await (const point of this.#on(name).scroll({ ...options, limit: limit + 1 })) found.push(point);
    return pointsResult(found.slice(0, limit), found[limit]?.id);
  }

  async count_points({ filter }, name) { return { count: await this.#on(name).count(filter) }; }
  facet_numbers({ key, ...options }, name) { return this.#on(name).facetNumbers(key, options); }
  async facet({ key, ...options }, name) { return { hits: await this.#on(name).facet(key, options) }; }
  get_changes(options, name) { return this.#on(name).changes(options); }

  async query_points({ query, ...options }, name) {
    return pointsResult(await this.#on(name)[this.#usesRows ? 'searchSync' : 'search'](query, options));
  }

  /** The searches of a method have the same options. */
  async query_batch_points({ searches }, name) {
    const { query: _, ...options } = searches[0];
    const found = await this.#on(name).searchMany(searches.map((each) => each.query), options);
    return found.map((points) => pointsResult(points));
  }

  async query_points_groups({ query, group_by: by, ...options }, name) {
    const groups = await this.#on(name).searchGroups(query, by, options);
    return { groups: groups.map(({ value, hits, lookup }) => (
      { id: value, hits: hits.map(pointResult), lookup: lookup && pointResult(lookup) })) };
  }

  async find_pairs(options, name) {
    const found = await Array.fromAsync(this.#on(name).pairs({ ...options, page_size: 1 }));
    return { a: found.map(each => each.a), b: found.map(each => each.b), scores: found.map(each => each.score) };
  }

  async search_matrix_pairs(options, name) {
    return { pairs: await this.#on(name).nearestPairs(options) };
  }

  explain(options, name) { return this.#on(name).explain(options); }

  // Transactions.

  async commit_transaction(options) { return { commit: await this.#transaction.commit(options) }; }
  rollback_transaction() { return this.#transaction.rollback(); }
  set_savepoint({ name }) { return this.#transaction.setSavepoint(name); }
  rollback_to_savepoint({ name }) { return this.#transaction.rollbackToSavepoint(name); }
}
