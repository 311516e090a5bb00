/** What reads and writes return. */
import type { PointList, PointsReply } from './connection.js';
import type { VectorColumn } from './native.js';
import type { Payload, PointId, SparseVector } from './values.js';

/** A vector of a point. Multi-vectors are arrays of vectors. */
export type StoredVector = Float32Array | Float32Array[] | SparseVector;

/** A point of a collection. */
export interface Point<P = Payload> {
  id: PointId;
  /** Each write that changes a collection gives the points it changes the next version. */
  version: number;
  /** Empty if it was not requested. */
  payload: P;
  /** The unnamed vector, if it was requested. */
  vector?: Float32Array;
  /** The other requested vectors by name. An unnamed multi-vector has the name `''`. */
  vectors?: Record<string, StoredVector>;
}

/** A point that a search has found. */
export interface Hit<P = Payload> extends Point<P> {
  /** How near the vector of the point is. Higher is nearer for `Cosine` and `Dot`. */
  score: number;
}

/** The hits of several searches in columns. Those of search i are from `offsets[i]` to before `offsets[i + 1]`. */
export interface HitArrays {
  /** An array if one of the ids is a string or a `bigint`. */
  ids: Float64Array | PointId[];
  scores: Float64Array;
  offsets: Float64Array;
}

/** A point from `Collection.scrollBy()`. */
export interface OrderedPoint<P = Payload> extends Point<P> {
  /** The value of the field; a `bigint` at run time beyond 2^53. Dates are microseconds since 1970. */
  order_value: number;
}

/** What a write has done. */
export interface Written {
  /**
   * The new version of the points. Null if points of several collections were changed, or none, and
   * within a transaction.
   */
  version: number | null;
  /** How many points were written or deleted. Undefined if the write was `repeated`. */
  points?: number;
  /** Whether an earlier write had the same `idempotency_key`, so that this one changed nothing. */
  repeated: boolean;
}

/** A value of a payload field, and the number of points that have it. */
export interface FacetValue { value: string | number | boolean; count: number }

/** Describes the numbers in a payload field. Dates are microseconds since 1970. */
export interface Numbers {
  /** The number of values. Without any, `min` and `max` are null. */
  count: number;
  min: number | bigint | null;
  max: number | bigint | null;
  /** Null if it is too large for a number. */
  sum: number | bigint | null;
  /** The histogram: how many values there are from `start` up to the next multiple of the interval. */
  buckets: { start: number | bigint; count: number }[];
}

/** The best points with one value of a payload field. */
export interface Group<P = Payload> {
  value: string | number;
  hits: Hit<P>[];
  /** The point of the other collection whose id is `value`, if there is one and it was requested. */
  lookup?: Point;
}

/** Two points, and how similar their vectors are. */
export interface Pair { a: PointId; b: PointId; score: number }

/** A commit in the change feed of a collection. */
export interface Commit {
  /** The version of the collection that the commit created. */
  version: number;
  /** Its number in the database. */
  commit: number;
  /** The points that were inserted, or whose payload or vectors were written. */
  upserted: PointId[];
  deleted: PointId[];
  /** Whether a named vector was deleted from all points. They are not listed. */
  vector_deleted: boolean;
  /** False if the commit has more ids than `limit` allowed. The next call continues it. */
  complete: boolean;
}

/** A part of the change feed. Pass `position` to `Collection.changes()` to continue after it. */
export interface Changes { commits: Commit[]; position: string }

/** Adds the vectors to the points. They are views of the reply. */
export function readPoints<T extends Point>({ buffer }: PointsReply, list: PointList): T[] {
  const points = list.points as T[];
  if (buffer === undefined) return points;
  for (const column of list.vectors ?? []) {
    let row = 0;
    for (let i = 0; i < (column.points ?? points).length; i++) {
      const rows = column.counts?.[i] ?? 1;
      const vector = readVector(buffer, column, row, rows);
      const point = points[column.points?.[i] ?? i]!;
      if (column.name === '' && vector instanceof Float32Array) point.vector = vector;
      else (point.vectors ??= {})[column.name] = vector;
      row += rows;
    }
  }
  return points;
}

function readVector(buffer: ArrayBuffer, column: VectorColumn, row: number, rows: number
): StoredVector {
  if (column.indices !== undefined) {
    return {
      indices: Array.from(new Uint32Array(buffer, column.indices + 4 * row, rows)),
      values: Array.from(new Float32Array(buffer, column.data + 4 * row, rows)),
    };
  }
  const one = (i: number) => new Float32Array(buffer, column.data + 4 * column.dim * i, column.dim);
  return column.counts === null ? one(row) : Array.from({ length: rows }, (_, i) => one(row + i));
}

export function readGroups<P>(reply: PointsReply): Group<P>[] {
  return reply.groups.map(({ value, hits, lookup }) => {
    const group: Group<P> = { value, hits: readPoints<Hit<any>>(reply, hits) };
    const [point] = lookup === undefined ? [] : readPoints(reply, lookup);
    return point === undefined ? group : { ...group, lookup: point };
  });
}

interface WriteResult { operation_id: number | null; points?: number; repeated?: boolean }

export function readWritten({ operation_id, points, repeated = false }: WriteResult): Written {
  return { version: operation_id, ...(points === undefined ? {} : { points }), repeated };
}
