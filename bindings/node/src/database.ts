import { checked, checkNames } from './arguments.js';
import { Collection } from './collection.js';
import { Connection } from './connection.js';
import type { Log } from './connection.js';
import { flattened } from './embedders.js';
import type { Embedder } from './embedders.js';
import { GrapeError } from './errors.js';
import type * as requests from './requests.js';
import { readWritten } from './results.js';
import type { Written } from './results.js';
import { Transaction } from './transaction.js';
import type { AliasOperation, CallOptions, Durability, FilterLike, Payload, WriteOptions } from './values.js';
import { Blobs, operationJson } from './vectors.js';

export interface OpenOptions {
  /** False: fail with `GRAPE_E_NOT_FOUND` if there is no database. */
  create?: boolean;
  /**
   * When writes are on disk. `'full'`, the default: before the promise is fulfilled; `{ group: 20 }`: at
   * most 20 ms later; `'none'`: when the operating system writes them.
   */
  durability?: Durability;
  /** False: write files only in `flush()` and `optimize()`. */
  background?: boolean;
  /** False: do not create payload indexes for frequent filters. */
  automaticIndexes?: boolean;
  /** False: fail with `GRAPE_E_BUSY` if the database is open elsewhere, and refuse to share it. */
  shared?: boolean;
  /** Limits the memory that the database uses, to at least 16 MiB. */
  memoryBytesMax?: number;
  /** Threads that run calls. Default: one for each core. */
  threadsMax?: number;
  /** How many calls can wait before others fail with `GRAPE_E_BUSY`. Default: a million. */
  waitingMax?: number;
  /** Receives messages of the library. */
  log?: Log;
  /**
   * Encrypts a new database, or opens an encrypted one: `'passphrase:TEXT'`, `'file:PATH'` or
   * `'pkcs11:...'`; see docs/encryption.md. With a missing or wrong key, opening fails with `GRAPE_E_KEY`.
   */
  key?: string;
  /** True: read all collections while opening, so that the first searches are fast. */
  warmUp?: boolean;
  /**
   * True: write nothing, so that the directory may be read-only.
   * Many processes can do this at once, but none can open the database for writing meanwhile.
   */
  readOnly?: boolean;
  /** True: background work gives way to other threads. */
  lowPriority?: boolean;
  /** Threads that build an index for `optimize()`. Default: one for each core. */
  buildThreadsMax?: number;
  /**
   * A folder or `'s3://bucket/folder'` that gets all changes, so that any moment can be restored.
   * As the path, such an address opens the archive for reading (docs/archive.md).
   */
  archive?: string;
}

const OPEN_OPTIONS = {
  create: true, durability: true, background: true, automaticIndexes: true, shared: true,
  memoryBytesMax: true, threadsMax: true, waitingMax: true, log: true, key: true, warmUp: true, readOnly: true,
  lowPriority: true, buildThreadsMax: true, archive: true,
} as const;

export type HealthLevel = 'healthy' | 'warning' | 'critical';

/** The result of `Database.health()`. docs/reliability.md describes it. */
export interface Health {
  /** The worst level of the checks. */
  level: HealthLevel;
  /** For example `'ready'`. */
  state: string;
  checks: Record<'store' | 'background' | 'memory' | 'disk', { level: HealthLevel; message: string }>
    & Partial<Record<'search' | 'archive' | 'cluster', { level: HealthLevel; message: string }>>;
  /** The upper bounds of the buckets in `counts`, in microseconds. The last bucket has no bound. */
  latency_bounds_us: number[];
  /** Histograms of the durations of requests. */
  latencies: Record<'search' | 'read' | 'write' | 'maintenance' | 'backup' | 'restore',
                    { calls: number; total_us: number; counts: number[] }>;
}

const MUST_EXIST = 1;
const IN_MEMORY = 2;
const NO_BACKGROUND = 4;
const NO_AUTOMATIC_INDEXES = 8;
const SHARED = 16;
const WARM_UP = 32;
const READ_ONLY = 64;
const LOW_PRIORITY = 128;

/** Returns the value of an option, or 0 for its default. */
function integerOption(name: string, value: number | undefined, max = 2 ** 32 - 1): number {
  value ??= 0;
  if (Number.isInteger(value) && value >= 0 && value <= max) return value;
  throw new GrapeError('GRAPE_E_INVALID', `${name}: expected an integer from 0 to ${max}, got ${value}`);
}

