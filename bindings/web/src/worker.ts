/** The worker of a page. It receives the kind of storage, then calls of Host's methods, and sends events back. */
import type { Events } from '../../node/src/native.js';
import { Host } from './host.js';
import type { StorageKind } from './host.js';
import type { Call } from './link.js';

const events = [0, 1, 2, 3].map((event) => (...values: unknown[]) => {
  const buffers = values.flatMap((value) => value instanceof Map ? [...value.values()].map((file) => file.buffer) : value);
  postMessage([event, values], { transfer: buffers.filter((each) => each instanceof ArrayBuffer) });
}) as Events;

onmessage = ({ data: storage }: MessageEvent<StorageKind>) => {
  const host = new Host(storage, events);
  const run = ([name, values]: Call) => Reflect.apply(host[name], host, values);
  // Calls go once more through the event loop, so that cancellations behind them are seen first.
  const calls: Call[] = [];
  const { port1, port2 } = new MessageChannel();
  port2.onmessage = () => run(calls.shift()!);
  onmessage = ({ data: call }: MessageEvent<Call>) => {
    if (call[0] === 'cancel') return run(call);
    calls.push(call);
    port1.postMessage(undefined);
  };
};
