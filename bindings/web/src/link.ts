/** Takes calls to the Host, which is in a worker for pages, and otherwise on this thread. */
import type { Events } from '../../node/src/native.js';
import { Failed, failureOf, Status } from './errors.js';
import type { Host, Request, StorageKind } from './host.js';

export type Call = [name: keyof Host, values: unknown[]];

export interface Link {
  /** Whether send() copies its values, and with them the whole buffers of typed arrays. */
  readonly copies: boolean;
  send(call: Call, transfer?: ArrayBuffer[]): void;
  /** Calls `done` for job 0 before it returns. */
  execute(db: number, request: Request): void;
}

/** Receives the reason why no job will ever end. */
type Break = (problem: Failed) => void;

function linkToWorker(storage: StorageKind, events: Events, broken: Break): Link {
  // Bundlers recognise only this form.
  const worker = new Worker(new URL('./worker.js', import.meta.url), { type: 'module' });
  worker.onmessage = ({ data: [event, values] }: MessageEvent<[0 | 1 | 2 | 3, unknown[]]>) =>
    Reflect.apply(events[event], undefined, values);
  worker.onerror = ({ message = 'its script cannot be loaded' }) =>
    broken(new Failed(Status.INTERNAL, `the worker has failed: ${message}`));
  worker.postMessage(storage);
  const refusal = new Failed(Status.UNSUPPORTED, 'searchSync() works only in a worker or in Node.js; use search()');
  return {
    copies: true,
    send: (call, transfer = []) => worker.postMessage(call, transfer),
    execute: () => events[0](0, failureOf(refusal), undefined),
  };
}

function linkToThisThread(storage: StorageKind, [done, ...others]: Events, broken: Break): Link {
  // The program's functions must not run inside the library.
  const deferred = others.map((event) => (...values: unknown[]) =>
    queueMicrotask(() => Reflect.apply(event, undefined, values)));
  let host: Host | undefined;
  const loaded = import('./host.js').then(
    ({ Host }) => void (host = new Host(storage, [done, ...deferred] as Events)),
    (error: unknown) => broken(new Failed(Status.INTERNAL, `cannot load the library: ${String(error)}`)));
  return {
    copies: false,
    send: ([name, values]) => void loaded.then(() => host && Reflect.apply(host[name], host, values)),
    execute: (db, request) => host!.execute(db, ...request),
  };
}

export function connect(storage: StorageKind, events: Events, broken: Break): Link {
  return ('document' in globalThis && 'Worker' in globalThis ? linkToWorker : linkToThisThread)(storage, events, broken);
}
