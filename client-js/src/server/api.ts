import { backoffMs, randomId, sleep } from '../async.js';
import {
  type Change, copyChange, type FoldedPage, type FoldedQuery, toFoldedPage, toUnread, toWireChange, toWireQuery,
  type Unread, type WireFoldedPage, type WireUnread,
} from '../changes.js';
import { check, ErrorCode, SkeinError, toError } from '../errors.js';
import {
  type MessageOptions, type Page, type Position, toPage, toPosition, toWireOptions, type WirePage, type WirePosition,
} from '../messages.js';
import { ApiRooms } from './rooms.js';

/** A gateway gives up on a publish after 4.5 s. */
const ATTEMPT_TIMEOUT_MS = 6_000;
/** Node.js fires a longer timer at once. */
const TIMER_MS_MAX = 2 ** 31 - 1;

export interface ApiOptions {
  /** Base URLs, nearest first. The next one is tried when one fails. */
  gateways: string | readonly string[];
  apiKey: string;
  /** For how long a call is retried or awaited; 20,000. Keep it well below the namespaces' deduplication window. */
  timeoutMs?: number;
}

export interface PublishOptions extends MessageOptions {
  /** Deduplicates calls; random by default, which covers this call's own retries. */
  id?: string;
  key?: string;
  tags?: Record<string, string>;
  ttlMs?: number;
  /** The author, in a namespace with changes. */
  user?: string;
  /** Imports it with this time, which must not precede the channel's newest message. Needs the permission `import`. */
  time?: Date;
}

export type ChangeOptions = { data?: unknown } & Omit<PublishOptions, 'key' | 'ttlMs' | 'thread'>;

/** How far the erasure of a user is. */
export interface UserErasure {
  /** Resumes it from here; absent when it is complete. */
  cursor?: string;
  deleted: number;
  shardsDone: number;
  shards: number;
  /** After the search: the nodes that may still have the bytes. */
  pending: { node: string; shard?: string; reason: string }[];
  /** When it is complete: where the user's data may remain. */
  notReached: string[];
}

type WireErasure = Partial<UserErasure & { wait_ms: number; shards_done: number; not_reached: string[] }>;

/** The gateway's HTTP API, for backends. */
export class SkeinApi {
  readonly rooms: ApiRooms = new ApiRooms(this, (method, request) => this.#retried(method, request));
  readonly #urls: string[];
  readonly #headers: Record<string, string>;
  readonly #timeoutMs: number;
  readonly #callTimeoutMs: number;

  constructor({ gateways, apiKey, timeoutMs = 20_000 }: ApiOptions) {
    this.#urls = [gateways].flat().map((url) => {
      check(/^https?:\/\/\S+$/.test(url), 'gateways', url, 'base URLs such as https://eu.chat.example.com');
      return url.replace(/\/+$/, '');
    });
    check(this.#urls.length > 0, 'gateways', 'none', 'at least one');
    check(typeof apiKey === 'string' && /^[ -~]+$/.test(apiKey.trim()), 'apiKey', 'invalid', 'a key in ASCII');
    this.#headers = { 'content-type': 'application/json', 'x-api-key': apiKey.trim() };
    this.#timeoutMs = timeoutMs;
    this.#callTimeoutMs = Math.min(Math.max(Math.ceil(timeoutMs) || 0, ATTEMPT_TIMEOUT_MS), TIMER_MS_MAX);
  }

  async publish(channel: string, data: unknown, options: PublishOptions = {}): Promise<Position> {
    const { key, ttlMs } = options;
    return this.#publish({ channel, data, key, ttl_ms: ttlMs }, options);
  }

  /** Changes an earlier message, in a user's name or the service's own. Await each append before the next. */
  async change(channel: string, change: Change, options: ChangeOptions = {}): Promise<Position> {
    return this.#publish({ channel, change: toWireChange(copyChange(change)), data: options.data }, options);
  }

