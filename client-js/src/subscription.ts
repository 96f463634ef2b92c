import type { ClientInfo, SubscribedContext, Subscription as SdkSubscription } from 'centrifuge';
import { Deferred, fetchToken } from './async.js';
import type { Connection } from './connection.js';
import { ErrorCode, notify, SkeinError } from './errors.js';
import { type Author, type Message, type Position, toMessage, toPosition } from './messages.js';

export interface SubscribeOptions<T = unknown> {
  /** Gets each message once, in the channel's order. */
  onMessage: (message: Message<T>) => void;
  /** Where to start, such as the position of a page. By default, with the next message. */
  after?: Position;
  /** The subscription could not resume, and continues after this position. Read the history again. */
  onReset?: (position: Position) => void;
  /** The gateway has refused or ended the subscription, or has closed the client. */
  onError?: (error: SkeinError) => void;
  /** Fetches a subscription token, for a private channel. */
  token?: () => Promise<string>;
  onJoin?: (member: Author) => void;
  onLeave?: (member: Author) => void;
}

export interface Subscription {
  /** Every message after this position will be delivered. Rejects if the subscription ends before it has started. */
  readonly started: Promise<Position>;
  /** Of the last delivered message. */
  readonly position: Position | undefined;
  close(): void;
}

export function toMember({ user, client, connInfo, chanInfo }: ClientInfo): Author {
  return { user, client, info: connInfo as unknown, channelInfo: chanInfo as unknown };
}

/** A subscription that outlives connections: on each new one, it resumes from its own position. */
export class ResumingSubscription implements Subscription {
  readonly #started = new Deferred<Position>();
  readonly started = this.#started.promise;
  position: Position | undefined;
  /** Whether the gateway counts the client as a subscriber now. */
  live = false;
  /** The subscribe has been sent with a position. The gateway lets a publish follow it at once. */
  resuming = false;
  closed = false;
  #connection?: Connection;
  #detach?: () => void;
  #token = '';

  /** @param changed called when it resumes, becomes live or closes */
  constructor(
    private readonly channel: string,
    private readonly options: SubscribeOptions,
    private readonly changed: () => void,
  ) {
    this.position = options.after;
  }

  attach(connection: Connection | undefined): void {
    if (connection !== this.#connection) {
      this.#detach?.();
      this.#detach = undefined;
      this.#connection = connection;
      this.live = false;
      this.resuming = false;
      void connection?.subscribes.run(() => this.#start(connection));
    }
  }

  close(): void {
    this.end(new SkeinError(ErrorCode.closed, 'the subscription is closed'));
  }

  end(error: SkeinError): void {
    if (!this.closed) {
      this.closed = true;
      this.attach(undefined);
      this.#started.reject(error);
      this.changed();
      notify(error.code === ErrorCode.closed ? undefined : this.options.onError, error);
    }
  }

  /** Resolves at the first response. The SDK retries temporary errors by itself. */
  async #start(connection: Connection): Promise<void> {
    if (connection !== this.#connection) {
      return;
    }
    const { token, onJoin, onLeave } = this.options;
    const source = connection.sdk.newSubscription(this.channel, {
      recoverable: true,
      since: this.position && { offset: this.position.serial, epoch: this.position.epoch },
      token: this.#token,
      getToken: token && (async () => (this.#token = await fetchToken(token))),
      joinLeave: onJoin !== undefined || onLeave !== undefined,
      minResubscribeDelay: 100,
      maxResubscribeDelay: 5_000,
    });
    this.#listen(source, connection);
    const response = new Promise<unknown>((answered) => {
      source.on('subscribed', answered).on('error', answered);
      this.#detach = () => {
        source.removeAllListeners().on('error', answered);
        connection.sdk.removeSubscription(source);
        answered(undefined);
      };
    });
    source.subscribe();
    this.resuming = this.position !== undefined && (!token || this.#token !== '');
    this.changed();
    await connection.heartbeat.watch(response);
  }

  #listen(source: SdkSubscription, connection: Connection): void {
    source.on('subscribed', (result) => this.#subscribed(result));
    source.on('subscribing', () => (this.live = this.resuming = false));
    source.on('error', ({ type }) => {
      this.resuming = false;
      if (type === 'configuration') {
        // The connection's token has expired. The SDK blames the subscription, and would end it.
        connection.close();
      }
    });
    source.on('unsubscribed', ({ code, reason }) => {
      this.end(new SkeinError(code < ErrorCode.internal ? ErrorCode.permissionDenied : code, reason));
    });
    source.on('join', ({ info }) => notify(this.options.onJoin, toMember(info)));
    source.on('leave', ({ info }) => notify(this.options.onLeave, toMember(info)));
    source.on('publication', (publication) => {
      const message = toMessage(publication);
      connection.heartbeat.received();
      if (this.position && !message.ephemeral) {
        this.position = { epoch: this.position.epoch, serial: message.serial };
      }
      notify(this.options.onMessage, message);
    });
  }

  #subscribed({ recovered, streamPosition }: SubscribedContext): void {
    const lost = this.position !== undefined && !recovered;
    this.position = toPosition(streamPosition ?? {});
    this.live = true;
    this.#started.resolve(this.position);
    this.changed();
    notify(lost ? this.options.onReset : undefined, this.position);
  }
}
