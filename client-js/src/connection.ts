import { Centrifuge, type Options } from 'centrifuge';
import { Deferred, Semaphore } from './async.js';
import { ErrorCode, SkeinError, toError } from './errors.js';
import { Heartbeat, type HeartbeatTiming } from './heartbeat.js';

const TIMEOUT_MS = 10_000;
/** Below the gateway's limits for unanswered commands. */
const CALLS_MAX = 200;
const SUBSCRIBES_MAX = 256;
const SDK_UNAUTHORIZED = 1;

export interface ConnectionListener {
  silent(connection: Connection): void;
  closed(connection: Connection, error: SkeinError): void;
}

/** One WebSocket to one gateway. It never reconnects: the SDK would stay with the same address. */
export class Connection {
  readonly sdk: Centrifuge;
  readonly heartbeat: Heartbeat;
  readonly opened = new Deferred<undefined>();
  readonly subscribes = new Semaphore(SUBSCRIBES_MAX);
  /** Why it has closed. */
  error?: SkeinError;
  /** Who the gateway has admitted, if it tells. */
  user?: string;
  readonly #calls = new Semaphore(CALLS_MAX);

  constructor(
    readonly url: string,
    options: Partial<Options>,
    timing: HeartbeatTiming,
    private readonly listener: ConnectionListener,
  ) {
    this.sdk = new Centrifuge(`${url.replace(/^http/, 'ws')}/connection/websocket`, {
      ...options,
      name: 'skein-js',
      timeout: TIMEOUT_MS,
    });
    // The SDK drops a publication's time and key. This replaces a private method, so its version is pinned.
    Object.assign(this.sdk, { _getPublicationContext: (_channel: string, publication: unknown) => publication });
    this.#readUser();
    this.heartbeat = new Heartbeat(timing, () => this.#ping(), () => listener.silent(this));
    this.sdk.on('error', ({ type, error }) => {
      if (type === 'connect' || type === 'transport') {
        this.close(this.#lost(error.message, error.code === ErrorCode.tokenExpired ? error.code : undefined));
      }
    });
    this.sdk.on('disconnected', ({ code, reason }) => {
      this.close(new SkeinError(code === SDK_UNAUTHORIZED ? ErrorCode.unauthorized : code, reason));
    });
    this.sdk.once('connected', () => {
      this.sdk.on('connecting', ({ reason }) => this.close(this.#lost(reason)));
      this.heartbeat.schedule();
      this.opened.resolve(undefined);
    });
    this.sdk.connect();
  }

  async call<T>(method: string, data: unknown): Promise<T> {
    return (await this.request((sdk) => sdk.rpc(method, data))).data as T;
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
      // The SDK sends a request some microtasks after its call, and would keep a timer for it after a disconnect.
      setTimeout(() => this.sdk.disconnect());
      this.listener.closed(this, error);
    }
  }

  /** The SDK drops this field of the connect result, and a request for it would delay each failover. */
  #readUser(): void {
    const sdk = this.sdk as unknown as { _connectResponse(result: { skein?: { user?: string } }): void };
    const proceed = sdk._connectResponse.bind(sdk);
    sdk._connectResponse = (result) => {
      this.user = result.skein && (result.skein.user ?? '');
      proceed(result);
    };
  }

  /** A gateway of an earlier release refuses the method, which is a response too. */
  async #ping(): Promise<void> {
    try {
      await this.sdk.rpc('skein.ping', {});
    } catch (failure) {
      if (toError(failure).code < ErrorCode.internal) {
        this.close(this.#lost('no response'));
      }
    }
  }

  #lost(reason: string, code: number = ErrorCode.connectionLost): SkeinError {
    return new SkeinError(code, `${this.url}: ${reason}`, { temporary: true });
  }
}
