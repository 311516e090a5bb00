/** Puts the vectors of a request into typed arrays next to the message. */
import { GrapeError } from './errors.js';
import { checkConditions } from './json.js';
import type { BlobArray } from './native.js';
import type { Columns, PointIds, VectorColumn } from './values.js';

type Numbers = readonly number[] | Float32Array | Uint8Array | Int8Array;

/** The arrays of a request. The message refers to their rows: `{"blob": 0, "row": 3}`. */
export class Blobs {
  readonly #groups: { dim: number; parts: Numbers[] }[] = [];
  readonly #columns: (BlobArray | undefined)[] = [];
  readonly #byDim = new Map<number, number>();

  /** Adds an array with all rows of a column, without a copy. */
  addColumn(values: BlobArray, dim: number): object {
    const blob = this.#groups.push({ dim, parts: [] }) - 1;
    this.#columns[blob] = values;
    return { blob };
  }

  /** Adds vectors of the same length, which become consecutive rows. */
  addRows(vectors: readonly Numbers[], dim: number): { blob: number; row: number } {
    let blob = this.#byDim.get(dim);
    if (blob === undefined) {
      blob = this.#groups.push({ dim, parts: [] }) - 1;
      this.#byDim.set(dim, blob);
    }
    const parts = this.#groups[blob]!.parts;
    const row = parts.length;
    for (const vector of vectors) parts.push(vector);
    return { blob, row };
  }

  get dims(): number[] {
    return this.#groups.map((group) => group.dim);
  }

  /** Returns the arrays. A single Float32Array is not copied. */
  arrays(): BlobArray[] {
    return this.#groups.map(({ dim, parts }, blob) => {
      const column = this.#columns[blob];
      if (column !== undefined) return column;
      const [first] = parts;
      if (parts.length === 1 && first instanceof Float32Array) return first;
      const rows = new Float32Array(parts.length * dim);
      parts.forEach((part, row) => rows.set(part, row * dim));
      return rows;
    }).map(withFixedSize);
  }
}

/** Copies an array whose memory could shrink while the library reads it. */
function withFixedSize(array: BlobArray): BlobArray {
  const { resizable } = array.buffer as { resizable?: boolean };
  return resizable ? Uint8Array.prototype.slice.call(array) : array;  // slice() of a Buffer does not copy
}

function isTyped(value: unknown): value is Float32Array | Uint8Array | Int8Array {
  return value instanceof Float32Array || value instanceof Uint8Array || value instanceof Int8Array;
}

/** Whether the value is a vector. Others are sent as they are, and the library says what is wrong. */
function isNumbers(value: unknown): value is Numbers {
  if (isTyped(value)) return value.length > 0;
  if (!Array.isArray(value) || value.length === 0) return false;
  for (const each of value) if (typeof each !== 'number') return false;
  return true;
}

export function isPlainObject(value: unknown): value is Record<string, unknown> {
  if (typeof value !== 'object' || value === null) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  return prototype === Object.prototype || prototype === null;
}

function mapValues(value: Record<string, unknown>, convert: (each: unknown) => unknown): object {
  return Object.fromEntries(Object.entries(value).map(([name, each]) => [name, convert(each)]));
}

/** Returns the JSON form of a vector, a multi-vector, or any other value. */
function vectorJson(value: unknown, blobs: Blobs): unknown {
  if (isNumbers(value)) return blobs.addRows([value], value.length);
  if (!Array.isArray(value)) return nestedJson(value, blobs);
  const dim = isNumbers(value[0]) ? value[0].length : 0;
  if (dim > 0 && value.every((each) => isNumbers(each) && each.length === dim)) {
    return { ...blobs.addRows(value as Numbers[], dim), rows: value.length };
  }
  return nestedJson(value, blobs);
}

/**
 * Replaces the typed arrays in a value. Other arrays can contain ids as well as numbers, so they stay as
 * they are.
 */
function nestedJson(value: unknown, blobs: Blobs): unknown {
  if (isNumbers(value)) return Array.isArray(value) ? value : blobs.addRows([value], value.length);
  if (ArrayBuffer.isView(value)) return Array.from(value as unknown as ArrayLike<unknown>);
  if (Array.isArray(value)) return value.map((each) => nestedJson(each, blobs));
  return isPlainObject(value) ? mapValues(value, (each) => nestedJson(each, blobs)) : value;
}

