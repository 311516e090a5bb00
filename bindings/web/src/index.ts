/**
 * Grape for browsers, as WebAssembly. It has everything of the package for Node.js, and functions for what a file
 * manager would do elsewhere. Begin with `open()`, whose path is here only a name.
 */
import { checkNames } from '../../node/src/arguments.js';
import { GrapeError } from '../../node/src/errors.js';
import { ask, checkTexts, chooseStorage } from './addon.js';

export * from '../../node/src/index.js';

export interface Settings {
  /**
   * Where databases with a name are kept. `'opfs'`, the default: in the browser's file system. `'memory'`: until
   * the program ends; this also works in Node.js.
   */
  storage?: 'opfs' | 'memory';
}

/** Must be called before all other functions, if at all. */
export function configure(settings: Settings): void {
  checkNames(settings, { storage: true });
  const { storage = 'opfs' } = settings;
  if (storage !== 'opfs' && storage !== 'memory') {
    throw new GrapeError('GRAPE_E_INVALID', "storage: expected 'opfs' or 'memory'");
  }
  chooseStorage(storage);
}

/** Returns the names of all databases. */
export function listDatabases(): Promise<string[]> {
  return ask('listDatabases');
}

/** Deletes a database that is not open. Returns false if it did not exist. */
export async function deleteDatabase(name: string): Promise<boolean> {
  checkTexts([name]);
  return ask('deleteDatabase', name);
}

/**
 * Returns the files of a database that is not open, by paths such as `'store/CURRENT'`. In a directory, they are a
 * database for Grape on any system.
 */
export async function exportDatabase(name: string): Promise<Map<string, Uint8Array<ArrayBuffer>>> {
  checkTexts([name]);
  return ask('exportDatabase', name);
}

/** Creates a database from the files of a closed one, by their paths in its directory. It gets all or none. */
export async function importDatabase(name: string, files: Iterable<readonly [string, Uint8Array]>): Promise<void> {
  checkTexts([name]);
  const all = new Map(files);
  for (const [path, bytes] of all) {
    if (typeof path === 'string' && bytes instanceof Uint8Array) continue;
    throw new GrapeError('GRAPE_E_INVALID', `files: expected a path and a Uint8Array for ${String(path)}`);
  }
  return ask('importDatabase', name, all);
}
