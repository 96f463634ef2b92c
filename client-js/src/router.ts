import { UnauthorizedError } from 'centrifuge';
import { backoffMs, sleep, Timer } from './async.js';
import { Connection, type ConnectionListener, type Route } from './connection.js';
import { dial } from './dial.js';
import { check, ErrorCode, SkeinError, toError } from './errors.js';
import { type Identity, subjectOf } from './identity.js';
import { isHidden, type PageListener, watchPage } from './page.js';
import { Regions } from './regions.js';
import { Need, StreamLimit } from './stream-limit.js';
import { Survey } from './survey.js';
import { TokenSource } from './token.js';
import { type TransportOptions, Transports } from './transports.js';

const RECONNECT_MS_MAX = 10_000;
/** While a message waits. Not every return of the network has an `online` event. */
const URGENT_RECONNECT_MS_MAX = 1_000;
/** A connection that ends sooner counts as a failed attempt. */
const STABLE_MS = 5_000;
const PATIENCE_MS = 600;
const DOUBLINGS_MAX = 4;
const SLOW_LINK_MS = 30_000;
/** For how long a connection may be silent if its own node responds to another. */
const SAME_NODE_SILENCE_MS = 5_000;
const STANDBY_POLL_MS = 50;
/** An older attempt to connect may be waiting for a network that is gone. */
const STALE_ATTEMPT_MS = 1_000;
/** For how long a client leaves the browser's connections to other tabs. */
const PAUSE_MS = { hidden: 30_000, visible: 5_000, sending: 1_000 };

export interface RouterOptions extends TransportOptions {
  /** Base URLs, such as `https://eu.chat.example.com`. Give one for each region; the client learns the rest. */
  gateways: string | readonly string[];
  /** A token, or a function that fetches one whenever it expires. Throw `UnauthorizedError` to close the client. */
  token?: string | (() => Promise<string>);
  /** A region to use whenever it is healthy, in place of the nearest. */
  region?: string;
  /** Time between pings on an idle connection; 5,000. Lower notices a silent outage sooner, and costs battery. */
  heartbeatMs?: number;
}

export interface RouterListener {
  /** It is about to connect with a token of this subject. */
  dialing(subject: string | undefined): void;
  /** Asked before anything is sent on a new connection. An error refuses it for good. */
  admit(identity: Identity): SkeinError | undefined;
  hasUnsent(): boolean;
  /** The connection or its region has changed. */
  changed(error?: SkeinError): void;
  /** Connecting again would not help. */
  refused(error: SkeinError): void;
}

/** Keeps one connection to the nearest healthy region. It fails over, and returns when a nearer region is back. */
export class Router implements ConnectionListener, PageListener {
  connection?: Connection;
  region?: string;
  readonly #regions: Regions;
  readonly #transports: Transports;
  readonly #tokens?: TokenSource;
  readonly #closing = new AbortController();
  readonly #retry = new Timer();
  readonly #streams = new Map<Connection, StreamLimit>();
  readonly #heartbeatMs: number;
  readonly #unwatchPage: () => void;
  #survey?: Survey;
  /** When it closed its stream for other tabs, until it connects again. */
  #pausedMs?: number;
  /** The attempt to replace a lost or silent connection. */
  #attempt?: { aborter: AbortController; sinceMs: number };
  #failures = 0;
  /** A connection that was dialled before the last renewal has the old token, and is not used. */
  #renewals = 0;
  #connectedMs = 0;
  #onlineMs = 0;
  /** When the last silent connections were replaced. */
  #abandonedMs: number[] = [];

