import { Deferred, sleep } from './async.js';
import { ErrorCode, toError } from './errors.js';

/** Sends a room's read markers as often as the namespace allows. Of those that wait, only the highest is sent. */
export class ReadMarker {
  #waiting: { target: number; stored: Deferred<undefined> }[] = [];
  #running = false;
  /** The longest wait that a refusal has asked for, which comes close to the namespace's interval. */
  #pauseMs = 0;
  #notBeforeMs = 0;

  constructor(private readonly send: (target: number) => Promise<unknown>) {}

  /** Resolves once this marker or a higher one is stored. */
  advance(target: number): Promise<void> {
    const stored = new Deferred<undefined>();
    this.#waiting.push({ target, stored });
    if (!this.#running) {
      void this.#run();
    }
    return stored.promise;
  }

  async #run(): Promise<void> {
    this.#running = true;
    while (this.#waiting.length > 0) {
      const waitMs = this.#notBeforeMs - performance.now();
      await (waitMs > 0 ? sleep(waitMs) : this.#sendHighest());
    }
    this.#running = false;
  }

  async #sendHighest(): Promise<void> {
    const sent = this.#waiting.splice(0);
    try {
      await this.send(sent.reduce((highest, { target }) => Math.max(highest, target), 0));
      this.#notBeforeMs = performance.now() + this.#pauseMs;
      sent.forEach(({ stored }) => stored.resolve(undefined));
    } catch (failure) {
      const error = toError(failure);
      if (error.code === ErrorCode.slowMode && error.retryAfterMs) {
        this.#pauseMs = Math.max(this.#pauseMs, error.retryAfterMs);
        this.#notBeforeMs = performance.now() + error.retryAfterMs;
        this.#waiting = [...sent, ...this.#waiting];
      } else {
        sent.forEach(({ stored }) => stored.reject(error));
      }
    }
  }
}
