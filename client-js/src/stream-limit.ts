import { randomId, Timer } from './async.js';
import type { Connection } from './connection.js';
import { openTabChannel } from './page.js';

/** A browser opens so many HTTP/1.1 connections to one host, for all of its tabs together. */
export const STREAMS_MAX = 6;
/** Below the heartbeat's patience, because a standby would only wait for a connection too. */
const BLOCKED_MS = 400;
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
 */
export class StreamLimit {
  readonly #id = randomId();
  readonly #sinceMs = Date.now();
  readonly #others: Holder[] = [];
  readonly #timer = new Timer();
  readonly #host: string;
  readonly #tabs?: BroadcastChannel;

  constructor(
    private readonly connection: Connection,
    private readonly listener: StreamLimitListener,
  ) {
    this.#host = connection.route.url.split('/')[2] ?? '';
    this.#tabs = openTabChannel(`skein-streams ${this.#host}`);
    this.#tabs?.addEventListener('message', ({ data }) => this.#received(data as TabMessage));
    this.#send({ kind: 'count', from: this.#id });
  }

  stop(): void {
    this.#timer.clear();
    this.#tabs?.close();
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
    this.#timer.clear();
    if (this.#others.push(holder) !== STREAMS_MAX - 1) {
      return;
    }
    if (Date.now() - (blockedMs.get(this.#host) ?? 0) < PROOF_MS) {
      this.#pauseOne();
    } else {
      const { sdk, route } = this.connection;
      this.#timer.set(BLOCKED_MS + (route.rttMs ?? 0), () => this.#blocked());
      void sdk.rpc('skein.ping', {}).catch(() => undefined).then(() => this.#timer.clear());
    }
  }

  #blocked(): void {
    blockedMs.set(this.#host, Date.now());
    this.#send({ kind: 'blocked' });
    this.#pauseOne();
  }

  /** Clients that count at the same time choose the same one. */
  #pauseOne(): void {
    const [least] = [this.#own(), ...this.#others].sort(byNeed);
    if (least && least.id !== this.#id) {
      this.#send({ kind: 'pause', to: least.id });
    } else {
      this.listener.pause();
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
