import { Centrifuge, type Options } from 'centrifuge';
import { Deferred, Semaphore } from './async.js';
import { ErrorCode, SkeinError, toError } from './errors.js';
import { Heartbeat, type HeartbeatTiming } from './heartbeat.js';
import type { Candidate } from './regions.js';
import { adapt, expireCalls } from './sdk.js';
import type { Transport } from './transports.js';

const TIMEOUT_MS = 10_000;
/** The gateway may fetch a page over a slow link of its own, where a second request would only add to the queue. */
const PAGE_TIMEOUT_MS = 30_000;
/** Below the gateway's limits for unanswered commands. */
const CALLS_MAX = 200;
const SUBSCRIBES_MAX = 256;
const SDK_UNAUTHORIZED = 1;

export interface Route extends Candidate {
  transport: Transport;
}

export interface ConnectionListener {
  suspect(connection: Connection): void;
  closed(connection: Connection, error: SkeinError): void;
}

/** One connection to one gateway. It never reconnects: the SDK would stay with the same address. */
export class Connection {
  readonly sdk: Centrifuge;
  readonly heartbeat: Heartbeat;
  readonly opened = new Deferred<undefined>();
  readonly subscribes = new Semaphore(SUBSCRIBES_MAX);
  /** Why it has closed. */
  error?: SkeinError;
  /** Who the gateway has admitted, if it tells. */
  user?: string;
  /** The gateway's node, if it tells. */
  node?: string;
  /** How long it took to open: a few round trips. */
  openingMs = 0;
  readonly #calls = new Semaphore(CALLS_MAX);
  #pages = 0;

  constructor(
    readonly route: Route,
    options: Partial<Options>,
    timing: HeartbeatTiming,
    private readonly listener: ConnectionListener,
  ) {
    this.sdk = new Centrifuge(`${route.url.replace(/^http/, 'ws')}/connection/websocket?skein_parts=1`, {
      ...options,
      name: 'skein-js',
      timeout: TIMEOUT_MS,
    });
    this.heartbeat = new Heartbeat(timing, () => this.#ping(), () => listener.suspect(this));
    adapt(this.sdk, {
      greeted: ({ node, skein }) => {
        this.node = node;
        this.user = skein && (skein.user ?? '');
      },
      received: () => this.heartbeat.received(),
    });
    this.sdk.on('error', ({ type, error }) => {
      if (type === 'connect' || type === 'transport') {
        this.close(this.#lost(error.message, error.code === ErrorCode.tokenExpired ? error.code : undefined));
      }
    });
    this.sdk.on('disconnected', ({ code, reason }) => {
      this.close(new SkeinError(code === SDK_UNAUTHORIZED ? ErrorCode.unauthorized : code, reason));
    });
    const beganMs = performance.now();
    this.sdk.once('connected', () => {
      this.openingMs = performance.now() - beganMs;
      this.sdk.on('connecting', ({ reason }) => this.close(this.#lost(reason)));
      this.heartbeat.schedule();
      this.opened.resolve(undefined);
    });
    this.sdk.connect();
  }

  async call<T>(method: string, data: unknown): Promise<T> {
    return (await this.request((sdk) => sdk.rpc(method, data))).data as T;
  }

  /** Calls a method whose response may be large. */
  async page<T>(method: string, data: unknown): Promise<T> {
    this.#pages++;
    try {
      return await this.call<T>(method, data);
    } finally {
      this.#pages--;
    }
  }

  /** Rejects only with a {@link SkeinError}. */
  request<T>(send: (sdk: Centrifuge) => Promise<T>): Promise<T> {
    return this.#calls.run(async () => {
      if (this.error) {
        throw this.#lost(this.error.message);
      }
      try {
        return await this.heartbeat.watch(send(this.sdk));
      } catch (failure) {
        throw toError(failure);
      }
    });
  }

  close(error = this.#lost('closed')): void {
    if (!this.error) {
      this.error = error;
      this.heartbeat.stop();
      this.opened.reject(error);
      // The SDK sends a request some microtasks after its call, and would keep it after a disconnect.
      setTimeout(() => {
        this.sdk.disconnect();
        expireCalls(this.sdk, Infinity);
      });
      this.listener.closed(this, error);
    }
  }

  /** Its response proves that the link holds no earlier one, so a command that is still unanswered can time out. */
  async #ping(): Promise<void> {
    const sentMs = performance.now();
    // A gateway of an earlier release refuses the method, which is a response too.
    await this.sdk.rpc('skein.ping', {}).catch(() => undefined);
    expireCalls(this.sdk, sentMs - (this.#pages > 0 ? PAGE_TIMEOUT_MS : TIMEOUT_MS));
  }

  #lost(reason: string, code: number = ErrorCode.connectionLost): SkeinError {
    return new SkeinError(code, `${this.route.url}: ${reason}`, { temporary: true });
  }
}