/** Returns the level and the delay in milliseconds. */
function durabilityLevel(durability: Durability): [number, number] {
  if (durability === 'full') return [1, 0];
  if (durability === 'none') return [3, 0];
  if (typeof durability?.group === 'number') return [2, integerOption('durability.group', durability.group)];
  throw new GrapeError('GRAPE_E_INVALID',
                       "durability: expected 'full', 'none' or { group: milliseconds }");
}

/**
 * Opens the database in a directory, which is created if necessary. The path `':memory:'` creates a
 * database without files, and a URL connects to a server or a cluster (docs/url.md).
 *
 *     const db = await open('words.grape');
 */
export async function open(path: string, options: OpenOptions = {}): Promise<Database> {
  checkNames(options, OPEN_OPTIONS);
  const [durability, groupDelayMs] = durabilityLevel(options.durability ?? 'full');
  const isInMemory = path === ':memory:';
  let flags = isInMemory ? IN_MEMORY : options.shared === false ? 0 : SHARED;
  if (options.create === false) flags |= MUST_EXIST;
  if (options.background === false) flags |= NO_BACKGROUND;
  if (options.automaticIndexes === false) flags |= NO_AUTOMATIC_INDEXES;
  if (options.warmUp === true) flags |= WARM_UP;
  if (options.readOnly === true) flags |= READ_ONLY;
  if (options.lowPriority === true) flags |= LOW_PRIORITY;
  const connection = await Connection.open({
    path: isInMemory ? '' : path, flags, durability, groupDelayMs, log: options.log, key: options.key,
    archive: options.archive,
    threadsMax: integerOption('threadsMax', options.threadsMax),
    waitingMax: integerOption('waitingMax', options.waitingMax) || 1_000_000,
    buildThreadsMax: integerOption('buildThreadsMax', options.buildThreadsMax),
    memoryBytesMax: integerOption('memoryBytesMax', options.memoryBytesMax, Number.MAX_SAFE_INTEGER),
  });
  // The parameters of a URL can contain a key.
  return new Database(connection, path.replace(/^(https?:\/\/[^?]*).*/is, '$1'));
}

/**
 * An open database; `open()` returns it.
 *
 * All methods return promises. Their work is done by other threads, and several calls run at the same
 * time. The database is closed by `close()`, at the end of an `await using` block, or when it and its
 * collections are no longer used. Acknowledged writes are also safe without this.
 */
export class Database {
  readonly #connection: Connection;

  /** @internal */
  constructor(
    connection: Connection,
    /** The directory, or `':memory:'`. */
    readonly path: string,
  ) {
    this.#connection = connection;
  }

  /** Closes the database after waiting for running calls. Later calls fail with `GRAPE_E_CLOSED`. */
  close(): Promise<void> {
    return this.#connection.close();
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  /** Begins to close the database, but does not wait. Prefer `await using`. */
  [Symbol.dispose](): void {
    this.close().catch(() => undefined);
  }

  #send<T>(operation: string, body: object = {}, signal?: AbortSignal): Promise<T> {
    return this.#connection.send({ [operation]: body }, signal);
  }

  // --- collections ---

  /**
   * Creates a collection.
   *
   *     await db.createCollection('sentences', { vectors: { size: 384, distance: 'Cosine' } });
   *
   * For points with several vectors, `vectors` contains the settings of each by name. With
   * `if_not_exists`, returns a collection that exists if it has the same vectors.
   */
  async createCollection<P extends object = Payload>(
    name: string, settings: Omit<requests.CreateCollection, 'collection_name'> & WriteOptions,
  ): Promise<Collection<P>> {
    await this.#connection.write('create_collection', { collection_name: name }, checked(settings));
    return this.collection(name);
  }