  constructor(
    private readonly options: RouterOptions,
    private readonly listener: RouterListener,
  ) {
    this.#transports = new Transports(options);
    this.#heartbeatMs = options.heartbeatMs ?? 5_000;
    check(this.#heartbeatMs >= 100 && this.#heartbeatMs <= 600_000, 'heartbeatMs', this.#heartbeatMs, '100 to 600000');
    this.#regions = new Regions([options.gateways].flat(), this.#transports.fetch, options.region);
    this.#tokens = typeof options.token === 'function' ? new TokenSource(options.token) : undefined;
    this.#unwatchPage = watchPage(this);
    this.#retry.set(0, () => void this.#reconnect());
  }

  /** The connection stays in use until it is silent and another one is open. */
  suspect(connection: Connection): void {
    this.#regions.failed(connection.route.url);
    this.#streams.get(connection)?.suspect();
    void this.#reconnect();
  }

  closed(connection: Connection, error: SkeinError): void {
    this.#streams.get(connection)?.stop();
    this.#streams.delete(connection);
    if (error.code === ErrorCode.tokenExpired && typeof this.options.token === 'string') {
      this.listener.refused(new SkeinError(error.code, 'token: expired (expected: a function that fetches one)'));
    } else if (error.code === ErrorCode.tokenExpired) {
      this.#tokens?.refused(true);
    } else if (connection === this.connection) {
      if (!connection.proven) {
        this.#transports.stalled(connection.route);
      }
      this.#release();
      this.#regions.failed(connection.route.url);
      this.#failures = Date.now() - this.#connectedMs > STABLE_MS ? 0 : this.#failures;
      this.#failed(error);
    }
  }

  online(): void {
    this.#onlineMs = Date.now();
    this.#transports.forget();
    this.shown();
    if (this.connection) {
      this.#move(this.connection, this.#transports.upgrade(this.connection.route)).catch(() => undefined);
    }
  }

  /** Checks the connection, or connects without further backoff. */
  shown(): void {
    this.connection?.heartbeat.schedule(0);
    this.#survey?.resume();
    if (this.#attempt && Date.now() - this.#attempt.sinceMs > STALE_ATTEMPT_MS) {
      this.#attempt.aborter.abort();
      this.#attempt = undefined;
    }
    this.#failures = 0;
    void this.#reconnect();
  }

  /** A new connection takes over, because it also subscribes again with the new token's rights. */
  renewToken(): void {
    if (this.#tokens && !this.#closing.signal.aborted) {
      this.#renewals++;
      this.#tokens.refused(true);
      this.#attempt?.aborter.abort();
      this.#attempt = undefined;
      this.shown();
      if (this.connection) {
        this.#move(this.connection, [this.connection.route]).catch(() => undefined);
      }
    }
  }

  /** The application needs a connection. */
  wake(): void {
    if (this.#pausedMs !== undefined) {
      this.#retry.set(this.#pausedMs + PAUSE_MS.sending - Date.now(), () => void this.#reconnect());
    }
  }

  close(): void {
    this.#closing.abort();
    this.#pausedMs = undefined;
    this.#attempt?.aborter.abort();
    this.#unwatchPage();
    this.#retry.clear();
    this.connection?.close();
  }

  #release(): void {
    this.connection = undefined;
    this.region = undefined;
    this.#survey?.stop();
  }

  #limitStream(connection: Connection): void {
    if (connection.route.transport !== 'websocket' && !connection.error) {
      const listener = { need: () => this.#need(connection), pause: () => this.#pause(connection) };
      this.#streams.set(connection, new StreamLimit(connection, listener));
    }
  }

