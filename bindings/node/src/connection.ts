/** Sends requests to an open database. */
import { fromFailure, GrapeError } from './errors.js';
import { checkConditions, parse, stringify } from './json.js';
import { Form, native } from './native.js';
import type { BlobArray, Failure, Handle, PlainSearch, Reply, VectorColumn } from './native.js';
import type { WriteOptions } from './values.js';
import { Blobs } from './vectors.js';

/** A list of points, with the places of their vectors in `buffer`. */
export interface PointList {
  points: object[];
  vectors: VectorColumn[] | null;
}

/** A reply with points. */
export interface PointsReply {
  lists: PointList[];
  next?: number | bigint | string;
  groups: { value: string | number; hits: PointList; lookup?: PointList }[];
  buffer?: ArrayBuffer;
}

export function parsePoints([text, buffer]: Reply): PointsReply {
  return Object.assign(parse(text) as PointsReply, { buffer });
}

/** A call that has not ended. It keeps its objects from being garbage-collected. */
interface Job {
  resolve(result: unknown, buffer?: ArrayBuffer): void;
  reject(error: unknown): void;
  connection?: Connection;
  arrays?: readonly BlobArray[];
  progress?: ((done: number, total: number) => unknown) | undefined;
  /** What `progress` has thrown. */
  problem?: unknown;
}

export type Log = (level: 'error' | 'warning' | 'info' | 'debug', message: string) => void;
const LEVELS = [undefined, 'error', 'warning', 'info', 'debug'] as const;

/** Returns one Float32Array with the vectors of all texts. */
export type Embed = (texts: string[], isQuery: boolean, options: object) => Promise<Float32Array>;

const jobs = new Map<number, Job>();
let lastJob = 0;
const connections = new Map<number, WeakRef<Connection>>();
/** The questions that embedders are answering. `stop` fails one without waiting for its embedder. */
const embeddings = new Map<number, { connection: number; stop: (error: Error) => void }>();
const EMBEDDER_CLOSE_TIMEOUT_MS = 1000;
const STUCK_EMBEDDER_INTERVAL_MS = 30_000;
/** How the call on this thread, job 0, has ended. */
let outcome: Reply | GrapeError | undefined;

function done(number: number, failure: Failure | undefined, result: unknown, buffer?: ArrayBuffer) {
  if (number === 0) outcome = failure === undefined ? [result as string, buffer] : fromFailure(failure);
  const job = jobs.get(number);
  jobs.delete(number);
  if (failure === undefined) job?.resolve(result, buffer);
  else job?.reject(job.problem ?? fromFailure(failure));
}

function embed(question: number, connection: number, model: string, texts: string[],
               isQuery: boolean, options: string): void {
  const embedder = connections.get(connection)?.deref()?.embedders.get(model);
  const call = () => embedder?.(texts, isQuery, parse(options) as object)
    ?? Promise.reject(new Error('the embedder was removed'));
  const stopped = new Promise<never>((_, stop) => embeddings.set(question, { connection, stop }));
  const vectors = Promise.race([stopped, native.embedding?.run(question, call) ?? call()]).finally(() => {
    embeddings.delete(question);
    if (embeddings.size === 0) native.embedding?.disable();  // It slows down all promises of the program.
  });
  vectors.then((found) => native.answer(question, found),
               (error: unknown) => native.answer(question, String(error)))
    .catch(() => native.answer(question, 'the embedder failed'));  // String() can throw.
}

/**
 * Closing waits for embedders, so it never ends if one waits for it. Whether that one does is unknown: this follows
 * `closing`, but rejects if the embedder does not return soon.
 */
function closingForEmbedder(closing: Promise<void>, question: number): Promise<void> {
  const limited = new Promise<void>((resolve, reject) => {
    const timer = setTimeout(() => {
      if (!embeddings.has(question)) return;
      reject(new GrapeError('GRAPE_E_BUSY', 'an embedder cannot wait for close(); the database closes after it returns'));
    }, EMBEDDER_CLOSE_TIMEOUT_MS);
    closing.finally(() => clearTimeout(timer)).then(resolve, reject);
  });
  limited.catch(() => undefined);  // An embedder that does not wait has made no mistake.
  return limited;
}

