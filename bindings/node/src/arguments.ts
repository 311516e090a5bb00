/**
 * Checks of arguments for programs without TypeScript. They refuse values that would otherwise be
 * ignored.
 */
import { GrapeError } from './errors.js';
import { Filter } from './filters.js';

function invalid(message: string): never {
  throw new GrapeError('GRAPE_E_INVALID', message);
}

/**
 * Returns the options if they are an object. A number or a filter has no members, so it would mean the
 * defaults. Messages do not show the value, which may be a key.
 */
export function checked<T extends object>(options: T): T {
  if (options instanceof Filter) invalid('options: expected an object such as { filter }, got a filter');
  if (typeof options !== 'object') invalid(`options: expected an object, got a ${typeof options}`);
  return options;
}

/** Checks options that the library does not see. A misspelt `key` would leave the data unencrypted. */
export function checkNames<T extends object>(options: T, allowed: Record<keyof T, true>): void {
  const unknown = Object.keys(checked(options)).find((name) => !Object.hasOwn(allowed, name));
  if (unknown === undefined) return;
  invalid(`options: unknown member "${unknown}"; allowed: ${Object.keys(allowed).join(', ')}`);
}
