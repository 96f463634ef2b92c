import { backoffMs, Semaphore, sleep } from './async.js';
import type { Connection } from './connection.js';
import { check, ErrorCode, notify, SkeinError, toError } from './errors.js';
import type { Send } from './lane.js';
import { type Author, checkChannel, copyData, type Page, type Receipt, toPage, type WirePage } from './messages.js';
import { Outbox, type OutboxOptions, type PendingMessage } from './outbox.js';
import { Router, type RouterOptions } from './router.js';
import { ResumingSubscription, type SubscribeOptions, type Subscription, toMember } from './subscription.js';

const REQUEST_TIMEOUT_MS = 30_000;
const CONNECTION_POLL_MS = 20;
/** The gateway's limit for one connection. */
const READS_MAX = 8;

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

/** A client of a Skein cluster. It connects at once, and stays connected until it is closed. */
export class Skein {
  #status: Status = { state: 'connecting' };
  readonly #router: Router;
  readonly #outbox: Outbox;
  readonly #subscriptions = new Map<string, ResumingSubscription>();
  readonly #reads = new Semaphore(READS_MAX);

  constructor(private readonly options: SkeinOptions) {
    const isSubscribed = (channel: string) => this.#subscriptions.get(channel)?.live === true;
    this.#outbox = new Outbox(options, (channel) => this.#sender(channel), isSubscribed);
    this.#router = new Router(options, {
      changed: (error) => this.#changed(error),
      refused: (error) => this.#end(error),
    });
    this.#outbox.restore();
  }

  get status(): Status {
    return this.#status;
  }

  /**
   * Publishes exactly once, after this client's earlier messages to the channel. If it rejects without
   * `outcomeUnknown`, the message will never appear.
   */
  async publish(channel: string, data: unknown): Promise<Receipt> {
    this.#checkOpen();
    checkChannel(channel);
    return this.#outbox.add(channel, copyData(data));
  }

  /** Tells the present subscribers, for example that the user is typing. Resolves to false if it may be lost. */
  async publishEphemeral(channel: string, data: unknown): Promise<boolean> {
    this.#checkOpen();
    checkChannel(channel);
    const request = { channel, data: copyData(data), ephemeral: true };
    try {
      return (await this.#connectionFor(channel)?.call('skein.publish', request)) !== undefined;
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

  subscribe<T = unknown>(channel: string, options: SubscribeOptions<T>): Subscription {
    this.#checkOpen();
    checkChannel(channel);
    const { serial = 0 } = options.after ?? {};
    check(Number.isSafeInteger(serial) && serial >= 0, 'after.serial', serial, '0 or more');
    check(typeof options.onMessage === 'function', 'onMessage', typeof options.onMessage, 'a function');
    if (this.#subscriptions.has(channel)) {
      throw new SkeinError(ErrorCode.alreadySubscribed, `channel: ${channel} (expected: one without a subscription)`);
    }
    const subscription: ResumingSubscription = new ResumingSubscription(channel, options as SubscribeOptions, () => {
      if (subscription.closed) {
        this.#subscriptions.delete(channel);
      }
      this.#outbox.resume(channel);
    });
    this.#subscriptions.set(channel, subscription);
    subscription.attach(this.#router.connection);
    return subscription;
  }

  /** The newest messages, from the nearest replica. The page includes this client's own messages. */
  async history<T = unknown>(channel: string, { limit, before, consistent }: HistoryOptions = {}): Promise<Page<T>> {
    const received = this.#subscriptions.get(channel)?.position?.serial ?? 0;
    const includes = Math.max(received, this.#outbox.lastSerial(channel));
    const request = { channel, limit, before, includes, local: !consistent };
    return toPage(await this.#read(channel, (connection) => connection.call<WirePage>('skein.history', request)));
  }

  /** Who is in a channel, one element for each connection. */
  async presence(channel: string): Promise<Author[]> {
    const { clients } = await this.#read(channel, (connection) => connection.request((sdk) => sdk.presence(channel)));
    return Object.values(clients).map(toMember);
  }

  /** Calls the backend's RPC hook. It is never retried. */
  async rpc<T = unknown>(method: string, data: unknown = {}): Promise<T> {
    const copy = copyData(data);
    return (await this.#awaitConnection('', Date.now() + REQUEST_TIMEOUT_MS)).call(method, copy);
  }

  /** Disconnects, and rejects and forgets the pending messages. Do not call it when the page unloads. */
  close(): void {
    this.#end(new SkeinError(ErrorCode.closed, 'the client is closed'));
  }

  /** Permissions can depend on the subscription, so a channel's requests wait for it. */
  #connectionFor(channel: string): Connection | undefined {
    return this.#subscriptions.get(channel)?.live === false ? undefined : this.#router.connection;
  }

  #sender(channel: string): Send | undefined {
    const subscription = this.#subscriptions.get(channel);
    const early = subscription?.resuming === true && !subscription.live;
    const connection = early ? this.#router.connection : this.#connectionFor(channel);
    return connection && (async (request) => {
      try {
        return await connection.call('skein.publish', request);
      } catch (failure) {
        // If the subscribe ahead of it has failed, the permission may come with the next one.
        const { code, message } = toError(failure);
        const temporary = early && code === ErrorCode.permissionDenied;
        throw temporary ? new SkeinError(code, message, { temporary }) : failure;
      }
    });
  }

  async #awaitConnection(channel: string, deadlineMs: number): Promise<Connection> {
    while (Date.now() < deadlineMs) {
      this.#checkOpen();
      const connection = this.#connectionFor(channel);
      if (connection) {
        return connection;
      }
      await sleep(CONNECTION_POLL_MS);
    }
    throw new SkeinError(ErrorCode.timeout, `no response within ${REQUEST_TIMEOUT_MS} ms`, { temporary: true });
  }

  async #read<T>(channel: string, read: (connection: Connection) => Promise<T>): Promise<T> {
    checkChannel(channel);
    const deadlineMs = Date.now() + REQUEST_TIMEOUT_MS;
    for (let failures = 0; ; failures++) {
      const connection = await this.#awaitConnection(channel, deadlineMs);
      try {
        return await this.#reads.run(() => read(connection));
      } catch (failure) {
        if (!toError(failure).temporary) {
          throw failure;
        }
      }
      await sleep(backoffMs(failures, 1_000));
    }
  }

  #checkOpen(): void {
    if (this.#status.state === 'closed') {
      throw toError(this.#status.error);
    }
  }

  #changed(error?: SkeinError): void {
    const { connection, region } = this.#router;
    this.#subscriptions.forEach((subscription) => subscription.attach(connection));
    this.#outbox.resumeAll();
    this.#status = connection ? { state: 'connected', region } : { state: 'connecting', error };
    notify(this.options.onStatus, this.#status);
  }

  #end(error: SkeinError): void {
    if (this.#status.state !== 'closed') {
      this.#status = { state: 'closed', error };
      this.#outbox.close(error);
      this.#router.close();
      this.#subscriptions.forEach((subscription) => subscription.end(error));
      notify(this.options.onStatus, this.#status);
    }
  }
}