  /**
   * Returns the collection with this name or alias. Does not check whether it exists: the first call of
   * its methods does.
   */
  collection<P extends object = Payload>(name: string): Collection<P> {
    return new Collection<P>(this.#connection, name);
  }

  /** Returns the names of all collections. */
  async collections(): Promise<string[]> {
    const found = await this.#send<{ collections: { name: string }[] }>('get_collections');
    return found.collections.map((each) => each.name);
  }

  /** Returns whether a collection or an alias has this name. */
  async collectionExists(name: string): Promise<boolean> {
    const found = await this.#send<{ exists: boolean }>('collection_exists', { collection_name: name });
    return found.exists;
  }

  /** Deletes a collection with its points and aliases. Returns false if it did not exist. */
  deleteCollection(name: string, options: WriteOptions = {}): Promise<boolean> {
    return this.#connection.write('delete_collection', { collection_name: name }, options);
  }

  /**
   * Gives a collection another name. Its aliases stay with it. With `replace`, a collection that has the new name is
   * deleted in the same commit, and its aliases are taken over.
   */
  async renameCollection(name: string, newName: string, options: WriteOptions & { replace?: boolean } = {}): Promise<void> {
    await this.#connection.write('rename_collection', { collection_name: name, new_name: newName }, options);
  }

  /**
   * Makes an independent copy of a collection, which has its indexes and shares its files. With `replace`, a collection
   * that has the new name is deleted in the same commit, and its aliases are taken over.
   */
  async copyCollection(name: string, newName: string, options: WriteOptions & { replace?: boolean } = {}): Promise<void> {
    await this.#connection.write('copy_collection', { collection_name: name, new_name: newName }, options);
  }

  // --- texts instead of vectors ---

  /**
   * Registers the function that turns texts into vectors for a model. Then a text can take the place of a
   * vector:
   *
   *     db.registerEmbedder('small', async (texts) => await model.embed(texts));
   *     await notes.upsert([{ id: 1, vector: { text: 'The ferry leaves at nine.', model: 'small' } }]);
   *
   * If the function fails, the call fails, and nothing is written. The model `bm25` is built in;
   * docs/embeddings.md describes it. A collection remembers the model of the first text, and refuses texts
   * for others.
   */
  registerEmbedder(model: string, embedder: Embedder): void {
    this.#connection.registerEmbedder(model, flattened(embedder));
  }

  // --- aliases ---

  /** Returns the aliases of all collections, or of one: `{ alias: 'collection' }`. */
  async aliases(collection?: string): Promise<Record<string, string>> {
    const { aliases } = await this.#send<{ aliases: requests.CreateAlias[] }>(
      'get_collection_aliases', { collection_name: collection });
    return Object.fromEntries(aliases.map((each) => [each.alias_name, each.collection_name]));
  }

  /** Creates another name for a collection. An alias that exists is moved to it. */
  createAlias(alias: string, collection: string, options: WriteOptions = {}): Promise<void> {
    const action = { alias_name: alias, collection_name: collection };
    return this.updateAliases([{ create_alias: action }], options);
  }

  /** Renames an alias. */
  renameAlias(from: string, to: string, options: WriteOptions = {}): Promise<void> {
    const action = { old_alias_name: from, new_alias_name: to };
    return this.updateAliases([{ rename_alias: action }], options);
  }

  /** Deletes an alias. The collection stays as it is. */
  deleteAlias(alias: string, options: WriteOptions = {}): Promise<void> {
    return this.updateAliases([{ delete_alias: { alias_name: alias } }], options);
  }

  /** Applies several changes of aliases, all or none. */
  async updateAliases(actions: readonly AliasOperation[], options: WriteOptions = {}): Promise<void> {
    await this.#connection.write('update_aliases', { actions }, options);
  }

  // --- several requests together ---

  /**
   * Combines several reads and writes. All writes become visible together when `work` ends, or none if it
   * fails:
   *
   *     await db.transaction(async (transaction) => {
   *       const accounts = transaction.collection('accounts');
   *       const { payload } = await accounts.get(1);
   *       await accounts.setPayload(1, { balance: payload.balance + 1 });
   *     });
   *
   * If another commit changes data that the transaction uses, this fails with `GRAPE_E_CONFLICT`. Then run
   * the whole transaction again, as after `GRAPE_E_RETRY`. Compute vectors before the transaction, because
   * it is rolled back after `timeout_ms`.
   */
  async transaction<T>(work: (transaction: Transaction) => Promise<T>,
                       options: requests.BeginTransaction & WriteOptions = {}): Promise<T> {
    const { timeout_ms, read_only, ...writeOptions } = options;
    const transaction = await this.beginTransaction({ timeout_ms, read_only });
    try {
      const result = await work(transaction);
      if (transaction.isOpen) await transaction.commit(writeOptions);
      return result;
    } catch (error) {
      await transaction.rollback().catch(() => undefined);  // It may have ended already.
      throw error;
    }
  }

