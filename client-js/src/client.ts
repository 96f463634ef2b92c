import { backoffMs, Semaphore, sleep } from './async.js';
import {
  type Change, copyChange, type FoldedPage, type FoldedQuery, toFoldedPage, toUnread, toWireQuery, type Unread,
  type WireFoldedPage, type WireUnread,
} from './changes.js';
import type { Connection } from './connection.js';
import { check, ErrorCode, notify, SkeinError, toError } from './errors.js';
import { Feed } from './feed.js';
import type { Send } from './lane.js';
import {
  type Author, checkChannel, copyData, copyOptions, DATA_BYTES_MAX, type Mentions, type SendOptions, type Page,
  type Receipt, sizeOf, toPage, type WirePage,
} from './messages.js';
import { Outbox, type OutboxOptions, type PendingMessage } from './outbox.js';
import { Room, type RoomOptions } from './room.js';
import { RoomList, type RoomListOptions } from './room-list.js';
import { RoomWatch } from './room-watch.js';
import { Rooms } from './rooms.js';
import { Router, type RouterOptions } from './router.js';
import { type SubscribeOptions, type Subscription, toMember } from './subscription.js';

const REQUEST_TIMEOUT_MS = 30_000;
const CONNECTION_POLL_MS = 20;
/** The gateway's limit for one connection. */
const READS_MAX = 8;
const UNREAD_CHANNELS_MAX = 1_000;

export interface Status {
  state: 'connecting' | 'connected' | 'closed';
  region?: string;
  /** Why it is not connected. */
  error?: SkeinError;
}

export interface SkeinOptions extends RouterOptions, OutboxOptions {
  onStatus?: (status: Status) => void;
}

export interface HistoryOptions {
  /** 1 to 300; 50. */
  limit?: number;
  /** Only messages below this serial. */
  before?: number;
  /** Asks the shard's leader, so that the page has every message and deletion that was acknowledged to anybody. */
  consistent?: boolean;
}

export type FoldedOptions = HistoryOptions & FoldedQuery;

/** A client of a Skein cluster. It connects at once, and stays connected until it is closed. */
export class Skein {
  /** Changes go through the outbox, in order with this client's messages to the room. */
  readonly rooms: Rooms<Receipt> = new Rooms({
    read: (method, request) => {
      const [channels, copy] = [request.channel === undefined ? [] : [request.channel], copyData(request)];
      return this.#read(channels, (connection) => connection.call(`skein.${method}`, copy));
    },
    change: (channel, change) => this.change(channel, change),
  });

  #status: Status = { state: 'connecting' };
  readonly #router: Router;
  readonly #outbox: Outbox;
  readonly #feeds = new Map<string, Feed>();
  readonly #watches = new Map<string, RoomWatch>();
  readonly #statusListeners = new Set<(status: Status) => void>();
  readonly #reads = new Semaphore(READS_MAX);
  /** Several large pages at once exceed what a gateway queues for a slow link, and would do so again. */
  readonly #retriedReads = new Semaphore(1);

