/** Collections: the methods that read and write points. */
import { checked } from './arguments.js';
import { parsePoints } from './connection.js';
import type { Connection } from './connection.js';
import { GrapeError } from './errors.js';
import { checkConditions, stringify } from './json.js';
import { Form } from './native.js';
import type { PlainSearch, Reply } from './native.js';
import type * as requests from './requests.js';
import { readGroups, readPoints, readWritten } from './results.js';
import type {
  Changes, FacetValue, Group, Hit, HitArrays, Numbers, OrderedPoint, Pair, Point, Written,
} from './results.js';
import { plainSearch, readArrays, readHits } from './searches.js';
import type {
  CallOptions, Columns, FieldSchema, FilterLike, Payload, PointId, PointIds, Query, WriteOptions,
} from './values.js';
import { Blobs, columnsJson, denseRows, idJson, idsJson, pointVectorsJson, queryJson, searchJson } from './vectors.js';

/** The points that a method changes: an id, several ids, or all points that match a filter. */
export type Selection = PointId | PointIds | FilterLike;

/** The members of a request, without those that a method has as arguments. */
type Options<Request, Arguments extends string = never> =
  Omit<Request, 'collection_name' | 'points' | 'filter' | Arguments> & WriteOptions;
type ReadOptions<Request, Arguments extends string = never> =
  Omit<Request, 'collection_name' | Arguments> & CallOptions;

/** How many points `Collection.scroll()` reads at once. */
const PAGE = 1000;

function isId(value: unknown): value is PointId {
  return typeof value === 'number' || typeof value === 'string' || typeof value === 'bigint';
}

/** Returns the members that select the points of an operation. */
function selection(points: Selection, blobs: Blobs): object {
  if (isId(points)) return { points: [idJson(points)] };
  if (Array.isArray(points) || points instanceof BigUint64Array) {
    return { points: idsJson(points as PointIds, blobs) };
  }
  checkConditions(points);
  return { filter: points };
}

/**
 * A collection of points. `Database.createCollection()`, `Database.collection()` and
 * `Transaction.collection()` return it. The type parameter is the type of its payloads.
 *
 * Methods that change points take them as the first argument: an id, a list of ids, or a filter. The
 * option `if_version` is the version that the points must have; otherwise the call fails with
 * `GRAPE_E_CONFLICT` and nothing changes.
 *
 * Typed arrays are passed without a copy: do not change them until the promise is settled.
 */
export class Collection<P extends object = Payload> {
  readonly #connection: Connection;
  readonly #transaction: number | undefined;

  /** @internal */
  constructor(
    connection: Connection,
    /** The name of the collection, or an alias. */
    readonly name: string,
    transaction?: number,
  ) {
    this.#connection = connection;
    this.#transaction = transaction;
  }

