/** Failures inside the package, before they become a GrapeError. */
import type { Failure } from '../../node/src/native.js';

/** Errors of files, in the order of `kErrors` in core/base/system/files_web.cc. */
export enum Errno { IO = 1, NOENT, EXIST, NOTDIR, ISDIR, NOTEMPTY, BUSY, AGAIN, NOSPC, MFILE, XDEV, BADF }

export class FileError extends Error {
  constructor(readonly errno: Errno) {
    super(`file error ${Errno[errno]}`);
  }
}

export function errnoOf(error: unknown): Errno {
  if (error instanceof FileError) return error.errno;
  return (error as Error | undefined)?.name === 'QuotaExceededError' ? Errno.NOSPC : Errno.IO;
}

/** As in grape.h. */
export enum Status {
  INVALID = -1, NOT_FOUND = -2, EXISTS = -3, UNSUPPORTED = -4, LIMIT = -5, IO = -7, CORRUPT = -8, NOMEM = -9,
  BUSY = -10, UNKNOWN_OUTCOME = -15, CANCELLED = -16, INTERNAL = -17,
}
export const DETAIL_DATABASE = 1;

export class Failed extends Error {
  constructor(readonly status: Status, message: string, readonly detail = 0, readonly reason = '',
              readonly field = '') {
    super(message);
  }
}

/** Other errors than `Failed` come from the browser's storage. */
export function failureOf(error: unknown): Failure {
  if (error instanceof Failed) return [error.status, error.detail, error.message, error.reason, error.field];
  const isFull = errnoOf(error) === Errno.NOSPC;
  return [Status.IO, 0, isFull ? 'the storage quota of this site is used up' : String(error), '', ''];
}
