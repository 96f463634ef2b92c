import { Timer } from './async.js';

/** While a request is unanswered, a ping tells a silent gateway from one that waits for a leader. */
const BUSY_INTERVAL_MS = 250;

export interface HeartbeatTiming {
  idleMs: number;
  /** The least time after which a ping is overdue. */
  patienceMs(): number;
}

/** Notices that a connection has gone silent, which TCP may take minutes to report. */
export class Heartbeat {
  /** A ping is overdue, and nothing else has arrived. */
  silent = false;
  readonly #timer = new Timer();
  #rttMs = 0;
  #unanswered = 0;
  #pinging = false;
  #stopped = false;

  constructor(
    private readonly timing: HeartbeatTiming,
    private readonly ping: () => Promise<void>,
    private readonly onSilent: () => void,
  ) {}

  /** Pings more often until a request has ended. */
  async watch<T>(response: Promise<T>): Promise<T> {
    if (this.#unanswered++ === 0) {
      this.schedule();
    }
    try {
      const result = await response;
      this.received();
      return result;
    } finally {
      this.#unanswered--;
      this.schedule();
    }
  }

  /** A message has arrived. The response to a ping may be queued behind more of them. */
  received(): void {
    if (this.#pinging && !this.#stopped) {
      this.#awaitResponse();
    }
  }

  schedule(): void {
    if (!this.#pinging && !this.#stopped) {
      this.#timer.set(this.#unanswered > 0 ? BUSY_INTERVAL_MS : this.timing.idleMs, () => void this.#send());
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#timer.clear();
  }

  async #send(): Promise<void> {
    const start = performance.now();
    this.#pinging = true;
    this.#awaitResponse();
    await this.ping();
    this.#rttMs += (performance.now() - start - this.#rttMs) / 4;
    this.#pinging = false;
    this.silent = false;
    this.schedule();
  }

  #awaitResponse(): void {
    this.silent = false;
    this.#timer.set(Math.max(this.timing.patienceMs(), 4 * this.#rttMs), () => {
      this.silent = true;
      this.onSilent();
    });
  }
}
