/** Loads the module, and calls the functions of native/exports.cc on this thread. */
import type { BlobArray, Form } from '../../node/src/native.js';
import { Failed, Status } from './errors.js';
import { fileImports } from './files.js';
import load from './grape.js';
import type { Library } from './grape.js';
import { bytesAt, textAt } from './heap.js';
import type { Volumes } from './volumes.js';

/** `number` is a handle or an HTTP status. */
export interface Result { number: number; text: string; buffer?: ArrayBuffer }

/** What the library may call during one call. `embed` returns the vectors of all texts, or why it cannot. */
export interface Callbacks {
  embed?(model: string, texts: string[], isQuery: boolean, options: string): Float32Array | Failed;
  progress?(done: number, total: number): void;
}

/** Texts and arrays are copied to the module. Undefined is a null pointer. */
type Argument = number | string | ArrayBufferView | undefined;

/** As in grape.h. */
const TYPES = { Float32Array: 1, Uint16Array: 2, Uint8Array: 3, BigUint64Array: 4, Int8Array: 7 };
const encoder = new TextEncoder();

/** Node.js cannot fetch files. An import of node:fs would disturb bundlers. */
function readInNode(): Uint8Array | undefined {
  const url = new URL('./grape.wasm', import.meta.url);
  return url.protocol === 'file:' ? globalThis.process?.getBuiltinModule('node:fs').readFileSync(url) : undefined;
}

export class Engine {
  /** Is never rejected: calls fail instead. */
  readonly loaded: Promise<void>;
  #library!: Library;
  /** Why no call can run any more. */
  #problem: Failed | undefined;
  // These belong to the running call.
  #callbacks: Callbacks = {};
  #outcome: Result | Failed | undefined;
  #copies: number[] = [];

  constructor(volumes: Volumes, log: (connection: number, level: number, message: string) => void) {
    const text = (address: number, size?: number) => textAt(this.#library, address, size);
    const imports = {
      ...fileImports(volumes, () => this.#library),
      fail: (status: number, detail: number, message: number, reason: number, field: number) => {
        this.#outcome = new Failed(status, text(message), detail, text(reason), text(field));
      },
      reply: (number: number, address: number, size: number, data: number, dataSize: number) => {
        const buffer = data === 0 ? undefined : bytesAt(this.#library, data, dataSize).slice().buffer;
        this.#outcome = { number, text: text(address, size), buffer };
      },
      log: (connection: number, level: number, message: number) => log(connection, level, text(message)),
      progress: (done: number, total: number) => this.#callbacks.progress?.(done, total),
      embed: this.#embed.bind(this),
    };
    this.loaded = this.#load(imports);
  }

  async #load(imports: object): Promise<void> {
    try {
      this.#library = await load({ imports, wasmBinary: readInNode() });
    } catch (error) {
      this.#problem = new Failed(Status.UNSUPPORTED, `cannot load grape.wasm: ${String(error)}`);
    }
  }

  #embed(model: number, list: number, count: number, isQuery: number, options: number, vectors: number,
         message: number, messageSize: number): number {
    const library = this.#library;
    const places = new Uint32Array(library.HEAPU8.buffer, list, 2 * count);
    const texts = Array.from({ length: count }, (_, i) => textAt(library, places[2 * i]!, places[2 * i + 1]));
    const found = this.#callbacks.embed!(textAt(library, model), texts, isQuery !== 0, textAt(library, options));
    if (found instanceof Failed) {
      const { written } = encoder.encodeInto(found.message, bytesAt(library, message, messageSize - 1));
      library.HEAPU8[message + written] = 0;
      return found.status;
    }
    const out = library._grape_vectors_allocate!(vectors, found.length / count);
    if (out === 0) return Status.NOMEM;
    new Float32Array(library.HEAPU8.buffer, out, found.length).set(found);
    return 0;
  }

  /** Returns a number, or the address of a copy that lasts until the end of the call. */
  #pass(value: Argument): number {
    if (typeof value === 'string') {
      if (value.includes('\0')) throw new Failed(Status.INVALID, 'a text contains a zero byte');
      return this.#pass(encoder.encode(`${value}\0`));
    }
    if (typeof value !== 'object') return value ?? 0;
    const address = value.byteLength < 2 ** 31 ? this.#library._malloc!(value.byteLength) : 0;
    if (address === 0) throw new Failed(Status.NOMEM, `cannot allocate ${value.byteLength} bytes`);
    this.#copies.push(address);
    this.#library.HEAPU8.set(new Uint8Array(value.buffer, value.byteOffset, value.byteLength), address);
    return address;
  }

  /** An exception out of the module has interrupted it at an unknown place, so it must not write again. */
  #enter(name: string, values: number[]): number {
    if (this.#problem !== undefined) throw this.#problem;
    try {
      return this.#library[`_${name}`]!(...values);
    } catch (error) {
      this.#problem = new Failed(Status.INTERNAL, `the library has stopped; load it again: ${String(error)}`);
      throw this.#problem;
    }
  }

  #call(name: string, values: () => Argument[], callbacks: Callbacks): Result {
    if (this.#problem !== undefined) throw this.#problem;
    this.#callbacks = callbacks;
    try {
      this.#enter(`web_${name}`, values().map((value) => this.#pass(value)));
      if (this.#outcome instanceof Failed) throw this.#outcome;
      return this.#outcome ?? { number: 0, text: '' };
    } finally {
      this.#callbacks = {};
      this.#outcome = undefined;
      for (const address of this.#copies.splice(0)) this.#library._free!(address);
    }
  }

  call(name: 'open' | 'close' | 'backup' | 'health' | 'release_memory' | 'rest' | 'register_embedder',
       values: Argument[], callbacks: Callbacks = {}): Result {
    return this.#call(name, () => values, callbacks);
  }

  request(db: number, form: Form, json: string, arrays: readonly BlobArray[], dims: readonly number[],
          callbacks: Callbacks): Result {
    const message = encoder.encode(json);
    const describe = (array: BlobArray, i: number) =>
      [this.#pass(array), TYPES[array[Symbol.toStringTag]], dims[i]!, array.length / dims[i]!];
    const values = () => [db, form, message, message.length, Uint32Array.from(arrays.flatMap(describe)), arrays.length];
    return this.#call('request', values, callbacks);
  }

  /** Does one unit of background work for each database. Returns the milliseconds until the next one is due. */
  step(): number {
    return this.#enter('grape_web_step', []);
  }
}
