/** The storage in the origin private file system of a browser. It works only in a dedicated worker. */
import { Failed, Status } from './errors.js';
import type { Folder, Slot, Storage } from './storage.js';

const TOP = 'grapedb';
/** After a page was closed or reloaded, the browser takes a moment to release what its worker had. */
const PATIENCE_MS = 2000;

async function topFolder(): Promise<FileSystemDirectoryHandle> {
  if (!('createSyncAccessHandle' in (globalThis.FileSystemFileHandle?.prototype ?? {}))) {
    throw new Failed(Status.UNSUPPORTED, "the browser's file system (OPFS) is not available; it needs a page from "
      + "HTTPS or localhost. Open ':memory:', or call configure({ storage: 'memory' })");
  }
  return (await navigator.storage.getDirectory()).getDirectoryHandle(TOP, { create: true });
}

async function namesIn(folder: FileSystemDirectoryHandle): Promise<string[]> {
  const names = [];
  for await (const name of folder.keys()) names.push(name);
  return names;
}

function busy(name: string): Failed {
  return new Failed(Status.BUSY, `${name}: in use by another tab or worker`);
}

/** Returns the function that ends the lock. */
function lock(name: string): Promise<() => void> {
  return new Promise((resolve, reject) => {
    const options = { signal: AbortSignal.timeout(PATIENCE_MS) };
    navigator.locks.request(`${TOP}/${name}`, options, () => new Promise<void>(resolve))
      .catch((error: unknown) => reject(options.signal.aborted ? busy(name) : error));
  });
}

/** Repeats an attempt while a file is still open elsewhere. */
async function patiently<T>(name: string, attempt: () => Promise<T>): Promise<T> {
  for (const end = performance.now() + PATIENCE_MS; performance.now() < end;) {
    try {
      return await attempt();
    } catch (error) {
      if ((error as Error).name !== 'NoModificationAllowedError') throw error;
    }
    await new Promise((resolve) => setTimeout(resolve, 20));
  }
  throw busy(name);
}

export class OpfsStorage implements Storage {
  #space: [number, number] = [0, 0];

  async take(name: string): Promise<Folder> {
    const top = await topFolder();
    await this.#measure();
    const unlock = await lock(name);
    const folder = await top.getDirectoryHandle(name, { create: true }).catch((error: unknown) => {
      unlock();
      throw error;
    });
    return {
      names: () => namesIn(folder),
      async open(file) {
        const handle = await folder.getFileHandle(file, { create: true }) as unknown as
          { createSyncAccessHandle(): Promise<Slot> };
        return patiently(name, () => handle.createSyncAccessHandle());
      },
      async release(deletes) {
        try {
          if (deletes) await patiently(name, () => top.removeEntry(name, { recursive: true }));
        } finally {
          unlock();
        }
      },
    };
  }

  async names(): Promise<string[]> {
    return namesIn(await topFolder());
  }

  async peek(name: string, file: string): Promise<Uint8Array> {
    try {
      const handle = await (await (await topFolder()).getDirectoryHandle(name)).getFileHandle(file);
      return new Uint8Array(await (await handle.getFile()).arrayBuffer());
    } catch (error) {
      if ((error as Error).name === 'NotFoundError') return new Uint8Array();
      throw error;
    }
  }

  space(): [number, number] {
    this.#measure().catch(() => undefined);
    return this.#space;
  }

  async #measure(): Promise<void> {
    const { quota = 0, usage = 0 } = await navigator.storage.estimate();
    this.#space = [quota, Math.max(0, quota - usage)];
  }
}
