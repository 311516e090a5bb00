/** The short path of searches for dense vectors, on which neither the request nor the hits are JSON. */
import { parse, stringify } from './json.js';
import type { PlainSearch, Reply } from './native.js';
import type { QueryPoints } from './requests.js';
import type { Hit, HitArrays } from './results.js';
import type { CallOptions, PointId } from './values.js';
import { isPlainObject } from './vectors.js';

/** Texts with these characters do not reach the library unchanged, except in JSON. */
const NEEDS_ESCAPE = /[\0\ud800-\udfff]/;
const OPTIONS = new Set(['signal', 'using', 'filter', 'limit', 'offset', 'score_threshold', 'with_payload',
                         'with_vector', 'params']);
const PARAMS = new Set(['exact', 'hnsw_ef', 'recall']);

const hasOnly = (value: unknown, names: Set<string>) =>
  isPlainObject(value) && Object.keys(value).every((name) => names.has(name));
const isName = (value: unknown) => typeof value === 'string' && !NEEDS_ESCAPE.test(value);
const isCount = (value: number, min: number) => Number.isInteger(value) && value >= min && value < 2 ** 32;
const isFloat = (value: unknown) =>
  value === undefined || (typeof value === 'number' && Number.isFinite(Math.fround(value)));

/** Returns undefined if the options need JSON, which also has the errors for wrong ones. */
export function plainSearch(isBatch: boolean, name: string, transaction: number | undefined,
                            options: Partial<QueryPoints> & CallOptions): PlainSearch | undefined {
  const { using = '', filter, limit = 10, offset = 0, score_threshold: threshold, with_payload: payload = false,
          with_vector: vector = false, params = {} } = options;
  if (!hasOnly(options, OPTIONS) || !hasOnly(params, PARAMS)) return undefined;
  const { exact = false, hnsw_ef: ef, recall } = params;
  const isPlain = vector === false && isName(name) && name !== '' && isName(using) && isCount(limit, 1)
    && isCount(offset, 0) && isFloat(threshold) && typeof payload === 'boolean' && typeof exact === 'boolean'
    && isFloat(recall) && (ef === undefined || isCount(ef, 1)) && typeof transaction !== 'bigint';
  const text = filter == null ? '' : stringify(filter, 'filter');
  if (!isPlain || text === undefined) return undefined;
  return [+isBatch, name, transaction, using, text, limit, offset, threshold, +payload, +exact, ef, recall];
}

function readColumns([text, buffer]: Reply) {
  const table = new Float64Array(buffer!);
  const { ids, payloads } = (text === '' ? {} : parse(text)) as { ids?: PointId[]; payloads?: object[] };
  const first = table[0]! + 2;
  return { table, first, count: table[first - 1]!, ids, payloads };
}

/** Returns the hits of each search. */
export function readHits<P>(reply: Reply): Hit<P>[][] {
  const { table, first, count, ids, payloads } = readColumns(reply);
  const lists: Hit<P>[][] = [];
  for (let end = 2, i = 0; end < first; end++) {
    const hits: Hit<P>[] = [];
    for (; i < table[end]!; i++) {
      const score = table[first + count + i]!;  // Other replies are JSON, which has no infinite numbers.
      hits.push({ id: ids?.[i] ?? table[first + i]!, score: Number.isFinite(score) ? score : null!,
                  payload: (payloads?.[i] ?? {}) as P, version: table[first + 2 * count + i]! });
    }
    lists.push(hits);
  }
  return lists;
}

export function readArrays(reply: Reply): HitArrays {
  const { table, first, count, ids } = readColumns(reply);
  return { ids: ids ?? table.subarray(first, first + count), offsets: table.subarray(1, first),
           scores: table.subarray(first + count, first + 2 * count) };
}