  #need(connection: Connection): Need {
    const idle = isHidden() ? Need.hidden : Need.visible;
    const inUse = this.listener.hasUnsent() || connection.heartbeat.awaitsResponse ? Need.sending : idle;
    const need = connection.uploading ? Need.uploading : inUse;
    return connection === this.connection ? need : Need.standby;
  }

  #pause(connection: Connection): void {
    if (connection !== this.connection) {
      connection.close();
      return;
    }
    const text = `${connection.route.url}: paused, because another tab needs one of the browser's connections`;
    const error = new SkeinError(ErrorCode.connectionLost, text, { temporary: true });
    this.#release();
    this.#attempt?.aborter.abort();
    this.#attempt = undefined;
    connection.close(error);
    this.#pausedMs = Date.now();
    const idleMs = isHidden() ? PAUSE_MS.hidden : PAUSE_MS.visible;
    this.#retry.set(this.listener.hasUnsent() ? PAUSE_MS.sending : idleMs, () => void this.#reconnect());
    this.listener.changed(error);
  }

  /** If one connection after the other seems silent, the client's own link is slow. */
  #patienceMs(): number {
    return PATIENCE_MS * 2 ** this.#abandonedMs.filter((time) => Date.now() - time < SLOW_LINK_MS).length;
  }

  #isServed(): boolean {
    return this.connection !== undefined && !this.connection.heartbeat.suspect;
  }

  async #reconnect(): Promise<void> {
    if (this.#attempt || this.#isServed()) {
      return;
    }
    this.#pausedMs = undefined;
    const aborter = new AbortController();
    const { signal } = aborter;
    this.#attempt = { aborter, sinceMs: Date.now() };
    try {
      const routes = this.#transports.routes(this.#regions.candidates(), this.connection?.route.transport);
      await this.#connect(routes, signal, () => !this.#isServed());
    } catch (failure) {
      const unauthorized = failure instanceof UnauthorizedError;
      if (!signal.aborted) {
        this.#failed(unauthorized ? new SkeinError(ErrorCode.unauthorized, failure.message) : toError(failure));
      }
    } finally {
      this.#attempt = signal.aborted ? this.#attempt : undefined;
    }
  }

  #failed(error: SkeinError): void {
    if (this.#closing.signal.aborted) {
      return;
    }
    if (error.temporary || this.connection) {
      const hasToken = !this.#tokens || this.#tokens.token !== undefined;
      const isUrgent = hasToken && error.code === ErrorCode.connectionLost && this.listener.hasUnsent();
      const delayMs = backoffMs(this.#failures++, isUrgent ? URGENT_RECONNECT_MS_MAX : RECONNECT_MS_MAX);
      this.#retry.set(delayMs, () => void this.#reconnect());
      this.listener.changed(error);
    } else {
      this.listener.refused(error);
    }
  }

  /** Leaves a working connection for a better one, if that opens and responds. */
  async #move(from: Connection, routes: Route[]): Promise<void> {
    if (routes.length > 0) {
      await this.#connect(routes, this.#closing.signal, () => from === this.connection);
    }
  }

  async #connect(routes: Route[], signal: AbortSignal, isStillWanted: () => boolean): Promise<void> {
    const renewals = this.#renewals;
    const { next, subject } = await this.#open(routes, signal);
    this.#limitStream(next);
    if (this.#isServed() && next.route.transport !== this.connection?.route.transport) {
      await next.prove();
    }
    const isWanted = () => !signal.aborted && renewals === this.#renewals && isStillWanted();
    while (isWanted() && !next.error && this.#mayRecover(next)) {
      await sleep(STANDBY_POLL_MS);
    }
    if (next.error) {
      throw next.error;
    }
    const refusal = isWanted() ? this.listener.admit({ user: next.user, subject }) : undefined;
    if (refusal) {
      next.close();
      this.listener.refused(refusal);
    } else if (isWanted()) {
      this.#use(next);
    } else {
      next.close();
    }
  }

  async #open(routes: Route[], signal: AbortSignal): Promise<{ next: Connection; subject?: string }> {
    const tokens = this.#tokens;
    const kept = tokens?.token !== undefined;
    const given = typeof this.options.token === 'string' ? this.options.token : '';
    const token = tokens ? (tokens.token ?? (await tokens.fetch())) : given;
    const getToken = tokens && token !== '' ? () => tokens.fetch() : null;
    const timing = { idleMs: this.#heartbeatMs, patienceMs: () => this.#patienceMs() };
    const open = (route: Route) =>
      new Connection(route, { token, getToken, websocket: this.#transports.socketClass(route) }, timing, this);
    const subject = subjectOf(token);
    if (!signal.aborted) {
      this.listener.dialing(subject);
    }
    try {
      return { next: await dial(routes, open, signal), subject };
    } catch (failure) {
      const { code, message, temporary } = toError(failure);
      // Without a token, a connect hook decides, and may give any other code.
      const isAboutToken = !temporary && (token !== '' || code === ErrorCode.unauthorized);
      throw isAboutToken && tokens?.refused(kept) ? new SkeinError(code, message, { temporary: true }) : failure;
    }
  }

  /**
   * A standby at the same node proves that the link is at fault. It only looks faster because it has no backlog yet,
   * and all that is under way would be sent again. After a change of networks, the old connection is probably dead.
   */
  #mayRecover(standby: Connection): boolean {
    const { node, heartbeat } = this.connection ?? {};
    if (heartbeat?.suspect && !heartbeat.silent) {
      return true;
    }
    const isSameNode = node !== undefined && node === standby.node;
    const isSameNetwork = Date.now() - this.#onlineMs > SAME_NODE_SILENCE_MS;
    const silenceMs = heartbeat?.silent ? performance.now() - heartbeat.silentSinceMs : Infinity;
    return isSameNode && isSameNetwork && silenceMs < SAME_NODE_SILENCE_MS;
  }

  #use(next: Connection): void {
    const previous = this.connection;
    if (previous?.heartbeat.silent) {
      this.#abandonedMs = [Date.now(), ...this.#abandonedMs].slice(0, DOUBLINGS_MAX);
      if (!previous.proven || previous.route.url === next.route.url) {
        this.#transports.stalled(previous.route);
      }
    }
    this.connection = next;
    this.region = next.route.region ?? (next.route.url === previous?.route.url ? this.region : undefined);
    this.#connectedMs = Date.now();
    this.#regions.worked(next.route.url);
    this.#transports.worked(next.route);
    previous?.close();
    this.#survey?.stop();
    this.#survey = new Survey(next, this.#regions, {
      located: (region) => {
        if (region !== this.region) {
          this.region = region;
          this.listener.changed();
        }
      },
      // Unlike a region that is away, a blocked transport is no reason to look again soon.
      measured: (better) => (better
        ? this.#move(next, this.#transports.routes([better]))
        : this.#move(next, this.#transports.upgrade(next.route)).catch(() => undefined)),
    });
    this.#survey.resume();
    this.listener.changed();
  }
}