  /** Begins a transaction that ends with its `commit()` or `rollback()`. */
  async beginTransaction(options: requests.BeginTransaction = {}): Promise<Transaction> {
    const { transaction } = await this.#send<{ transaction: number }>('begin_transaction', options);
    return new Transaction(this.#connection, transaction);
  }

  /**
   * Applies several writes in one request, all or none. `collection_name` is the collection of operations
   * that do not name one.
   *
   *     await db.batchUpdate([{ set_payload: { points: [2], payload: { rank: 3 } } },
   *                           { delete: { points: [1] } }], { collection_name: 'words' });
   */
  async batchUpdate(operations: requests.BatchUpdate['operations'],
                    options: Omit<requests.BatchUpdate, 'operations'> & WriteOptions = {}
  ): Promise<Written> {
    const blobs = new Blobs();
    const body = { operations: operations.map((each) => operationJson(each, blobs)) };
    return readWritten(await this.#connection.write('batch_update', body, options, undefined, blobs));
  }

  /** Runs any request in its JSON form, as described in docs/requests.md. Returns the `result`. */
  request(request: object, options: CallOptions = {}): Promise<any> {
    return this.#connection.send(request, options.signal);
  }

  // --- the whole database ---

  /** Returns the version, the health and the counters of the database. */
  info(): Promise<Record<string, any>> {
    return this.#send('database_info');
  }

  /** Checks the store, background work, memory and the disk. It reads no data, so it can be called often. */
  health(): Promise<Health> {
    return this.#connection.health();
  }

  /** Gives memory back to the system. Later calls are slower for a while. */
  releaseMemory(): Promise<void> {
    return this.#connection.releaseMemory();
  }

  /** Makes all commits durable, and moves vectors from memory to files. */
  async flush(): Promise<void> {
    await this.#send('flush');
  }

  /**
   * Flushes, compacts files, and builds the graphs for approximate searches in all collections. Otherwise
   * this happens in the background.
   */
  async optimize(options: CallOptions = {}): Promise<void> {
    await this.#send('optimize', {}, options.signal);
  }

  /**
   * Removes the payloads and vectors that were deleted or replaced so far from all files, or fails, for
   * example while an older transaction is open.
   */
  async eraseDeleted(options: CallOptions = {}): Promise<void> {
    await this.#send('erase_deleted', {}, options.signal);
  }

  /** Stops background work until `resumeBackground()`. */
  async pauseBackground(): Promise<void> {
    await this.#send('pause_background');
  }

  /** Resumes background work. */
  async resumeBackground(): Promise<void> {
    await this.#send('resume_background');
  }

  /** Checks all data for damage. The list `problems` is empty if the database is intact. */
  verify(options: CallOptions = {}): Promise<{ problems: string[]; [counter: string]: unknown }> {
    return this.#send('verify', {}, options.signal);
  }

  /**
   * Copies the database to a new directory. Other calls can read and write meanwhile.
   *
   * @param options.collection copy only this collection
   * @param options.key encrypts the copy with this key. Default: the key of the database, if it has one
   * @param options.progress called with the number of copied points and of all points. If it throws, the
   *   backup is cancelled and nothing is left at `path`
   * @param options.signal cancels the backup in the same way
   */
  async backup(
    path: string,
    options: { collection?: string; key?: string; progress?: (done: number, total: number) => unknown;
               signal?: AbortSignal } = {},
  ): Promise<void> {
    checkNames(options, { collection: true, key: true, progress: true, signal: true });
    options.signal?.throwIfAborted();
    return this.#connection.backup(path, options.collection, options.key, (done, total) => {
      options.progress?.(done, total);
      options.signal?.throwIfAborted();
    });
  }

  /**
   * Copies the collections of a backup, a snapshot file or an archive into this database. Browsers cannot do this.
   *
   * @param source a path for `open()`, such as `'s3://backups/shop?at=-10m'`
   * @param options.collection restore only this collection
   * @param options.newName its name in this database
   * @param options.replace replace collections that exist; otherwise they are an error
   * @param options.missing only add the points whose ids a collection lacks
   * @param options.filter with `missing`, only those that match
   * @param options.key the key of an encrypted source
   */
  async restore(
    source: string,
    options: { collection?: string; newName?: string; replace?: boolean; missing?: boolean; filter?: FilterLike;
               key?: string; signal?: AbortSignal } = {},
  ): Promise<{ collections: string[]; points: number }> {
    checkNames(options, { collection: true, newName: true, replace: true, missing: true, filter: true, key: true, signal: true });
    const { newName, signal, ...members } = options;
    return this.#connection.restore(source, { ...members, new_name: newName }, signal);
  }

  /**
   * Answers a request of Qdrant's REST API. `qdrantUrl()` uses it for Qdrant's client.
   *
   * @param path path and query of the URL, such as `/collections/words`
   */
  rest(method: string, path: string, body = '', signal?: AbortSignal): Promise<[status: number, body: string]> {
    const end = path.indexOf('?');
    const [route, query] = end < 0 ? [path, ''] : [path.slice(0, end), path.slice(end + 1)];
    return this.#connection.rest(method, route, query, body, signal);
  }
}