  /** Messages with their changes applied, and a user's own reactions and read marker. */
  async foldedHistory<T = unknown>(
    channel: string,
    options: FoldedQuery & { user?: string } = {},
  ): Promise<FoldedPage<T>> {
    return toFoldedPage(await this.#retried<WireFoldedPage>('folded_history', { ...toWireQuery(options), channel }));
  }

  /** A user's unread counts in up to 1,000 channels. */
  async unread(user: string, channels: readonly string[]): Promise<Unread[]> {
    return channels.length === 0 ? [] : toUnread(await this.#retried<WireUnread>('unread', { user, channels }));
  }

  /**
   * Revokes a user's tokens and erases their data from every node. Each step yields its progress. It waits for a node
   * that is down until the loop is left; pass the last cursor to resume. With a namespace, or a tenant's key, it
   * concerns only that namespace.
   */
  async* eraseUser(user: string, resume?: string, namespace?: string): AsyncGenerator<UserErasure, void> {
    let cursor = resume;
    do {
      const step = await this.#retried<WireErasure>('erase_user', { user, cursor, namespace });
      const { deleted = 0, shards = 0, pending = [] } = step;
      cursor = step.cursor;
      yield { cursor, deleted, shards, pending, shardsDone: step.shards_done ?? 0, notReached: step.not_reached ?? [] };
      await sleep(step.wait_ms ?? 0);
    } while (cursor);
  }

  /** The newest messages, or those below a serial. An empty page is the last. */
  async history<T = unknown>(channel: string, options: { limit?: number; before?: number } = {}): Promise<Page<T>> {
    const since = options.before === undefined ? undefined : { offset: options.before };
    const request = { channel, since, limit: options.limit ?? 50, reverse: true };
    const page = toPage<T>(await this.#retried<WirePage>('history', request));
    page.messages.reverse();
    return { ...page, before: page.messages[0]?.serial };
  }

  /** Deletes a message, and publishes the notice in the same step. Resolves to false if it was gone already. */
  async delete(channel: string, serial: number, options: { notice?: unknown; epoch?: string } = {}): Promise<boolean> {
    const request = { ...options, channel, offset: serial, idempotency_key: randomId() };
    return (await this.#retried<{ deleted?: boolean }>('delete', request)).deleted ?? false;
  }

  /** Ends the connections of one token. With its expiry, the cluster can forget the revocation sooner. */
  async revokeToken(id: string, expires?: Date): Promise<void> {
    await this.#retried('revoke_tokens', { id, expire_at: expires && Math.ceil(expires.getTime() / 1_000) });
  }

  /** Revokes every token that a user has so far; with a namespace, those whose capabilities name it. */
  async revokeUser(user: string, namespace?: string): Promise<void> {
    await this.#retried('revoke_tokens', { user, namespace });
  }

  /** Calls any method once, such as `presence` or `disconnect`. `timeoutMs` overrides the option of that name. */
  async call<T = unknown>(method: string, request: object, timeoutMs = this.#callTimeoutMs): Promise<T> {
    const url = this.#urls[0] ?? '';
    const body = JSON.stringify(request);
    try {
      return await this.#post(`${url}/api/${encodeURIComponent(method)}`, body, timeoutMs) as T;
    } catch (failure) {
      const error = toError(failure);
      if (error.temporary && this.#urls[0] === url) {
        this.#urls.push(...this.#urls.splice(0, 1));
      }
      throw error;
    }
  }

  async #publish(message: object, options: PublishOptions): Promise<Position> {
    const { id = randomId(), tags, user, time } = options;
    check(time === undefined || (time instanceof Date && time.getTime() > 0), 'time', time, 'a Date after 1970');
    const request = { ...message, idempotency_key: id, tags, user, time: time?.getTime(), ...toWireOptions(options) };
    return toPosition(await this.#retried<WirePosition>('publish', request));
  }

  async #post(url: string, body: string, timeoutMs: number): Promise<unknown> {
    const signal = AbortSignal.timeout(timeoutMs);
    // A redirect would take the key elsewhere.
    const response = await fetch(url, { method: 'POST', headers: this.#headers, body, signal, redirect: 'manual' });
    if (!response.ok) {
      const message = `HTTP ${response.status}: ${(await response.text()).slice(0, 300)}`;
      throw toError({ code: codeOf(response.status), message });
    }
    const { result, error } = (await response.json()) as { result?: unknown; error?: unknown };
    if (error) {
      throw toError(error);
    }
    return result;
  }

  async #retried<T>(method: string, request: object): Promise<T> {
    const deadlineMs = Date.now() + this.#timeoutMs;
    let outcomeUnknown = false;
    for (let failures = 0; ; failures++) {
      try {
        return await this.call<T>(method, request, ATTEMPT_TIMEOUT_MS);
      } catch (failure) {
        if (!(failure instanceof SkeinError)) {
          throw failure;
        }
        outcomeUnknown ||= failure.outcomeUnknown;
        await sleep(failure.temporary ? backoffMs(failures, 1_000) : 0);
        if (!failure.temporary || Date.now() >= deadlineMs) {
          throw new SkeinError(failure.code, failure.message, { temporary: failure.temporary, outcomeUnknown });
        }
      }
    }
  }
}

function codeOf(status: number): number {
  switch (status) {
    case 401:
      return ErrorCode.unauthorized;
    case 403:
      return ErrorCode.permissionDenied;
    case 429:
      return ErrorCode.tooManyRequests;
    default:
      return status >= 500 ? ErrorCode.internal : ErrorCode.badRequest;
  }
}
