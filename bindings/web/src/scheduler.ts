/** Runs calls one after another, and the library's background work between them. */

/** How soon after a call background work is looked for. */
const DELAY_MS = 50;
/** The library reports a longer time if it waits for a call. */
const WAIT_MS_MAX = 3_600_000;

export class Scheduler {
  readonly #background: () => Promise<number>;
  #last: Promise<unknown>;
  #dueMs = Infinity;
  #timer: ReturnType<typeof setTimeout> | undefined;

  /** @param background does one unit of work, and returns the milliseconds until the next one */
  constructor(start: Promise<void>, background: () => Promise<number>) {
    this.#last = start;
    this.#background = background;
  }

  run<T>(work: () => T | Promise<T>): Promise<T> {
    // A program that only awaits calls lets no timer run.
    if (performance.now() >= this.#dueMs) this.#step();
    return this.#append(work).finally(() => this.wake());
  }

  /** Looks for background work soon. */
  wake(delayMs = DELAY_MS): void {
    const dueMs = performance.now() + delayMs;
    if (delayMs > WAIT_MS_MAX || dueMs >= this.#dueMs) return;
    this.#dueMs = dueMs;
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => this.#step(), delayMs);
    this.#timer.unref?.();  // An open database does not keep Node.js running.
  }

  #append<T>(work: () => T | Promise<T>): Promise<T> {
    const result = this.#last.then(work);
    this.#last = result.then(() => undefined, () => undefined);
    return result;
  }

  #step(): void {
    clearTimeout(this.#timer);
    this.#dueMs = Infinity;
    // After a failure the library has stopped, which the next call reports.
    this.#append(this.#background).then((delayMs) => this.wake(delayMs), () => undefined);
  }
}
