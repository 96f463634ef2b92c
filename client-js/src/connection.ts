import type { Centrifuge, Options } from 'centrifuge';
import { Deferred, Semaphore, sleep } from './async.js';
import { ErrorCode, SkeinError, toError } from './errors.js';
import { Heartbeat, type HeartbeatTiming } from './heartbeat.js';
import { UPLOAD_MS_PER_BYTE_MAX } from './http-socket.js';
import { DATA_BYTES_MAX, sizeOf } from './messages.js';
import type { Candidate } from './regions.js';
import { adapt, createSdk, expireCalls } from './sdk.js';
import type { Transport } from './transports.js';

const TIMEOUT_MS = 10_000;
/** The gateway may fetch a page over a slow link of its own, and reports it when that stalls. */
const READ_TIMEOUT_MS = 300_000;
/** Sending a smaller request again costs little. */
const UPLOAD_BYTES_MIN = 6_000;
/** During an upload over HTTP, pings are a request and a pause apart. */
const UPLOAD_PATIENCE_FACTOR = 4;
/** Below the gateway's limits for unanswered commands. */
const CALLS_MAX = 200;
const SUBSCRIBES_MAX = 256;
const PUBLISH_BYTES_MAX = 224 * 1024;
/** Read markers of many rooms must leave the other calls free for messages. */
const MARKERS_MAX = 16;
const SDK_UNAUTHORIZED = 1;
/** The SDK's "bad protocol" and the gateway's "stale": a proxy has garbled a frame, or held the first one back. */
const LINK_FAULTS = [2, 3502];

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
  /** Whether anything has arrived after the greeting. Some proxies pass nothing more. */
  proven = false;
  readonly #calls = new Semaphore(CALLS_MAX);
  readonly #publishBytes = new Semaphore(PUBLISH_BYTES_MAX);
  readonly #markers = new Semaphore(MARKERS_MAX);
  #greeted = false;
  #reads = 0;
  #unansweredBytes = 0;
  #progressMs = 0;

  constructor(
    readonly route: Route,
    options: Partial<Options>,
    timing: HeartbeatTiming,
    private readonly listener: ConnectionListener,
  ) {
    this.sdk = createSdk(`${route.url.replace(/^http/, 'ws')}/connection/websocket?skein_parts=1`, {
      ...options,
      name: 'skein-js',
      timeout: TIMEOUT_MS,
    });
    const patienceMs = () => timing.patienceMs() * (this.uploading ? UPLOAD_PATIENCE_FACTOR : 1);
    this.heartbeat = new Heartbeat({ ...timing, patienceMs }, () => this.#ping(), () => listener.suspect(this));
    adapt(this.sdk, {
      greeted: ({ node, skein }) => {
        this.#greeted = true;
        this.node = node;
        this.user = skein && (skein.user ?? '');
      },
      received: () => {
        this.proven = this.#greeted;
        this.heartbeat.received();
      },
    });
    this.sdk.on('error', ({ type, error }) => {
      if (type === 'connect' || type === 'transport') {
        this.close(this.#lost(error.message, error.code === ErrorCode.tokenExpired ? error.code : undefined));
      }
    });
    this.sdk.on('disconnected', ({ code, reason }) => {
      const known = code === SDK_UNAUTHORIZED ? ErrorCode.unauthorized : code;
      this.close(LINK_FAULTS.includes(code) ? this.#lost(reason) : new SkeinError(known, reason));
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

  /** Whether large requests may still be on their way over HTTP. The browser does not report their progress. */
  get uploading(): boolean {
    const bytes = Math.min(this.#unansweredBytes, DATA_BYTES_MAX);
    return bytes >= UPLOAD_BYTES_MIN && performance.now() - this.#progressMs < bytes * UPLOAD_MS_PER_BYTE_MAX;
  }

  async call<T>(method: string, data: unknown): Promise<T> {
    const bytes = this.route.transport === 'websocket' ? 0 : sizeOf(data);
    this.#progressMs = this.#unansweredBytes < UPLOAD_BYTES_MIN ? performance.now() : this.#progressMs;
    this.#unansweredBytes += bytes;
    try {
      return (await this.request((sdk) => sdk.rpc(method, data))).data as T;
    } finally {
      this.#unansweredBytes -= bytes;
      this.#progressMs = performance.now();
    }
  }

  publish<T>(request: object): Promise<T> {
    const bytes = Math.min(sizeOf(request), PUBLISH_BYTES_MAX);
    return this.#publishBytes.run(() => this.call<T>('skein.publish', request), bytes);
  }

  /** A marker that meets a rate limit keeps its turn during the wait, so that the others do not meet it too. */
  publishMarker<T>(request: object): Promise<T> {
    return this.#markers.run(() => this.publish<T>(request).catch(async (failure: unknown) => {
      const { code, retryAfterMs = 0 } = toError(failure);
      if (code === ErrorCode.tooManyRequests) {
        await sleep(Math.min(retryAfterMs, TIMEOUT_MS));
      }
      throw failure;
    }));
  }

  /** Closes the connection unless it answers a ping. */
  async prove(): Promise<void> {
    const timeout = setTimeout(() => this.close(this.#lost('no response after the greeting')), TIMEOUT_MS);
    await this.#ping();
    clearTimeout(timeout);
  }

  /** Runs a request whose response may be large, or may wait behind one that is. */
  async read<T>(request: (connection: Connection) => Promise<T>): Promise<T> {
    this.#reads++;
    try {
      return await request(this);
    } finally {
      this.#reads--;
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
    expireCalls(this.sdk, sentMs - (this.#reads > 0 ? READ_TIMEOUT_MS : TIMEOUT_MS));
  }

  #lost(reason: string, code: number = ErrorCode.connectionLost): SkeinError {
    return new SkeinError(code, `${this.route.url}: ${reason}`, { temporary: true });
  }
}
