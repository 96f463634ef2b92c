import { UnauthorizedError } from 'centrifuge';
import { backoffMs, fetchToken, Timer } from './async.js';
import { Connection, type ConnectionListener } from './connection.js';
import { dial } from './dial.js';
import { check, ErrorCode, SkeinError, toError } from './errors.js';
import { type Identity, subjectOf } from './identity.js';
import { type Candidate, type GatewayList, type Probe, Regions } from './regions.js';

const RECONNECT_MS_MAX = 10_000;
/** A connection that ends sooner counts as a failed attempt. */
const STABLE_MS = 5_000;
const PATIENCE_MS = 600;
const DOUBLINGS_MAX = 4;
const SLOW_LINK_MS = 30_000;
const SURVEY_AWAY_MS = 15_000;
const SURVEY_HOME_MS = 300_000;

export interface RouterOptions {
  /** Base URLs, such as `https://eu.chat.example.com`. Give one for each region; the client learns the rest. */
  gateways: string | readonly string[];
  /** A token, or a function that fetches one whenever it expires. Throw `UnauthorizedError` to close the client. */
  token?: string | (() => Promise<string>);
  /** A region to use whenever it is healthy, in place of the nearest. */
  region?: string;
  /** Time between pings on an idle connection; 5,000. Lower notices a silent outage sooner, and costs battery. */
  heartbeatMs?: number;
  /** A WebSocket class, for Node.js before version 22. */
  websocket?: unknown;
  /** Replaces the global `fetch` for measuring regions. */
  fetch?: Probe;
}

export interface RouterListener {
  /** It is about to connect with a token of this subject. */
  dialing(subject: string | undefined): void;
  /** Asked before anything is sent on a new connection. An error refuses it for good. */
  admit(identity: Identity): SkeinError | undefined;
  /** The connection or its region has changed. */
  changed(error?: SkeinError): void;
  /** Connecting again would not help. */
  refused(error: SkeinError): void;
}

/** Keeps one connection to the nearest healthy region. It fails over, and returns when a nearer region is back. */
export class Router implements ConnectionListener {
  connection?: Connection;
  region?: string;
  readonly #regions: Regions;
  readonly #closing = new AbortController();
  readonly #retry = new Timer();
  readonly #nextSurvey = new Timer();
  readonly #heartbeatMs: number;
  /** Kept across connections, because the backend that issues tokens may be in the lost region. */
  #token?: string;
  #dialing = false;
  #failures = 0;
  #connectedMs = 0;
  /** When the last silent connections were replaced. */
  #abandonedMs: number[] = [];

  constructor(
    private readonly options: RouterOptions,
    private readonly listener: RouterListener,
  ) {
    const hasSockets = options.websocket !== undefined || typeof WebSocket !== 'undefined';
    check(hasSockets, 'websocket', 'missing', 'the class from the package ws, or Node.js 22');
    this.#heartbeatMs = options.heartbeatMs ?? 5_000;
    check(this.#heartbeatMs >= 100 && this.#heartbeatMs <= 600_000, 'heartbeatMs', this.#heartbeatMs, '100 to 600000');
    const probe: Probe = (url, init) => (options.fetch ?? fetch)(url, init);
    this.#regions = new Regions([options.gateways].flat(), probe, options.region);
    this.#retry.set(0, () => void this.#reconnect());
  }

  /** The connection stays in use unless another one opens first. */
  silent(connection: Connection): void {
    this.#regions.failed(connection.url);
    void this.#reconnect();
  }

  closed(connection: Connection, error: SkeinError): void {
    if (error.code === ErrorCode.tokenExpired && typeof this.options.token === 'string') {
      this.listener.refused(new SkeinError(error.code, 'token: expired (expected: a function that fetches one)'));
    } else if (error.code === ErrorCode.tokenExpired) {
      this.#token = undefined;
    } else if (connection === this.connection) {
      this.connection = undefined;
      this.region = undefined;
      this.#regions.failed(connection.url);
      this.#failures = Date.now() - this.#connectedMs > STABLE_MS ? 0 : this.#failures;
      this.#failed(error);
    }
  }

  close(): void {
    this.#closing.abort();
    this.#retry.clear();
    this.#nextSurvey.clear();
    this.connection?.close();
  }

  /** If one connection after the other seems silent, the client's own link is slow. */
  #patienceMs(): number {
    return PATIENCE_MS * 2 ** this.#abandonedMs.filter((time) => Date.now() - time < SLOW_LINK_MS).length;
  }