function progress(question: number, number: number, copied: number, total: number): void {
  const job = jobs.get(number);
  try {
    job?.progress?.(copied, total);
    native.answer(question, true);
  } catch (error) {
    if (job !== undefined) job.problem = error;
    native.answer(question, false);
  }
}

function log(connection: number, level: number, message: string): void {
  connections.get(connection)?.deref()?.log?.(LEVELS[level] ?? 'debug', message);
}

native.setup([done, embed, progress, log]);

/** Starts a job that runs on another thread. */
function start<T>(begin: (job: number) => void, job: Partial<Job> = {}): Promise<T> {
  return new Promise((resolve, reject) => {
    const number = ++lastJob;
    jobs.set(number, { ...job, resolve: resolve as Job['resolve'], reject });
    try {
      begin(number);
    } catch (error) {
      jobs.delete(number);
      reject(error);
    }
  });
}

function abortable<T>(reply: Promise<T>, signal: AbortSignal, abort: () => void): Promise<T> {
  signal.addEventListener('abort', abort);
  return reply.catch((error: GrapeError) => {
    throw signal.aborted && error.code === 'GRAPE_E_CANCELLED' ? signal.reason : error;
  }).finally(() => signal.removeEventListener('abort', abort));
}

/** Closes databases that are not used any more. */
const abandoned = new FinalizationRegistry<{ handle: Handle; number: number }>(
  ({ handle, number }) => {
    connections.delete(number);
    void start((job) => native.close(job, handle)).catch(() => undefined);
  });

export interface NativeOptions {
  path: string;
  flags: number;
  durability: number;
  groupDelayMs: number;
  threadsMax: number;
  waitingMax: number;
  buildThreadsMax: number;
  memoryBytesMax: number;
  key?: string | undefined;
  archive?: string | undefined;
  log?: Log | undefined;
}

export class Connection {
  readonly embedders = new Map<string, Embed>();
  readonly log: Log | undefined;
  #handle!: Handle;
  #number = 0;
  #closing: Promise<void> | undefined;

  private constructor(log: Log | undefined) {
    this.log = log;
  }

