/** Types of values that the generated requests in requests.ts contain. */
import type { Filter, FilterJson } from './filters.js';
import type {
  ClearPayload, CreateAlias, DeleteAlias, DeletePayload, DeletePoints, DeleteVectors, OverwritePayload,
  PointInput, RenameAlias, SetPayload, UpdateVectors, UpsertPoints,
} from './requests.js';

/**
 * The id of a point: an integer from 0 to 2^64 - 1, a UUID or any other string of up to 255 bytes.
 * Integers above `Number.MAX_SAFE_INTEGER` are `bigint`.
 */
export type PointId = number | bigint | string;
/** Several ids. A BigUint64Array is not copied. */
export type PointIds = readonly PointId[] | BigUint64Array;
/** The data of a point: any JSON object. */
export type Payload = Record<string, any>;

/** A vector. A Float32Array is not copied if it is the only vector of a request. */
export type DenseVector = readonly number[] | Float32Array | Uint8Array | Int8Array;
/** The values of a vector that are not zero, with their indices. */
export interface SparseVector { indices: number[]; values: number[] }
/** A text that takes the place of a vector; see `Database.registerEmbedder()`. */
export interface Text {
  text: string;
  model: string;
  /** Passed to the embedder. */
  options?: Record<string, unknown>;
}
/** A vector of a point. A multi-vector is a list of vectors. */
export type Vector = DenseVector | readonly DenseVector[] | SparseVector | Text;
/** One vector, which is the unnamed one, or vectors by name. */
export type NamedVector = Vector | { [name: string]: Vector };

/** The vectors of several points: a list, or one array with all vectors one after another. */
export type VectorColumn = readonly Vector[] | Float32Array | Float16Array | Uint8Array | Int8Array;
/** Points in columns: element i of each column belongs to point i. */
export interface Columns {
  ids: PointIds;
  /** One column, or a column for each name. Typed arrays are not copied. */
  vectors?: VectorColumn | { [name: string]: VectorColumn } | undefined;
  payloads?: readonly (Payload | null)[] | undefined;
  /** For each point the version that it must have, or null. 0: it must not exist. */
  if_versions?: readonly (number | null)[] | undefined;
}

/**
 * What to search for: a vector, the id of a point, or one of the queries in docs/search.md, such as
 * `{ recommend: { positive: [1, 2] } }`.
 */
export type Query = PointId | Vector | { [kind: string]: unknown };
/** What methods accept as a filter. Where a string is an id, as in `delete()`, use `Filter.where()`. */
export type FilterLike = Filter | FilterJson | string;
/** Parts of a payload to return: all, none, the given paths, or all except some. */
export type PayloadSelection =
  boolean | readonly string[] | { include: readonly string[] } | { exclude: readonly string[] };
/** Vectors to return: all, none, or those with the given names. */
export type VectorSelection = boolean | readonly string[];
/** Settings of quantisation: docs/quantization.md describes them. */
export type Quantization = Record<string, unknown>;
/** The type of a payload index, or its settings: docs/filters.md describes them. */
export type FieldSchema = FieldType | { type: FieldType; [setting: string]: unknown };
export type FieldType =
  'keyword' | 'integer' | 'float' | 'bool' | 'datetime' | 'uuid' | 'geo' | 'text';
export type OrderBy = string
  | { key: string; direction?: 'asc' | 'desc'; start_from?: number | bigint | Date | string | undefined };

/** A change of an alias. */
export type AliasOperation =
  { create_alias: CreateAlias } | { delete_alias: DeleteAlias } | { rename_alias: RenameAlias };

type InBatch<T extends { collection_name: string }> =
  Omit<T, 'collection_name'> & { collection_name?: string };
/** An operation of `Database.batchUpdate()`. */
export type PointOperation =
  | { upsert: InBatch<UpsertPoints> } | { delete: InBatch<DeletePoints> }
  | { update_vectors: InBatch<UpdateVectors> } | { delete_vectors: InBatch<DeleteVectors> }
  | { set_payload: InBatch<SetPayload> } | { overwrite_payload: InBatch<OverwritePayload> }
  | { delete_payload: InBatch<DeletePayload> } | { clear_payload: InBatch<ClearPayload> };
/** A point with new vectors. */
export type PointVectors = Required<Pick<PointInput, 'id' | 'vector'>>;

/**
 * When a write is on disk. `'full'`: before the promise is fulfilled; `{ group: 20 }`: at most 20 ms
 * later; `'none'`: when the operating system writes it.
 */
export type Durability = 'full' | 'none' | { group: number };

/** Options of all methods. */
export interface CallOptions {
  /** Cancels the call. A write rejects with the signal's reason only if it has changed nothing. */
  signal?: AbortSignal;
}

/** Options of methods that write. */
export interface WriteOptions extends CallOptions {
  /** When the write is on disk. The default was chosen when the database was opened. */
  durability?: Durability;
  /**
   * Makes it safe to repeat the call: if an earlier write had the same key (up to 64 bytes), the call
   * changes nothing and returns the version of that write.
   */
  idempotency_key?: string;
}