  #write<T>(operation: string, body: object, options: WriteOptions, blobs?: Blobs): Promise<T> {
    return this.#connection.write(operation, { ...body, collection_name: this.name }, options,
                                  this.#transaction, blobs);
  }

  async #change(operation: string, points: Selection, body: object, options: WriteOptions
  ): Promise<Written> {
    const blobs = new Blobs();
    return readWritten(await this.#write(operation, { ...selection(points, blobs), ...body },
                                         options, blobs));
  }

  #message(operation: string, { signal: _, ...body }: CallOptions): object {
    return { [operation]: { ...body, collection_name: this.name }, transaction: this.#transaction };
  }

  #send<T>(operation: string, body: CallOptions, blobs?: Blobs): Promise<T> {
    return this.#connection.send(this.#message(operation, body), body.signal, blobs);
  }

  async #read(operation: string, body: CallOptions, blobs?: Blobs) {
    const message = stringify(this.#message(operation, body));
    return parsePoints(await this.#connection.submit(Form.POINTS, [message], body.signal, blobs));
  }

  /** Starts searches for dense vectors. Returns undefined for others. */
  #plain<T>(queries: readonly unknown[], isBatch: boolean, options: CallOptions,
            run: (form: Form, message: PlainSearch, signal: AbortSignal | undefined, blobs: Blobs) => T
  ): T | undefined {
    const blobs = denseRows(queries);
    const message = blobs && plainSearch(isBatch, this.name, this.#transaction, options);
    return message && run.call(this.#connection, Form.HITS, message, options.signal, blobs!);
  }

  #batchJson(form: Form, queries: readonly Query[], options: CallOptions): Promise<Reply> {
    const blobs = new Blobs();
    const { signal, ...common } = searchJson(options, blobs) as CallOptions;
    const body: object = { searches: queries.map((query) => ({ ...common, query: queryJson(query, blobs) })) };
    return this.#connection.submit(form, [stringify(this.#message('query_batch_points', body))], signal, blobs);
  }

  // --- writing points ---

  /**
   * Inserts points. Points with the same ids are replaced, with their vectors and payloads.
   *
   *     await words.upsert([{ id: 4, vector: [1, 0], payload: { word: 'fir' } }]);
   *
   * For many points, columns are faster. A Float32Array with all vectors is not copied:
   *
   *     await words.upsert({ ids: [4, 5], vectors: new Float32Array([1, 0, 0, 1]) });
   */
  async upsert(
    points: readonly (requests.PointInput & { payload?: P | null })[] | Columns,
    options: Options<requests.UpsertPoints, 'batch'> = {},
  ): Promise<Written> {
    const blobs = new Blobs();
    const body = 'ids' in points
      ? { batch: columnsJson(points, blobs) }
      : { points: points.map((each) =>
        ({ ...each, id: idJson(each.id), vector: pointVectorsJson(each.vector, blobs) })) };
    return readWritten(await this.#write('upsert_points', body, options, blobs));
  }

  /** Replaces vectors of existing points. Their payloads and other vectors stay as they are. */
  async updateVectors(points: requests.UpdateVectors['points'],
                      options: Options<requests.UpdateVectors> = {}): Promise<Written> {
    const blobs = new Blobs();
    const body = {
      points: points.map(({ id, vector }) => ({ id: idJson(id), vector: pointVectorsJson(vector, blobs) })),
    };
    return readWritten(await this.#write('update_vectors', body, options, blobs));
  }

  /**
   * Deletes points by id or by filter. Ids that do not exist are ignored. An empty filter, `{}`, deletes
   * all points.
   */
  delete(points: Selection, options: Options<requests.DeletePoints> = {}): Promise<Written> {
    return this.#change('delete_points', points, {}, options);
  }

  /** Deletes the vectors with these names. `''` is the unnamed vector. */
  deleteVectors(points: Selection, names: readonly string[],
                options: Options<requests.DeleteVectors, 'vector'> = {}): Promise<Written> {
    return this.#change('delete_vectors', points, { vector: names }, options);
  }

  // --- changing payloads ---

  /**
   * Sets keys in the payloads of points. Other keys stay as they are, and a key with the value null is
   * removed. With the option `key`, sets them in the object at this path: `'source.pages[]'`.
   */
  setPayload(points: Selection, payload: object,
             options: Options<requests.SetPayload, 'payload'> = {}): Promise<Written> {
    return this.#change('set_payload', points, { payload }, options);
  }

  /** Replaces the payloads of points. */
  overwritePayload(points: Selection, payload: P,
                   options: Options<requests.OverwritePayload, 'payload'> = {}): Promise<Written> {
    return this.#change('overwrite_payload', points, { payload }, options);
  }

  /** Deletes values from the payloads of points. `keys` are paths, such as `'source.page'`. */
  deletePayload(points: Selection, keys: readonly string[],
                options: Options<requests.DeletePayload, 'keys'> = {}): Promise<Written> {
    return this.#change('delete_payload', points, { keys }, options);
  }

  /** Deletes the whole payloads of points. */
  clearPayload(points: Selection, options: Options<requests.ClearPayload> = {}): Promise<Written> {
    return this.#change('clear_payload', points, {}, options);
  }

  // --- reading points ---

  /** Returns one point. Fails with `GRAPE_E_NOT_FOUND` if it does not exist. */
  async get(id: PointId, options: ReadOptions<requests.GetPoints, 'ids'> = {}): Promise<Point<P>> {
    const [point] = await this.getMany([id], options);
    if (point !== undefined) return point;
    throw new GrapeError('GRAPE_E_NOT_FOUND', `point ${String(id)} does not exist`, 'point', 'no_point', 'id');
  }

  /** Returns points in the order of `ids`. Ids that do not exist are left out. */
  async getMany(ids: PointIds, options: ReadOptions<requests.GetPoints, 'ids'> = {}
  ): Promise<Point<P>[]> {
    const blobs = new Blobs();
    const reply = await this.#read('get_points', { ...options, ids: idsJson(ids, blobs) } as object, blobs);
    return readPoints<Point<any>>(reply, reply.lists[0]!);
  }

  /**
   * Returns all points, or those that match `filter`, sorted by id:
   *
   *     for await (const point of words.scroll({ filter: field('rank').gte(3) })) { ... }
   *
   * It reads 1000 points at a time. Points that are written meanwhile may be included; to see one state of
   * the collection, scroll in a transaction. `limit` is the maximum number of points (default: all), and
   * `offset` is the first id to return.
   */
  async *scroll(options: ReadOptions<requests.ScrollPoints, 'order_by'> = {}
  ): AsyncGenerator<Point<P>, void, undefined> {
    let { limit = Infinity, offset } = checked(options);
    while (limit > 0) {
      const body = { ...options, limit: Math.min(limit, PAGE), offset };
      const reply = await this.#read('scroll_points', body);
      yield* readPoints<Point<any>>(reply, reply.lists[0]!);
      if (reply.next === undefined) return;
      offset = reply.next;
      limit -= PAGE;
    }
  }

  /**
   * Returns the first points in the order of a payload field, which needs an index of the type `integer`,
   * `float` or `datetime`. Points without a value are left out, and a point with several values appears
   * once for each.
   *
   * @param order the path of the field, or `{ key, direction: 'desc', start_from }`. To get the next
   *   points, start from the last `order_value`; points with this value are then returned again.
   */
  async scrollBy(order: NonNullable<requests.ScrollPoints['order_by']>,
                 options: ReadOptions<requests.ScrollPoints, 'order_by' | 'offset'> = {}
  ): Promise<OrderedPoint<P>[]> {
    const reply = await this.#read('scroll_points', { ...checked(options), order_by: order } as object);
    return readPoints<OrderedPoint<any>>(reply, reply.lists[0]!);
  }

  /** Counts the points that match the filter, or all points. */
  async count(filter?: FilterLike, options: CallOptions = {}): Promise<number> {
    const body: object = { ...options, filter };
    return (await this.#send<{ count: number }>('count_points', body)).count;
  }

  /** Counts the points that have each value of a payload field. The most frequent values come first. */
  async facet(key: string, options: ReadOptions<requests.FacetPoints, 'key'> = {}
  ): Promise<FacetValue[]> {
    const body: object = { ...checked(options), key };
    return (await this.#send<{ hits: FacetValue[] }>('facet', body)).hits;
  }

  /** Returns the minimum, maximum and sum of the numbers or dates in a field, and with `interval` a histogram. */
  async facetNumbers(key: string, options: ReadOptions<requests.FacetNumbers, 'key'> = {}): Promise<Numbers> {
    const body: object = { ...checked(options), key };
    return await this.#send<Numbers>('facet_numbers', body);
  }

  /**
   * Returns the next commits from the change feed, which `change_feed_commits` enables. Does not wait for
   * new ones, and fails with `GRAPE_E_NOT_FOUND` if the next commit is no longer kept. See docs/changes.md.
   */
  changes(options: ReadOptions<requests.GetChanges> = {}): Promise<Changes> {
    return this.#send('get_changes', options);
  }

  // --- searching ---

  /**
   * Finds the points whose vectors are nearest to `query`, nearest first.
   *
   *     await words.search([0.9, 0.1], { limit: 2, filter: field('rank').gte(3) });
   *
   * Searches in collections with more than 10,000 vectors are approximate, unless `params` has
   * `exact: true`. docs/search.md explains all kinds of searches.
   *
   * @param query a vector, or the id of a point, which is then not in the results. Or a text with its
   *   model, or any other query, such as `{ recommend: { positive: [1, 2] } }`. Undefined returns all
   *   points, sorted by id.
   */
  async search(query: Query | undefined, options: ReadOptions<requests.QueryPoints, 'query'> = {}
  ): Promise<Hit<P>[]> {
    const all = { with_payload: true, ...checked(options) };
    const plain = this.#plain([query], false, all, this.#connection.submit);
    if (plain !== undefined) return readHits<P>(await plain)[0]!;
    const blobs = new Blobs();
    const reply = await this.#read('query_points', searchJson({ ...all, query }, blobs), blobs);
    return readPoints<Hit<any>>(reply, reply.lists[0]!);
  }

  /**
   * Like `search()`, but blocks the event loop. This saves two switches between threads, which take longer than
   * a search in a small collection. It cannot call the functions of `registerEmbedder()`.
   */
  searchSync(query: Query | undefined, options: ReadOptions<requests.QueryPoints, 'query'> = {}): Hit<P>[] {
    const all = { with_payload: true, ...checked(options) };
    const plain = this.#plain([query], false, all, this.#connection.execute);
    if (plain !== undefined) return readHits<P>(plain)[0]!;
    const blobs = new Blobs();
    const message = stringify(this.#message('query_points', searchJson({ ...all, query }, blobs)));
    const reply = parsePoints(this.#connection.execute(Form.POINTS, [message], all.signal, blobs));
    return readPoints<Hit<any>>(reply, reply.lists[0]!);
  }

  /** Runs a search for each query. The options are the same for all of them. */
  async searchMany(queries: readonly Query[],
                   options: ReadOptions<requests.QueryPoints, 'query'> = {}): Promise<Hit<P>[][]> {
    const all = { with_payload: true, ...checked(options) };
    const plain = this.#plain(queries, true, all, this.#connection.submit);
    if (plain !== undefined) return readHits<P>(await plain);
    const reply = parsePoints(await this.#batchJson(Form.POINTS, queries, all));
    return reply.lists.map((list) => readPoints<Hit<any>>(reply, list));
  }

  /** Like `searchMany()`, but returns only ids and scores, in typed arrays instead of an object for each hit. */
  async searchArrays(queries: readonly Query[],
                     options: ReadOptions<requests.QueryPoints, 'query' | 'with_payload' | 'with_vector'> = {}
  ): Promise<HitArrays> {
    const plain = this.#plain(queries, true, { ...checked(options) }, this.#connection.submit);
    return readArrays(await (plain ?? this.#batchJson(Form.HITS, queries, options)));
  }

  /**
   * Finds the nearest points and groups them by the values of a payload field, for example the passages of
   * a document. The group with the best point comes first. `limit` is the maximum number of groups.
   *
   * @param by the payload field. Its values are strings or integers. Points without it are left out.
   */
  async searchGroups(query: Query | undefined, by: string,
                     options: ReadOptions<requests.QueryGroups, 'query' | 'group_by'> = {}
  ): Promise<Group<P>[]> {
    const blobs = new Blobs();
    const body = searchJson({ with_payload: true, ...checked(options), query, group_by: by }, blobs);
    return readGroups(await this.#read('query_points_groups', body, blobs));
  }

  /**
   * Returns pairs of similar points, sorted by their first id and then by score: duplicates with a
   * `threshold`, the nearest of each point with a `limit`, or a join with the collection `other`. It reads
   * a page at a time.
   */
  async *pairs(options: ReadOptions<requests.FindPairs> = {}): AsyncGenerator<Pair, void, undefined> {
    type Page = { a: PointId[]; b: PointId[]; scores: number[]; next_page_offset: PointId | null };
    let body = checked(options);
    for (;;) {
      const page = await this.#send<Page>('find_pairs', body);
      yield* page.scores.map((score, i) => ({ a: page.a[i]!, b: page.b[i]!, score }));
      if (page.next_page_offset === null) return;
      body = { ...body, offset: page.next_page_offset };
    }
  }

  /**
   * Chooses points at random, and finds for each of them the nearest others among them. This shows the
   * structure of a collection, for example for clustering.
   */
  async nearestPairs(options: ReadOptions<requests.SearchMatrix> = {}): Promise<Pair[]> {
    return (await this.#send<{ pairs: Pair[] }>('search_matrix_pairs', checked(options))).pairs;
  }

  /**
   * Shows how a filter, and a search with it, would be executed. With a `query`, runs the search and
   * returns what each of its stages found, and how long it took. docs/requests.md describes the result.
   */
  async explain(options: ReadOptions<requests.ExplainQuery> = {}): Promise<Record<string, unknown>> {
    const blobs = new Blobs();
    return this.#send('explain', searchJson(checked(options), blobs), blobs);
  }

  // --- settings ---

  /** Returns the settings and the state of the collection. */
  info(options: CallOptions = {}): Promise<Record<string, any>> {
    return this.#send('get_collection', options);
  }

  /** Changes settings of the collection. */
  async update(settings: Options<requests.UpdateCollection>): Promise<void> {
    await this.#write('update_collection', {}, settings);
  }

  /**
   * Adds a vector to the collection. Points do not have it before `updateVectors()` or `upsert()`. Does
   * nothing if the collection has this vector already.
   *
   *     await words.createVector('image', { dense: { size: 2, distance: 'Dot' } });
   */
  async createVector(name: string, settings: Options<requests.CreateVectorName, 'vector_name'>
  ): Promise<void> {
    await this.#write('create_vector_name', { vector_name: name }, settings);
  }

  /** Deletes a vector from the collection and all its points. It is not an error if there is none. */
  async deleteVector(name: string, options: WriteOptions = {}): Promise<void> {
    await this.#write('delete_vector_name', { vector_name: name }, options);
  }

  /**
   * Creates an index of a payload field, which makes filters on this field faster. An index of the same
   * field with other settings is replaced.
   *
   * @param schema the type, or an object with the type and its settings: docs/filters.md
   */
  async createIndex(key: string, schema: FieldSchema, options: WriteOptions = {}): Promise<void> {
    await this.#write('create_field_index', { field_name: key, field_schema: schema }, options);
  }

  /** Deletes the index of a payload field. It is not an error if there is none. */
  async deleteIndex(key: string, options: WriteOptions = {}): Promise<void> {
    await this.#write('delete_field_index', { field_name: key }, options);
  }

  /** Builds the graphs for approximate searches now, instead of in the background. */
  async optimize(options: CallOptions = {}): Promise<void> {
    await this.#send('optimize', options);
  }
}
