import { randomId, Timer } from './async.js';
import type { Connection } from './connection.js';
import { openTabChannel, watchProtocol } from './page.js';

/** A browser opens so many HTTP/1.1 connections to one host, for all of its tabs together. */
const STREAMS_MAX = 6;
/** A ping is blocked if it takes this much longer than opening the stream did. */
const BLOCKED_MS = 400;
/** A stream that took longer to open has probably waited for a connection. */
const OPENING_MS_MAX = 1_500;
/** While a stream is silent, another one pauses at this interval. It outlasts a delay spike or a failover. */
const SILENCE_MS = 3_000;
/** For so long after a blocked ping, a sixth stream needs no new proof. */
const PROOF_MS = 60_000;

/** When a ping to each gateway's host was last blocked, in any tab. */
const blockedMs = new Map<string, number>();

/** How much a client would miss its stream. */
export enum Need {
  standby,
  hidden,
  visible,
  sending,
  /** It would have to send much again, and frees a connection by itself. */
  uploading,
}

interface Holder {
  id: string;
  need: Need;
  sinceMs: number;
}

type TabMessage =
  | { kind: 'count'; from: string }
  | { kind: 'holder'; to: string; holder: Holder }
  | { kind: 'pause'; to: string }
  | { kind: 'blocked' };

export interface StreamLimitListener {
  need(): Need;
  /** The stream must close, so that the other clients can send. */
  pause(): void;
}

/**
 * Keeps one of the browser's connections free for requests, for as long as one HTTP stream is open. A new stream
 * counts those of the other tabs. If it is the sixth and a ping is blocked, as it would not be over HTTP/2, the client
 * that needs its stream least is told to pause.
 *
 * Fewer streams can block the browser too: frozen pages and other origins are not counted, and a request on a dead
 * connection keeps it. So a stream that stays silent also makes the others pause, one after the other.
 */
export class StreamLimit {
  readonly #id = randomId();
  readonly #sinceMs = Date.now();
  readonly #timer = new Timer();
  readonly #silence = new Timer();
  readonly #host: string;
  readonly #tabs?: BroadcastChannel;
  readonly #unwatch?: () => void;
  #others: Holder[] = [];
  #multiplexed = false;
  #watchesSilence = false;

  constructor(
    private readonly connection: Connection,
    private readonly listener: StreamLimitListener,
  ) {
    this.#host = connection.route.url.split('/')[2] ?? '';
    this.#tabs = openTabChannel(`skein-streams ${this.#host}`);
    this.#unwatch = this.#tabs && watchProtocol(`${connection.route.url}/emulation`, (multiplexed) => {
      this.#multiplexed = multiplexed;
    });
    this.#tabs?.addEventListener('message', ({ data }) => this.#received(data as TabMessage));
    this.#send({ kind: 'count', from: this.#id });
  }

  /** The connection's heartbeat is overdue. */
  suspect(): void {
    if (this.#tabs && !this.#watchesSilence && !this.#multiplexed) {
      this.#watchSilence();
    }
  }

  stop(): void {
    this.#timer.clear();
    this.#silence.clear();
    this.#tabs?.close();
    this.#unwatch?.();
  }

  #watchSilence(): void {
    this.#watchesSilence = true;
    this.#others = [];
    this.#send({ kind: 'count', from: this.#id });
    this.#silence.set(SILENCE_MS, () => {
      const { silent, suspect } = this.connection.heartbeat;
      this.#watchesSilence = false;
      if (silent) {
        this.#pauseOne(this.#others.filter(({ need }) => need !== Need.standby && need !== Need.uploading));
      }
      if (suspect) {
        this.#watchSilence();
      }
    });
  }

  #received(message: TabMessage): void {
    if (message.kind === 'count') {
      this.#send({ kind: 'holder', to: message.from, holder: this.#own() });
    } else if (message.kind === 'blocked') {
      blockedMs.set(this.#host, Date.now());
    } else if (message.to === this.#id && message.kind === 'holder') {
      this.#counted(message.holder);
    } else if (message.to === this.#id) {
      this.listener.pause();
    }
  }

  #counted(holder: Holder): void {
    const streams = this.#others.push(holder) + 1;
    if (this.#watchesSilence || streams < STREAMS_MAX) {
      return;
    }
    if (streams > STREAMS_MAX) {
      // So many are possible only over HTTP/2.
      this.#timer.clear();
    } else if (Date.now() - (blockedMs.get(this.#host) ?? 0) < PROOF_MS) {
      this.#pauseOne([this.#own(), ...this.#others]);
    } else {
      const { sdk, openingMs } = this.connection;
      this.#timer.set(BLOCKED_MS + Math.min(openingMs, OPENING_MS_MAX), () => this.#blocked());
      void sdk.rpc('skein.ping', {}).catch(() => undefined).then(() => this.#timer.clear());
    }
  }

  #blocked(): void {
    blockedMs.set(this.#host, Date.now());
    this.#send({ kind: 'blocked' });
    this.#pauseOne([this.#own(), ...this.#others]);
  }

  /** Clients that count at the same time choose the same one. */
  #pauseOne(candidates: Holder[]): void {
    const [least] = candidates.sort(byNeed);
    if (least?.id === this.#id) {
      this.listener.pause();
    } else if (least) {
      this.#send({ kind: 'pause', to: least.id });
    }
  }

  #own(): Holder {
    return { id: this.#id, need: this.listener.need(), sinceMs: this.#sinceMs };
  }

  #send(message: TabMessage): void {
    this.#tabs?.postMessage(message);
  }
}

function byNeed(one: Holder, other: Holder): number {
  return one.need - other.need || one.sinceMs - other.sinceMs || one.id.localeCompare(other.id);
}
