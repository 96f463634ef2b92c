import type { ClientInfo } from 'centrifuge';
import { Deferred } from './async.js';
import { ErrorCode, notify, SkeinError } from './errors.js';
import type { Author, Message, Position } from './messages.js';
import type { Summary, SummaryOptions } from './summary.js';
import { TokenSource } from './token.js';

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

/** One caller's view of a channel's feed, with a position of its own. The feed may be behind it, for another caller. */
export class Subscriber implements Subscription {
  readonly #started = new Deferred<Position>();
  readonly started = this.#started.promise;
  readonly tokens?: TokenSource;
  /** Its token was fetched for the subscribe that is under way, so a refusal of it is final. */
  hasFreshToken = false;
  /** Its previous token, for the case that the backend is down when a restart asks for a new one. */
  spareToken?: string;
  /** How often it has had no usable token, since it was last admitted. */
  suspensions = 0;
  position: Position | undefined;
  #hasStarted = false;
  #lost = false;
  #closed = false;

  constructor(
    readonly options: SummaryOptions,
    readonly order: number,
    private readonly leave: (subscriber: Subscriber) => void,
  ) {
    this.position = options.after;
    this.tokens = options.token && new TokenSource(options.token);
  }

  get wantsMembers(): boolean {
    return this.options.onJoin !== undefined || this.options.onLeave !== undefined;
  }

  /** Whether it misses nothing if the feed continues after this position. */
  canFollow({ epoch, serial }: Position): boolean {
    const own = this.position;
    return !own || (own.serial >= serial && (own.epoch === epoch || own.epoch === ''));
  }

  admitted(): void {
    this.hasFreshToken = false;
    this.suspensions = 0;
  }

  /** The channel cannot continue from its position. */
  lose(): void {
    this.position = undefined;
    this.#lost = true;
  }

  /** Fixes where it starts, unless it has a position. */
  reserve(start: Position, backlogEnd: number): Position {
    return (this.position ??= { epoch: start.epoch, serial: Math.max(start.serial, backlogEnd) });
  }

  /** The feed continues after this position. */
  follow(start: Position, backlogEnd: number): void {
    const lost = this.#lost;
    this.#lost = false;
    this.#hasStarted = true;
    this.position = { epoch: start.epoch, serial: this.reserve(start, backlogEnd).serial };
    this.#started.resolve(this.position);
    notify(lost && !this.#closed ? this.options.onReset : undefined, this.position);
  }

  deliver(message: Message): void {
    const { position } = this;
    if (position && this.#hasStarted && !this.#closed && (message.ephemeral || message.serial > position.serial)) {
      this.position = message.ephemeral ? position : { epoch: position.epoch, serial: message.serial };
      notify(this.options.onMessage, message);
    }
  }

  summarise(summary: Summary): void {
    const { position } = this;
    if (position && this.#hasStarted && !this.#closed) {
      this.position = { epoch: position.epoch, serial: Math.max(position.serial, summary.offset ?? 0) };
      notify(this.options.onSummary, summary);
    }
  }

  close(): void {
    this.end(new SkeinError(ErrorCode.closed, 'the subscription is closed'));
  }

  end(error: SkeinError): void {
    if (!this.#closed) {
      this.#closed = true;
      this.#started.reject(error);
      this.leave(this);
      notify(error.code === ErrorCode.closed ? undefined : this.options.onError, error);
    }
  }
}
