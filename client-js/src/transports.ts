import type { Route } from './connection.js';
import { check } from './errors.js';
import { type Fetch, HttpSocket } from './http-socket.js';
import type { Candidate, Probe } from './regions.js';

export type Transport = 'websocket' | 'http_stream';

export interface TransportOptions {
  /** Uses only this transport. By default, a WebSocket, and HTTP streaming where that is blocked. */
  transport?: Transport;
  /** A WebSocket class, for Node.js before version 22. */
  websocket?: unknown;
  /** Replaces the global `fetch` for measuring regions. HTTP streaming uses it too, and needs a whole `Response`. */
  fetch?: Probe;
}

/** The transports that a client can use, and which one the present network permits. */
export class Transports {
  readonly fetch: Probe & Fetch;
  /** The best first. */
  readonly #usable: Transport[];
  #working?: Transport;

  constructor(private readonly options: TransportOptions) {
    const { transport, websocket } = options;
    const present = {
      websocket: websocket !== undefined || typeof WebSocket !== 'undefined',
      http_stream: typeof ReadableStream !== 'undefined',
    };
    check(transport === undefined || transport in present, 'transport', transport, 'websocket or http_stream');
    this.#usable = (['websocket', 'http_stream'] as const)
      .filter((each) => present[each] && (transport ?? each) === each);
    check(this.#usable.length > 0 || transport !== 'http_stream', 'ReadableStream', 'missing', 'a runtime that has it');
    check(this.#usable.length > 0, 'websocket', 'missing', 'a WebSocket class, in the runtime or in this option');
    this.fetch = (url: string, init: RequestInit) => (options.fetch ?? fetch)(url, init);
  }

  /** Every gateway by the transport that worked last, and then by the other. */
  routes(candidates: readonly Candidate[]): Route[] {
    return [...this.#usable]
      .sort((one, other) => Number(other === this.#working) - Number(one === this.#working))
      .flatMap((transport) => candidates.map((candidate) => ({ ...candidate, transport })));
  }

  worked({ transport }: Route): void {
    this.#working = transport;
  }

  /** The device has changed networks, and the new one may permit the best transport. */
  forget(): void {
    this.#working = undefined;
  }

  /** The same gateway by a better transport, if there is one. */
  upgrade(route: Route): Route[] {
    return this.#usable.slice(0, this.#usable.indexOf(route.transport)).map((transport) => ({ ...route, transport }));
  }

  /** The class that the SDK creates as its WebSocket; null for the runtime's own. */
  socketClass({ url, transport }: Route): unknown {
    const { fetch, options } = this;
    return transport === 'websocket' ? (options.websocket ?? null) : class extends HttpSocket {
      constructor() {
        super(url, fetch);
      }
    };
  }
}