/** Returns the queries as the rows of one array, if they are dense vectors of the same length. */
export function denseRows(queries: readonly unknown[]): Blobs | undefined {
  const dim = isNumbers(queries[0]) ? queries[0].length : 0;
  if (dim === 0 || !queries.every((each) => isNumbers(each) && each.length === dim)) return undefined;
  const blobs = new Blobs();
  blobs.addRows(queries as Numbers[], dim);
  return blobs;
}

/** Returns the JSON form of a query. */
export function queryJson(query: unknown, blobs: Blobs): unknown {
  return typeof query === 'object' ? vectorJson(query, blobs) : query;
}

/** Returns the JSON form of the members that can contain queries. */
export function searchJson(search: object, blobs: Blobs): object {
  const { query, prefetch } = search as { query?: unknown; prefetch?: unknown };
  if (prefetch === undefined) return { ...search, query: queryJson(query, blobs) };
  const inner = (Array.isArray(prefetch) ? prefetch : [prefetch]) as unknown[];
  return {
    ...search,
    query: queryJson(query, blobs),
    prefetch: inner.map((each) => isPlainObject(each) ? searchJson(each, blobs) : each),
  };
}

/** Returns the JSON form of the vectors of a point: one vector, or vectors by name. */
export function pointVectorsJson(value: unknown, blobs: Blobs): unknown {
  if (!isPlainObject(value) || 'indices' in value || typeof value.text === 'string') {
    return vectorJson(value, blobs);
  }
  return mapValues(value, (each) => vectorJson(each, blobs));
}

/** Refuses numbers that may have been rounded. */
export function idJson(id: unknown): unknown {
  if (typeof id !== 'number' || id <= Number.MAX_SAFE_INTEGER) return id;
  throw new GrapeError('GRAPE_E_INVALID', `id: ${id} is not a safe integer; use a bigint`);
}

export function idsJson(ids: PointIds, blobs: Blobs): unknown {
  if (ids instanceof BigUint64Array && ids.length > 0) return blobs.addColumn(ids, 1);
  return typeof ids === 'object' ? Array.from<unknown, unknown>(ids, idJson) : ids;
}

function isHalfArray(column: ArrayBufferView): column is Float16Array {
  return (column as Float16Array)[Symbol.toStringTag] === 'Float16Array';
}

/** Returns a typed array in a form that the library reads. Only other types are copied. */
function blobArray(column: Exclude<VectorColumn, readonly unknown[]>): BlobArray {
  if (isTyped(column)) return column;
  if (isHalfArray(column)) return new Uint16Array(column.buffer, column.byteOffset, column.length);
  return Float32Array.from(column);
}

function columnJson(column: VectorColumn, count: number, where: string, blobs: Blobs): unknown {
  if (!ArrayBuffer.isView(column)) return Array.from(column, (each) => vectorJson(each, blobs));
  const dim = column.length / count;
  if (Number.isInteger(dim) && dim > 0) return blobs.addColumn(blobArray(column), dim);
  throw new GrapeError('GRAPE_E_INVALID',
                       `${where}: ${column.length} numbers cannot be divided among ${count} points`);
}

/** Returns the JSON form of points in columns. */
export function columnsJson({ ids, vectors, ...others }: Columns, blobs: Blobs): object {
  const count = ids.length;
  let converted: unknown = vectors;
  if (isPlainObject(vectors)) {
    converted = Object.fromEntries(Object.entries(vectors).map(([name, column]) =>
      [name, columnJson(column as VectorColumn, count, `vectors.${name}`, blobs)]));
  } else if (vectors != null) {
    converted = columnJson(vectors as VectorColumn, count, 'vectors', blobs);
  }
  return { ids: idsJson(ids, blobs), vectors: converted, ...others };
}

/** Returns the JSON form of an operation of a batch. */
export function operationJson(operation: unknown, blobs: Blobs): unknown {
  if (!isPlainObject(operation)) return operation;
  const pointJson = (point: any) => point?.vector === undefined ? point
    : { ...point, id: idJson(point.id), vector: pointVectorsJson(point.vector, blobs) };
  return mapValues(operation, (body) => {
    if (!isPlainObject(body)) return body;
    const { batch, points, filter, update_filter } = body as { batch?: Columns; [member: string]: unknown };
    checkConditions(filter ?? update_filter);
    if (batch?.ids != null) return { ...body, batch: columnsJson(batch, blobs) };
    return Array.isArray(points) ? { ...body, points: points.map(pointJson) } : body;
  });
}
