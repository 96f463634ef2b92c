import { Timer } from './async.js';
import { isHidden } from './page.js';

/** While a request is unanswered, a ping tells a silent gateway from one that waits for a leader. */
const BUSY_INTERVAL_MS = 250;
/** The gateway's own ping may be queued behind a backlog, so it needs other evidence that the client is there. */
const REPEAT_MS = 5_000;

export interface HeartbeatTiming {
  idleMs: number;
  /** The least time after which a ping is overdue. */
  patienceMs(): number;
}

/** Notices that a connection has gone silent, which TCP may take minutes to report. Any received bytes end silence. */
export class Heartbeat {
  /** A ping is overdue, and nothing else has arrived. */
  silent = false;
  /** It is silent, or halfway there while a request waits. */
  suspect = false;
  /** When it last became silent, by `performance.now()`. */
  silentSinceMs = 0;
  readonly #timer = new Timer();
  readonly #earlyTimer = new Timer();
  /** The average of the longest pause during each ping: a round trip, or the time between two parts of a backlog. */
  #pauseMs = 0;
  #longestPauseMs = 0;
  #waitingSinceMs = 0;
  #pingedMs = 0;
  #unanswered = 0;
  #pinging = false;
  #stopped = false;

  constructor(
    private readonly timing: HeartbeatTiming,
    private readonly ping: () => Promise<void>,
    private readonly onSuspect: () => void,
  ) {}

  get awaitsResponse(): boolean {
    return this.#unanswered > 0;
  }

  /** Pings more often until a request has ended. */
  async watch<T>(response: Promise<T>): Promise<T> {
    if (this.#unanswered++ === 0) {
      this.schedule();
    }
    try {
      return await response;
    } finally {
      this.#unanswered--;
      this.schedule();
    }
  }

  /** Bytes have arrived. The response to a ping may be queued behind more of them. */
  received(): void {
    if (this.#pinging && !this.#stopped) {
      this.#longestPauseMs = Math.max(this.#longestPauseMs, performance.now() - this.#waitingSinceMs);
      this.#awaitResponse();
      if (this.#waitingSinceMs - this.#pingedMs > REPEAT_MS) {
        this.#pingedMs = this.#waitingSinceMs;
        void this.ping();
      }
    }
  }

  schedule(delayMs = this.#unanswered > 0 ? BUSY_INTERVAL_MS : this.timing.idleMs): void {
    if (!this.#pinging && !this.#stopped) {
      this.#timer.set(delayMs, () => void this.#send());
    }
  }

  stop(): void {
    this.#stopped = true;
    this.#timer.clear();
    this.#earlyTimer.clear();
  }

  async #send(): Promise<void> {
    if (this.#unanswered === 0 && isHidden()) {
      // This spares the battery. The SDK still notices when the gateway's own pings stop.
      return;
    }
    this.#pinging = true;
    this.#pingedMs = performance.now();
    this.#longestPauseMs = 0;
    this.#awaitResponse();
    await this.ping();
    this.#pauseMs += (this.#longestPauseMs - this.#pauseMs) / 4;
    this.#pinging = false;
    this.silent = this.suspect = false;
    this.schedule();
  }

  #awaitResponse(): void {
    this.silent = this.suspect = false;
    this.#waitingSinceMs = performance.now();
    const patienceMs = this.timing.patienceMs();
    this.#timer.set(Math.max(patienceMs, 4 * this.#pauseMs), () => {
      this.silent = true;
      this.silentSinceMs = performance.now();
      this.#suspect();
    });
    this.#earlyTimer.set(Math.max(patienceMs / 2, 4 * this.#pauseMs), () => {
      if (this.#pinging && this.#unanswered > 0) {
        this.#suspect();
      }
    });
  }

  #suspect(): void {
    this.suspect = true;
    this.onSuspect();
  }
}
