/** Takes the place of bindings/node/src/addon.ts: implements its interface with the module grape.wasm. */
import { fromFailure, GrapeError } from '../../node/src/errors.js';
import type { BlobArray, Events, Failure, Handle, Native, PlainSearch } from '../../node/src/native.js';
import { Failed, failureOf, Status } from './errors.js';
import type { StorageKind } from './host.js';
import { connect } from './link.js';
import type { Call, Link } from './link.js';

const MODEL_BYTES_MAX = 255;

let storage: StorageKind = 'opfs';
let events: Events;
let link: Link | undefined;
/** Why the link does not work any more. */
let problem: Failure | undefined;
/** What to call at the end of each running job. Jobs of this package have negative numbers. */
const running = new Map<number, Events[0]>();
let lastOwnJob = 0;

const done: Events[0] = (job, ...outcome) => {
  const report = job === 0 ? events[0] : running.get(job);
  running.delete(job);
  report?.(job, ...outcome);
};

function linked(): Link {
  return link ??= connect(storage, [done, events[1], events[2], events[3]], (why) => {
    problem = failureOf(why);
    for (const job of running.keys()) done(job, problem, undefined);
  });
}

function start(name: Call[0], job: number, values: unknown[], transfer?: ArrayBuffer[], report = events[0]): void {
  if (problem === undefined) linked().send([name, [job, ...values]], transfer);
  else queueMicrotask(() => done(job, problem, undefined));
  running.set(job, report);
}

/** Calls a method of the Host that the Node.js package does not know. */
export function ask<T>(name: Call[0], ...values: unknown[]): Promise<T> {
  return new Promise((resolve, reject) => start(name, --lastOwnJob, values, [], (_, failure, result) =>
    failure === undefined ? resolve(result as T) : reject(fromFailure(failure))));
}

export function chooseStorage(kind: StorageKind): void {
  if (link !== undefined && kind !== storage) {
    throw new GrapeError('GRAPE_E_INVALID', 'storage: can be chosen only before the first call');
  }
  storage = kind;
}

/** Like the addon, refuses what the library would take for something else. */
export function checkTexts(texts: unknown[], optional: unknown[] = []): void {
  for (const text of [...texts, ...optional.filter((each) => each !== undefined)]) {
    if (typeof text !== 'string') throw new TypeError('an argument has the wrong type');
    if (text.includes('\0')) throw new TypeError('a text contains a zero byte');
  }
}

function searchJson(rows: number, [isBatch, collection_name, transaction, using, filter, limit, offset,
                                   score_threshold, payload, exact, hnsw_ef, recall]: PlainSearch): string {
  const members = (object: object) => JSON.stringify(object).slice(1, -1);
  const common = members({ collection_name, using: using || undefined, limit, offset, score_threshold,
                           with_payload: payload !== 0, params: { exact: exact !== 0, hnsw_ef, recall } });
  const searches = Array.from({ length: rows }, (_, row) =>
    `{${common},"query":{"blob":0,"row":${row}}${filter && `,"filter":${filter}`}}`).join();
  const operation = isBatch ? `"query_batch_points":{${members({ collection_name })},"searches":[${searches}]}`
    : `"query_points":${searches}`;
  return `{${operation}${transaction === undefined ? '' : `,${members({ transaction })}`}}`;
}

/** Has the rules of grape_register_embedder(), whose answer would come too late. */
function checkModel(model: string): Failed | undefined {
  if (model === '') return new Failed(Status.INVALID, 'model: must not be empty');
  if (/^(qdrant\/)?bm25$/i.test(model)) return new Failed(Status.INVALID, "model: 'bm25' is built in");
  if (new TextEncoder().encode(model).length <= MODEL_BYTES_MAX) return undefined;
  return new Failed(Status.LIMIT, `model: too long (maximum ${MODEL_BYTES_MAX} bytes)`);
}

const numberOf = (db: Handle) => db as unknown as number;

export const native: Native = {
  version: '0.5.0',
  setup(given) {
    events = given;
  },
  answer: (...values) => linked().send(['answer', values]),
  stop() {},
  open(job, ...values) {
    checkTexts([values[0]], [values[7]]);
    start('open', job, values);
  },
  close: (job, db) => start('close', job, [db]),
  submit(db, job, form, arrays, dims, ...message) {
    const json = message.length === 1 ? message[0] : searchJson(arrays[0]!.length / dims[0]!, message);
    checkTexts([json]);
    if (job === 0) {
      linked().execute(numberOf(db), [form, json, arrays, dims]);
    } else {
      // slice() of Node's Buffer, which bundlers bring to browsers, does not copy.
      const copies = linked().copies ? arrays.map((array): BlobArray => Uint8Array.prototype.slice.call(array)) : undefined;
      start('submit', job, [db, form, json, copies ?? arrays, dims], copies?.map((each) => each.buffer as ArrayBuffer));
    }
    return job;
  },
  cancel: (_, job) => linked().send(['cancel', [job]]),
  backup(job, db, path, collection, key) {
    checkTexts([path], [collection, key]);
    start('backup', job, [db, path, collection, key]);
  },
  restore() {
    throw new GrapeError('GRAPE_E_UNSUPPORTED', 'restore() is not available in browsers; open the backup instead');
  },
  releaseMemory: (job, db) => start('releaseMemory', job, [db]),
  health: (job, db) => start('health', job, [db]),
  rest(job, db, ...texts) {
    checkTexts(texts);
    start('rest', job, [db, ...texts]);
  },
  registerEmbedder(db, model) {
    checkTexts([model]);
    const refusal = checkModel(model);
    if (refusal !== undefined) return failureOf(refusal);
    ask('registerEmbedder', db, model).catch(() => undefined);  // Requests then report the missing model.
    return undefined;
  },
};
