/** The addon. The files in native/ implement it. */

/** An open database. */
export interface Handle { readonly kind: unique symbol }

/** A failed call, as in grape.h. */
export type Failure = [status: number, detail: number, message: string, reason: string, field: string];

/**
 * The form of a reply. With `HITS`, the buffer has doubles: the number of searches, the offsets of their hits
 * and the end, then all ids, all scores and all versions. The text is empty, or JSON with `payloads`, and with
 * `ids` if doubles cannot hold them.
 */
export enum Form { JSON, POINTS, HITS }
export type Reply = [text: string, buffer?: ArrayBuffer];

/** Searches for the rows of the first array. Booleans are 0 or 1, and `filter` is JSON or empty. */
export type PlainSearch = [
  isBatch: number, collection: string, transaction: number | undefined, using: string, filter: string,
  limit: number, offset: number, threshold: number | undefined, payload: number, exact: number,
  ef: number | undefined, recall: number | undefined,
];

/** A Uint16Array contains the bits of 16-bit floats. */
export type BlobArray = Float32Array | Uint16Array | Uint8Array | Int8Array | BigUint64Array;

/** Functions that the addon calls, in this order. */
export type Events = [
  /** A job has ended. Replies with points come as JSON. Vectors are in `buffer`. */
  done: (job: number, failure: Failure | undefined, result: unknown, buffer?: ArrayBuffer) => void,
  /** Asks for the vectors of texts: a Float32Array, or a string that says what is wrong. */
  embed: (question: number, connection: number, model: string, texts: string[], isQuery: boolean,
          options: string) => void,
  /** Asks whether a backup continues. */
  progress: (question: number, job: number, done: number, total: number) => void,
  log: (connection: number, level: number, message: string) => void,
];

/** Functions with the parameter `job` return immediately; `done` reports the result. */
export interface Native {
  version: string;
  setup(events: Events): void;
  answer(question: number, value: unknown): void;
  /** Cancels all current and later questions, and waits for the addon's threads. */
  stop(): void;
  /** Returns a Handle. The job is also the number of the connection for `embed` and `log`. */
  open(job: number, path: string, flags: number, durability: number, groupDelayMs: number,
       threadsMax: number, waitingMax: number, memoryBytesMax: number, key: string | undefined,
       buildThreadsMax: number, archive: string | undefined): void;
  close(job: number, db: Handle): void;
  /**
   * Returns a ticket for cancel(), or a failure. The arrays must stay unchanged until the job ends. Job 0 runs
   * on this thread: it calls `done` and returns nothing.
   */
  submit(db: Handle, job: number, form: Form, arrays: readonly BlobArray[], dims: readonly number[],
         ...message: [json: string] | PlainSearch): number | Failure;
  cancel(db: Handle, ticket: number): void;
  backup(job: number, db: Handle, path: string, collection: string | undefined,
         key: string | undefined): void;
  /** Takes and returns JSON. The function stops the call. */
  restore(job: number, db: Handle, source: string, options: string): (() => void) | undefined;
  /** Returns JSON. */
  health(job: number, db: Handle): void;
  releaseMemory(job: number, db: Handle): void;
  /** Returns the HTTP status and the body. The function stops the call; browsers have none. */
  rest(job: number, db: Handle, method: string, path: string, query: string, body: string): (() => void) | undefined;
  registerEmbedder(db: Handle, model: string, connection: number): Failure | undefined;
  /** Tells which call of an embedder the running code belongs to. Browsers cannot. */
  embedding?: {
    run<T>(question: number, call: () => T): T;
    getStore(): number | undefined;
    disable(): void;
  };
}

/** The vectors of one name in a list of points. Offsets are in bytes, from the start of the reply. */
export interface VectorColumn {
  name: string;
  /** Dimensions; 0 for sparse vectors. */
  dim: number;
  /** The number of floats at the offset `data`. */
  size: number;
  data: number;
  /** The points that the vectors belong to; null: all points, in order. */
  points: number[] | null;
  /** Multi-vectors and sparse vectors: how many vectors or values each point has. */
  counts: number[] | null;
  /** Sparse vectors: the offset of the indices. */
  indices?: number;
}

export { native } from './addon.js';
