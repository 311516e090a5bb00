/**
 * Grape, a vector database that runs inside your program. Begin with `open()`.
 *
 * Pages that the comments mention, such as docs/filters.md, are in the repository of Grape.
 */
export { Collection } from './collection.js';
export type { Selection } from './collection.js';
export { Database, open } from './database.js';
export type { Health, HealthLevel, OpenOptions } from './database.js';
export type { EmbedContext, Embedder } from './embedders.js';
export { GrapeError } from './errors.js';
export type { ErrorCode } from './errors.js';
export { Field, field, Filter } from './filters.js';
export type { Bounds, ConditionJson, FilterJson, GeoPoint, Ordered } from './filters.js';
export { qdrantUrl } from './qdrant.js';
export type * from './requests.js';
export type {
  Changes, Commit, FacetValue, Group, Hit, HitArrays, Numbers, OrderedPoint, Pair, Point, StoredVector, Written,
} from './results.js';
export { Transaction } from './transaction.js';
export type * from './values.js';

import { native } from './native.js';
/** The version of the library. */
export const version = native.version;