  #isClosed(): boolean {
    return this.#closing.signal.aborted;
  }

  #isServed(): boolean {
    return this.connection !== undefined && !this.connection.heartbeat.silent;
  }

  async #reconnect(): Promise<void> {
    if (this.#dialing || this.#isServed()) {
      return;
    }
    this.#dialing = true;
    try {
      await this.#connect(this.#regions.candidates(), () => !this.#isServed());
    } catch (failure) {
      const unauthorized = failure instanceof UnauthorizedError;
      this.#failed(unauthorized ? new SkeinError(ErrorCode.unauthorized, failure.message) : toError(failure));
    } finally {
      this.#dialing = false;
    }
  }

  #failed(error: SkeinError): void {
    if (this.#closing.signal.aborted) {
      return;
    }
    if (error.temporary || this.connection) {
      this.#retry.set(backoffMs(this.#failures++, RECONNECT_MS_MAX), () => void this.#reconnect());
      this.listener.changed(error);
    } else {
      this.listener.refused(error);
    }
  }

  async #connect(candidates: Candidate[], isStillWanted: () => boolean): Promise<void> {
    const { token, websocket = null } = this.options;
    const getToken = typeof token === 'function' ? async () => (this.#token = await fetchToken(token)) : null;
    const present = typeof token === 'string' ? token : (this.#token ?? (await getToken?.()) ?? '');
    const sdk = { token: present, getToken: present === '' ? null : getToken, websocket };
    const timing = { idleMs: this.#heartbeatMs, patienceMs: () => this.#patienceMs() };
    const open = (url: string) => new Connection(url, sdk, timing, this);
    const subject = subjectOf(present);
    if (this.#isClosed()) {
      return;
    }
    this.listener.dialing(subject);
    const next = await dial(candidates, open, this.#closing.signal);
    if (next.error) {
      throw next.error;
    }
    if (this.#closing.signal.aborted || !isStillWanted()) {
      next.close();
      return;
    }
    const refusal = this.listener.admit({ user: next.user, subject });
    if (refusal) {
      next.close();
      this.listener.refused(refusal);
      return;
    }
    const previous = this.connection;
    if (previous?.heartbeat.silent) {
      this.#abandonedMs = [Date.now(), ...this.#abandonedMs].slice(0, DOUBLINGS_MAX);
    }
    this.connection = next;
    this.#regions.worked(next.url);
    this.region = candidates.find(({ url }) => url === next.url)?.region;
    this.#connectedMs = Date.now();
    previous?.close();
    void this.#survey(next);
    this.listener.changed();
  }

  /** Surveys become rarer only gradually, because a busy moment can make a near region look far. */
  async #survey(connection: Connection, pausedMs = SURVEY_AWAY_MS / 2): Promise<void> {
    const isCurrent = () => connection === this.connection;
    let delayMs = SURVEY_AWAY_MS;
    this.#nextSurvey.clear();
    try {
      // It must not wait behind a backlog of publishes.
      const list = (await connection.sdk.rpc('skein.gateways', {})).data as GatewayList;
      this.#regions.update(list);
      if (isCurrent() && this.region !== list.region) {
        this.region = list.region;
        this.listener.changed();
      }
      await this.#regions.measure(this.#closing.signal);
      if (isCurrent()) {
        // A proxy may pass WebSockets and refuse the probe.
        this.#regions.worked(connection.url);
      }
      const better = this.#regions.betterThan(list.region);
      if (better && better.url !== connection.url && isCurrent()) {
        await this.#connect([better], isCurrent);
      }
      delayMs = this.#regions.isAway(list.region) ? SURVEY_AWAY_MS : Math.min(SURVEY_HOME_MS, 2 * pausedMs);
    } catch {
      // The client stays where it is until the next survey.
    }
    if (isCurrent()) {
      this.#nextSurvey.set(delayMs * (0.5 + Math.random()), () => void this.#survey(connection, delayMs));
    }
  }
}
