import type { Failure } from './native.js';

const CODES = [
  'GRAPE_OK', 'GRAPE_E_INVALID', 'GRAPE_E_NOT_FOUND', 'GRAPE_E_EXISTS', 'GRAPE_E_UNSUPPORTED',
  'GRAPE_E_LIMIT', 'GRAPE_E_CONFLICT', 'GRAPE_E_IO', 'GRAPE_E_CORRUPT', 'GRAPE_E_NOMEM',
  'GRAPE_E_BUSY', 'GRAPE_E_CLOSED', 'GRAPE_E_FORKED', 'GRAPE_E_READONLY', 'GRAPE_E_FULL',
  'GRAPE_E_UNKNOWN_OUTCOME', 'GRAPE_E_CANCELLED', 'GRAPE_E_INTERNAL', 'GRAPE_E_RETRY',
  'GRAPE_E_CROSS_SHARD', 'GRAPE_E_KEY',
] as const;
const DETAILS = [undefined, 'database', 'collection', 'vector', 'point', 'transaction', 'savepoint',
                 'request'] as const;

/** What went wrong. grape.h describes each code. */
export type ErrorCode = (typeof CODES)[number];

/**
 * A call of the database failed. A request that fails changes nothing, except with the code
 * `GRAPE_E_UNKNOWN_OUTCOME`. The message says what is wrong, and where.
 */
export class GrapeError extends Error {
  override readonly name = 'GrapeError';

  constructor(
    readonly code: ErrorCode,
    message: string,
    /** What does not exist, or exists already. */
    readonly what?: (typeof DETAILS)[number],
    /** Why the call failed, such as `'wrong_dimension'`. docs/requests.md lists these names, which never change. */
    readonly reason?: string,
    /** The member of the request that is wrong, such as `'points[3].id'`. */
    readonly field?: string,
  ) {
    super(message);
  }

  /**
   * Whether repeating the same call later may succeed. After `GRAPE_E_CONFLICT` and
   * `GRAPE_E_RETRY`, repeat the whole transaction instead.
   */
  get retryable(): boolean {
    return this.code === 'GRAPE_E_BUSY' || this.code === 'GRAPE_E_FULL';
  }
}

/** Returns the error for a failed call of the addon. */
export function fromFailure([status, detail, message, reason, field]: Failure): GrapeError {
  const code = CODES[-status] ?? 'GRAPE_E_INTERNAL';
  return new GrapeError(code, code === 'GRAPE_E_CLOSED' ? 'the database is closed' : message,
                        DETAILS[detail], reason || undefined, field || undefined);
}