  static async open(options: NativeOptions): Promise<Connection> {
    const self = new Connection(options.log);
    const begin = (job: number) => {
      self.#number = job;
      connections.set(job, new WeakRef(self));
      native.open(job, options.path, options.flags, options.durability, options.groupDelayMs,
                  options.threadsMax, options.waitingMax, options.memoryBytesMax, options.key,
                  options.buildThreadsMax, options.archive);
    };
    try {
      self.#handle = await start<Handle>(begin, { connection: self });
    } catch (error) {
      connections.delete(self.#number);
      throw error;
    }
    abandoned.register(self, { handle: self.#handle, number: self.#number }, self);
    return self;
  }

  close(): Promise<void> {
    if (this.#closing === undefined) {
      const timer = this.#stopStuckEmbedders();
      this.#closing = start<void>((job) => native.close(job, this.#handle), { connection: this }).finally(() => {
        clearInterval(timer);
        abandoned.unregister(this);
        connections.delete(this.#number);
      });
    }
    const question = native.embedding?.getStore();
    const isOwnEmbedder = question !== undefined && embeddings.get(question)?.connection === this.#number;
    return isOwnEmbedder ? closingForEmbedder(this.#closing, question) : this.#closing;
  }

  /**
   * An embedder can wait for close() through any other promise, which cannot be seen. So if one call of an embedder
   * lasts a whole interval during close(), all calls that need an embedder fail.
   */
  #stopStuckEmbedders(): ReturnType<typeof setInterval> {
    const running = () => [...embeddings.values()].filter((each) => each.connection === this.#number);
    let earlier = running();
    return setInterval(() => {
      const now = running();
      if (now.some((each) => earlier.includes(each))) {
        this.embedders.clear();
        for (const each of now) each.stop(new Error('close() has stopped waiting for the embedder'));
      }
      earlier = now;
    }, STUCK_EMBEDDER_INTERVAL_MS);
  }

  /** The handle for new calls. They fail as soon as close() was called, before its thread has begun. */
  get #open(): Handle {
    if (this.#closing === undefined) return this.#handle;
    throw new GrapeError('GRAPE_E_CLOSED', 'the database is closed');
  }

  /** Sends a request and returns the `result` of the reply. */
  async send<T>(message: object, signal?: AbortSignal, blobs?: Blobs): Promise<T> {
    const [text] = await this.submit(Form.JSON, [stringify(message)], signal, blobs);
    return (parse(text) as { result: T }).result;
  }

  /** Sends an operation that writes. Write options stand next to it in the message. */
  write<T>(operation: string, body: object, options: WriteOptions, transaction?: number,
           blobs?: Blobs): Promise<T> {
    const { durability, idempotency_key, signal, ...members } = options;
    checkConditions((members as { update_filter?: unknown }).update_filter);
    return this.send({ [operation]: { ...members, ...body }, transaction, durability, idempotency_key },
                     signal, blobs);
  }

  /** Runs a request on this thread. */
  execute(form: Form, message: [json: string] | PlainSearch, signal: AbortSignal | undefined, blobs: Blobs): Reply {
    signal?.throwIfAborted();
    native.submit(this.#open, 0, form, blobs.arrays(), blobs.dims, ...message);
    const reply = outcome!;
    outcome = undefined;
    if (reply instanceof GrapeError) throw reply;
    return reply;
  }

  /** Starts a request on another thread. Throws at once if the library cannot decode it. */
  submit(form: Form, message: [json: string] | PlainSearch, signal?: AbortSignal, blobs?: Blobs): Promise<Reply> {
    signal?.throwIfAborted();
    const arrays = blobs?.arrays() ?? [];
    const number = ++lastJob;
    const ticket = native.submit(this.#open, number, form, arrays, blobs?.dims ?? [], ...message);
    if (typeof ticket !== 'number') throw fromFailure(ticket);
    const reply = new Promise<Reply>((resolve, reject) => jobs.set(number, {
      connection: this, arrays, resolve: (text, buffer) => resolve([text as string, buffer]), reject,
    }));
    return signal == null ? reply : abortable(reply, signal, () => native.cancel(this.#handle, ticket));
  }

  backup(path: string, collection?: string, key?: string, report?: Job['progress']): Promise<void> {
    return start((job) => native.backup(job, this.#open, path, collection, key),
                 { connection: this, progress: report });
  }

  async restore<T>(source: string, options: object, signal?: AbortSignal): Promise<T> {
    signal?.throwIfAborted();
    const json = stringify(options, 'options');
    let abort: (() => void) | undefined;
    const reply = start<string>((job) => { abort = native.restore(job, this.#open, source, json); }, { connection: this });
    return parse(await (signal == null || abort === undefined ? reply : abortable(reply, signal, abort))) as T;
  }

  async releaseMemory(): Promise<void> {
    await start((job) => native.releaseMemory(job, this.#open), { connection: this });
  }

  async health<T>(): Promise<T> {
    return parse(await start<string>((job) => native.health(job, this.#open), { connection: this })) as T;
  }

  async rest(method: string, path: string, query: string, body: string, signal?: AbortSignal
  ): Promise<[status: number, body: string]> {
    signal?.throwIfAborted();
    let abort: (() => void) | undefined;
    const reply = start<[number, string]>((job) => { abort = native.rest(job, this.#open, method, path, query, body); },
                                          { connection: this });
    return signal == null || abort === undefined ? reply : abortable(reply, signal, abort);
  }

  registerEmbedder(model: string, embedder: Embed): void {
    const failure = native.registerEmbedder(this.#open, model, this.#number);
    if (failure !== undefined) throw fromFailure(failure);
    this.embedders.set(model, embedder);
  }
}