  constructor(private readonly options: SkeinOptions) {
    const isSubscribed = (channel: string) => this.#feeds.get(channel)?.live === true;
    this.#outbox = new Outbox(options, (channel) => this.#sender(channel), isSubscribed);
    this.#router = new Router(options, {
      dialing: (subject) => this.#outbox.presume(subject),
      admit: (identity) => this.#outbox.admit(identity),
      hasUnsent: () => !this.#outbox.isEmpty,
      changed: (error) => this.#changed(error),
      refused: (error) => this.#end(error),
    });
    this.#outbox.restore();
  }

  get status(): Status {
    return this.#status;
  }

  /** Like the option `onStatus`, for any number of listeners. Returns a function that ends the listening. */
  watchStatus(listener: (status: Status) => void): () => void {
    this.#statusListeners.add(listener);
    return () => void this.#statusListeners.delete(listener);
  }

  /**
   * Publishes exactly once, after this client's earlier messages to the channel. If it rejects without
   * `outcomeUnknown`, the message will never appear.
   */
  async publish(channel: string, data: unknown, options?: SendOptions): Promise<Receipt> {
    this.#checkOpen();
    checkChannel(channel);
    return this.#outbox.add(channel, copyData(data), undefined, copyOptions(options));
  }

  /** The same for a change of an earlier message. Only an edit or an append has data, only an edit mentions. */
  async change(channel: string, change: Change, data?: unknown, mentions?: Mentions): Promise<Receipt> {
    this.#checkOpen();
    checkChannel(channel);
    const copy = data === undefined ? undefined : copyData(data);
    return this.#outbox.add(channel, copy, copyChange(change), copyOptions(mentions));
  }

  /** Reads a page of a channel or of a thread with its changes applied, and keeps it up to date. */
  openRoom<T = unknown>(channel: string, options: RoomOptions<T>): Promise<Room<T>> {
    const { thread } = options;
    return Room.open(this, channel, options, {
      page: (page) => this.foldedHistory(channel, { ...page, thread }),
      outline: (page) => this.#page('skein.folded_history', channel, page, { outline: true, thread }),
    });
  }

  /** Lists the user's rooms in a namespace with participants, and keeps the list up to date. */
  watchRooms<T = unknown, D = unknown>(namespace: string, options: RoomListOptions<T, D> = {}): RoomList<T, D> {
    this.#checkOpen();
    checkChannel(namespace, 'namespace');
    const watch = this.#watches.get(namespace) ?? new RoomWatch(namespace, this.rooms);
    this.#watches.set(namespace, watch);
    watch.attach(this.#router.connection);
    return new RoomList(this, watch, options);
  }

  /** Tells the present subscribers, for example that the user is typing. Resolves to false if it may be lost. */
  async publishEphemeral(channel: string, data: unknown): Promise<boolean> {
    this.#checkOpen();
    checkChannel(channel);
    const request = { channel, data: copyData(data), ephemeral: true };
    try {
      const connection = this.#connectionFor(channel);
      await (connection && this.#request([channel], () => connection.publish(request)));
      return connection !== undefined;
    } catch (failure) {
      if (toError(failure).temporary) {
        return false;
      }
      throw failure;
    }
  }

  /** Messages without an outcome yet, including those from before a page reload. */
  pending(): PendingMessage[] {
    return this.#outbox.pending();
  }

  /** Several subscriptions to one channel share one at the gateway. Each has its own position and callbacks. */
  subscribe<T = unknown>(channel: string, options: SubscribeOptions<T>): Subscription {
    this.#checkOpen();
    checkChannel(channel);
    const { serial = 0 } = options.after ?? {};
    check(Number.isSafeInteger(serial) && serial >= 0, 'after.serial', serial, '0 or more');
    check(typeof options.onMessage === 'function', 'onMessage', typeof options.onMessage, 'a function');
    const feed: Feed = this.#feeds.get(channel) ?? new Feed(channel, () => {
      if (feed.closed) {
        this.#feeds.delete(channel);
      }
      this.#outbox.resume(channel);
    });
    const subscription = feed.add(options as SubscribeOptions);
    this.#feeds.set(channel, feed);
    feed.attach(this.#router.connection);
    return subscription;
  }

  /** The newest messages, from the nearest replica. The page includes this client's own messages. */
  async history<T = unknown>(channel: string, options: HistoryOptions = {}): Promise<Page<T>> {
    return toPage(await this.#page<WirePage>('skein.history', channel, options));
  }

  /** The same with changes applied: each message once, in its original place and present state. */
  async foldedHistory<T = unknown>(channel: string, options: FoldedOptions = {}): Promise<FoldedPage<T>> {
    const { after, around, at, firstUnread, thread, pinned } = options;
    const more = toWireQuery({ after, around, at, firstUnread, thread, pinned });
    return toFoldedPage(await this.#page<WireFoldedPage>('skein.folded_history', channel, options, more));
  }

  /** The user's unread counts, in the order of the channels. They include this client's own read markers. */
  async unread(channels: readonly string[], { consistent = false } = {}): Promise<Unread[]> {
    channels.forEach((channel) => checkChannel(channel));
    if (channels.length > UNREAD_CHANNELS_MAX || sizeOf(channels) > DATA_BYTES_MAX) {
      const halves = [channels.slice(0, channels.length >> 1), channels.slice(channels.length >> 1)];
      return (await Promise.all(halves.map((half) => this.unread(half, { consistent })))).flat();
    }
    if (channels.length === 0) {
      return [];
    }
    const known = channels.map((channel) => this.#knownSerial(channel));
    const request = { channels, local: !consistent };
    const counts = toUnread(await this.#read(channels, (open) => open.call<WireUnread>('skein.unread', request)));
    const isBehind = counts.some(({ position, error }, i) => !error && position.serial < (known[i] ?? 0));
    return isBehind && !consistent ? this.unread(channels, { consistent: true }) : counts;
  }

  /** Who is in a channel, one element for each connection. */
  async presence(channel: string): Promise<Author[]> {
    const { clients } = await this.#read([channel], (open) => open.request((sdk) => sdk.presence(channel)));
    return Object.values(clients).map(toMember);
  }

  /** Calls the backend's RPC hook. It is never retried. */
  async rpc<T = unknown>(method: string, data: unknown = {}): Promise<T> {
    const copy = copyData(data);
    return (await this.#awaitConnection([], Date.now() + REQUEST_TIMEOUT_MS)).call(method, copy);
  }

  /** Calls the function `token` now, and continues with its result, for example after the user has gained rights. */
  renewToken(): void {
    this.#router.renewToken();
  }

  /** Disconnects, and rejects and forgets the pending messages. Do not call it when the page unloads. */
  close(): void {
    this.#end(new SkeinError(ErrorCode.closed, 'the client is closed'));
  }

  /** Permissions can depend on the subscription, so a channel's requests wait for it. */
  #connectionFor(channel: string): Connection | undefined {
    return this.#feeds.get(channel)?.live === false ? undefined : this.#router.connection;
  }

  #sender(channel: string): Send | undefined {
    const connection = this.#feeds.get(channel)?.resuming ? this.#router.connection : this.#connectionFor(channel);
    return connection && ((request, isMarker) =>
      this.#request([channel], () => (isMarker ? connection.publishMarker(request) : connection.publish(request))));
  }

  /** A denial is temporary if the permission may come with a channel's next subscribe, or with its next token. */
  async #request<T>(channels: readonly string[], send: () => Promise<T>): Promise<T> {
    const watches = channels.map((channel) => this.#feeds.get(channel)?.watchAdmission());
    try {
      return await send();
    } catch (failure) {
      const { code, message } = toError(failure);
      const temporary = code === ErrorCode.permissionDenied && watches.some((hadLapsed) => hadLapsed?.());
      throw temporary ? new SkeinError(code, message, { temporary }) : failure;
    }
  }

  async #awaitConnection(channels: readonly string[], deadlineMs: number): Promise<Connection> {
    while (Date.now() < deadlineMs) {
      this.#checkOpen();
      const { connection } = this.#router;
      if (connection && channels.every((channel) => this.#connectionFor(channel))) {
        return connection;
      }
      await sleep(CONNECTION_POLL_MS);
    }
    throw new SkeinError(ErrorCode.timeout, `no response within ${REQUEST_TIMEOUT_MS} ms`, { temporary: true });
  }

  /** The highest serial that this client has received or written. */
  #knownSerial(channel: string): number {
    return Math.max(this.#feeds.get(channel)?.position?.serial ?? 0, this.#outbox.lastSerial(channel));
  }

  #page<T>(method: string, channel: string, { limit, before, consistent }: HistoryOptions, more?: object): Promise<T> {
    const request = { channel, limit, before, includes: this.#knownSerial(channel), local: !consistent, ...more };
    return this.#read([channel], (connection) => connection.call<T>(method, request));
  }

  async #read<T>(channels: readonly string[], read: (connection: Connection) => Promise<T>): Promise<T> {
    channels.forEach((channel) => checkChannel(channel));
    const deadlineMs = Date.now() + REQUEST_TIMEOUT_MS;
    for (let failures = 0; ; failures++) {
      const connection = await this.#awaitConnection(channels, deadlineMs);
      try {
        const attempt = () => this.#reads.run(() => this.#request(channels, () => connection.read(read)));
        return await (failures === 0 ? attempt() : this.#retriedReads.run(attempt));
      } catch (failure) {
        if (!toError(failure).temporary) {
          throw failure;
        }
      }
      await sleep(backoffMs(failures, 1_000));
    }
  }

  /** Every request begins here. */
  #checkOpen(): void {
    if (this.#status.state === 'closed') {
      throw toError(this.#status.error);
    }
    this.#router.wake();
  }

  #changed(error?: SkeinError): void {
    const { connection, region } = this.#router;
    this.#feeds.forEach((feed) => feed.attach(connection));
    this.#watches.forEach((watch) => watch.attach(connection));
    this.#outbox.resumeAll();
    this.#status = connection ? { state: 'connected', region } : { state: 'connecting', error };
    this.#reportStatus();
  }

  #end(error: SkeinError): void {
    if (this.#status.state !== 'closed') {
      this.#status = { state: 'closed', error };
      this.#outbox.close(error);
      this.#router.close();
      this.#feeds.forEach((feed) => feed.end(error));
      this.#watches.forEach((watch) => watch.end(error));
      this.#reportStatus();
    }
  }

  #reportStatus(): void {
    [this.options.onStatus, ...this.#statusListeners].forEach((listener) => notify(listener, this.#status));
  }
}
