import type { Route } from './connection.js';
import { check } from './errors.js';
import { type Fetch, HttpSocket } from './http-socket.js';
import type { Candidate, Probe } from './regions.js';

/** The best first. */
const TRANSPORTS = ['websocket', 'http_stream', 'http_poll'] as const;
/** One stall may be a node's failure, or a moment without a network. */
const STALLS_MAX = 2;
const STALL_MEMORY_MS = 600_000;

export type Transport = (typeof TRANSPORTS)[number];

export interface TransportOptions {
  /** Uses only this transport. By default, the first that works of a WebSocket, HTTP streaming and long polling. */
  transport?: Transport;
  /** A WebSocket class, for Node.js before version 22. */
  websocket?: unknown;
  /** Replaces the global `fetch` for measuring regions. The HTTP transports use it too, and need a whole `Response`. */
  fetch?: Probe;
}

/** The transports that a client can use, and which one the present network permits. */
export class Transports {
  readonly fetch: Probe & Fetch;
  readonly #usable: Transport[];
  #working?: Transport;
  #stalls: { transport: Transport; atMs: number }[] = [];

  constructor(private readonly options: TransportOptions) {
    const { transport, websocket } = options;
    const hasWebSocket = websocket !== undefined || typeof WebSocket !== 'undefined';
    const hasStreams = typeof ReadableStream !== 'undefined';
    const isPresent = (each: Transport) => (each === 'websocket' ? hasWebSocket : hasStreams);
    const isKnown = transport === undefined || TRANSPORTS.includes(transport);
    check(isKnown, 'transport', transport, 'websocket, http_stream or http_poll');
    this.#usable = TRANSPORTS.filter((each) => isPresent(each) && (transport ?? each) === each);
    const needsStreams = transport !== undefined && transport !== 'websocket';
    check(this.#usable.length > 0 || !needsStreams, 'ReadableStream', 'missing', 'a runtime that has it');
    check(this.#usable.length > 0, 'websocket', 'missing', 'a WebSocket class, in the runtime or in this option');
    // A browser sends cookies with every WebSocket, but with a request to another origin only if it is asked to.
    this.fetch = (url: string, init: RequestInit) => (options.fetch ?? fetch)(url, { ...init, credentials: 'include' });
  }

  /**
   * Every gateway by the transport that worked last, and then by the others. One that keeps stalling comes last.
   *
   * @param stalling the transport of a connection that is not responding now
   */
  routes(candidates: readonly Candidate[], stalling?: Transport): Route[] {
    const rank = (each: Transport) =>
      (this.#stallsOf(each) + Number(each === stalling) >= STALLS_MAX ? 2 : Number(each !== this.#working));
    return [...this.#usable]
      .sort((one, other) => rank(one) - rank(other))
      .flatMap((transport) => candidates.map((candidate) => ({ ...candidate, transport })));
  }

  worked({ transport }: Route): void {
    this.#working = transport;
  }

  /** A connection has opened and then stopped working, and the network is the likely cause. */
  stalled({ transport }: Route): void {
    const recent = this.#stalls.filter(({ atMs }) => Date.now() - atMs < STALL_MEMORY_MS);
    this.#stalls = [...recent, { transport, atMs: Date.now() }];
  }

  /** The device has changed networks, and the new one may permit the best transport. */
  forget(): void {
    this.#working = undefined;
    this.#stalls = [];
  }

  /** The same gateway by a better transport, if there is one. */
  upgrade(route: Route): Route[] {
    return this.#usable
      .slice(0, this.#usable.indexOf(route.transport))
      .filter((transport) => this.#stallsOf(transport) < STALLS_MAX)
      .map((transport) => ({ ...route, transport }));
  }

  /** The class that the SDK creates as its WebSocket; null for the runtime's own. */
  socketClass({ url, transport }: Route): unknown {
    const { fetch, options } = this;
    return transport === 'websocket' ? (options.websocket ?? null) : class extends HttpSocket {
      constructor() {
        super(url, fetch, transport === 'http_poll');
      }
    };
  }

  #stallsOf(wanted: Transport): number {
    return this.#stalls.filter(({ transport, atMs }) => transport === wanted && Date.now() - atMs < STALL_MEMORY_MS)
      .length;
  }
}
