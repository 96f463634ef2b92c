import type { Change } from './changes.js';
import { check, ErrorCode, SkeinError } from './errors.js';
import { type Identity, UserBinding } from './identity.js';
import { type Entry, Lane, type LaneOwner, type StoredMessage } from './lane.js';
import { copyData, copyOptions, type SendOptions, type Receipt } from './messages.js';
import type { RoomChange } from './room-change.js';

const PENDING_MAX = 10_000;
/** Idle lanes are kept because each new producer costs its shard some rows. */
const LANES_KEPT = 2_048;
/** Well within the seven days for which a shard remembers a producer. */
const TIMEOUT_MS_MAX = 86_400_000;

export interface OutboxOptions {
  /** The user's name in the token or from the connect hook. Any other closes the client. By default, the first one. */
  user?: string;
  /**
   * Keeps unanswered messages across a page reload. Pass `sessionStorage`, which no other tab writes, and the name of
   * the signed-in user, so that the next one does not send them.
   */
  outbox?: { storage: Pick<Storage, 'getItem' | 'setItem' | 'removeItem'>; user: string };
  /** For how long a message is sent again; 300,000, and at most a day. */
  publishTimeoutMs?: number;
}

/** A message whose outcome is not known yet. */
export interface PendingMessage extends SendOptions {
  channel: string;
  data: unknown;
  change?: Change;
  receipt: Promise<Receipt>;
}

/** The unanswered messages of all channels, the user who wrote them, and their stored copy. */
export class Outbox implements LaneOwner {
  readonly #lanes = new Map<string, Lane>();
  readonly timeoutMs: number;
  #storage;
  readonly #label: string;
  readonly #key: string;
  readonly #userKey: string;
  readonly #binding: UserBinding;
  readonly #page: Partial<EventTarget> = globalThis;
  /** What this page has stored or taken over last. */
  #known = '[]';
  /** From `pagehide` to `pageshow`, the tab's other pages may use the storage. */
  #suspended = false;
  readonly #hidden = () => {
    this.#suspended = true;
    this.#lanes.forEach((lane) => lane.doubtIfShared());
  };
  readonly #shown = () => {
    this.#takeOver();
    this.#suspended = false;
  };

  constructor(
    { user, outbox, publishTimeoutMs = 300_000 }: OutboxOptions,
    readonly sender: LaneOwner['sender'],
    readonly isSubscribed: LaneOwner['isSubscribed'],
  ) {
    const inRange = publishTimeoutMs > 0 && publishTimeoutMs <= TIMEOUT_MS_MAX;
    check(inRange, 'publishTimeoutMs', publishTimeoutMs, `1 to ${TIMEOUT_MS_MAX}`);
    check(!outbox || typeof outbox.user === 'string', 'outbox.user', outbox?.user, 'the name of the signed-in user');
    this.timeoutMs = publishTimeoutMs;
    this.#storage = outbox?.storage;
    this.#label = outbox?.user ?? '';
    this.#key = `skein.outbox.1:${this.#label}`;
    this.#userKey = `skein.outbox.user.1:${this.#label}`;
    this.#binding = new UserBinding(user);
  }

  get shared(): boolean {
    return this.#storage !== undefined;
  }

  get isEmpty(): boolean {
    return this.#entries().length === 0;
  }

  /** Takes over what an earlier page has left. */
  restore(): void {
    this.#page.addEventListener?.('pagehide', this.#hidden);
    this.#page.addEventListener?.('pageshow', this.#shown);
    this.#known = this.#storage?.getItem(this.#key) ?? '[]';
    const messages = parse(this.#known);
    const hasMessages = messages.some(({ deadlineMs }) => deadlineMs > Date.now());
    this.#binding.restore(this.#storage?.getItem(this.#userKey) ?? '{}', this.#label, hasMessages);
    this.#adopt(messages);
  }

  presume(subject: string | undefined): void {
    if (!this.#binding.identity) {
      this.#binding.presume(subject);
      this.save();
    }
  }

  /** Returns the refusal if the messages must not be sent on a connection of this user. */
  admit(identity: Identity): SkeinError | undefined {
    const before = JSON.stringify(this.#binding.identity);
    const refusal = this.#binding.admit(identity);
    if (JSON.stringify(this.#binding.identity) !== before) {
      this.save();
    }
    return refusal;
  }

  add(channel: string, data: unknown, change?: Change, options?: SendOptions): Promise<Receipt> {
    this.#takeOver();
    const count = [...this.#lanes.values()].reduce((sum, lane) => sum + lane.entries.length, 1);
    if (count > PENDING_MAX) {
      throw new SkeinError(ErrorCode.limitExceeded, `unanswered messages: ${count} (expected: at most ${PENDING_MAX})`);
    }
    return this.#lane(channel, change?.kind !== 'read').add(data, change, options);
  }

  pending(): PendingMessage[] {
    return this.#entries().map(({ message: { channel, data, change, options }, receipt }) => ({
      ...copyOptions(options),
      channel,
      data: data === undefined ? data : JSON.parse(JSON.stringify(data)) as unknown,
      change: change && { ...change, ...(change.room && { room: copyData(change.room) as RoomChange }) },
      receipt: receipt.promise,
    }));
  }

  /** The serial of this client's last message in a channel; 0 if there is none. */
  lastSerial(channel: string): number {
    return Math.max(0, ...this.#lanesOf(channel).map((lane) => lane.lastSerial));
  }

  resume(channel: string): void {
    this.#lanesOf(channel).forEach((lane) => lane.resume());
  }

  resumeAll(): void {
    this.#lanes.forEach((lane) => lane.resume());
  }

  save(entries?: Entry[]): void {
    this.#takeOver();
    if (!this.#storage) {
      return;
    }
    this.#known = JSON.stringify((entries ?? this.#entries()).map(({ message }) => message));
    try {
      this.#storage.setItem(this.#userKey, JSON.stringify(this.#binding.identity ?? {}));
      this.#storage.setItem(this.#key, this.#known);
    } catch {
      // The storage is full. An outdated copy could send a message again that was reported as failed.
      this.#storage.removeItem(this.#key);
    }
  }

  /** Only the application discards the stored messages. After a refusal, they wait for their user's next client. */
  close(error: SkeinError): void {
    this.#shown();
    const kept = this.#entries().filter(({ restored = false }) => restored || !this.#binding.inherited);
    this.#lanes.forEach((lane) => lane.close(error));
    this.#page.removeEventListener?.('pagehide', this.#hidden);
    this.#page.removeEventListener?.('pageshow', this.#shown);
    if (error.code !== ErrorCode.closed) {
      this.save(kept);
    } else {
      this.#storage?.removeItem(this.#key);
      this.#storage?.removeItem(this.#userKey);
    }
  }

  /**
   * A page that returns from the back/forward cache runs no constructor, and must not overwrite what later pages have
   * left. Other events can come before its `pageshow`. It leaves the storage to them if they had another user.
   */
  #takeOver(): void {
    const stored = this.#suspended ? (this.#storage?.getItem(this.#key) ?? this.#known) : this.#known;
    if (stored === this.#known) {
      return;
    }
    const known = new Set(parse(this.#known).map(messageKey));
    const left = parse(stored).filter((message) => message.deadlineMs > Date.now() && !known.has(messageKey(message)));
    this.#known = stored;
    if (left.length === 0 || this.#binding.shares(this.#storage?.getItem(this.#userKey) ?? '{}', this.#label)) {
      this.#adopt(left);
    } else {
      this.#storage = undefined;
    }
  }

  #adopt(messages: StoredMessage[]): void {
    messages.forEach((message) => this.#lane(message.channel, message.producer !== '').restore(message));
  }

  #entries(): Entry[] {
    return [...this.#lanes.values()].flatMap((lane) => lane.entries);
  }

  #lanesOf(channel: string): Lane[] {
    return [true, false].flatMap((numbered) => this.#lanes.get(laneKey(channel, numbered)) ?? []);
  }

  #lane(channel: string, numbered: boolean): Lane {
    const key = laneKey(channel, numbered);
    const lane = this.#lanes.get(key) ?? new Lane(channel, this, numbered);
    this.#lanes.delete(key);
    for (const [oldest, { entries }] of this.#lanes) {
      if (this.#lanes.size < LANES_KEPT) {
        break;
      }
      if (entries.length === 0) {
        this.#lanes.delete(oldest);
      }
    }
    this.#lanes.set(key, lane);
    return lane;
  }
}

function laneKey(channel: string, numbered: boolean): string {
  return `${Number(numbered)}${channel}`;
}

/** A read marker has no producer, and is told by its target. */
function messageKey({ channel, producer, sequence, change }: StoredMessage): string {
  return JSON.stringify([channel, producer, sequence, change?.target]);
}

function parse(json: string): StoredMessage[] {
  try {
    return (JSON.parse(json) as StoredMessage[]).filter(
      ({ channel, deadlineMs }) => typeof channel === 'string' && typeof deadlineMs === 'number',
    );
  } catch {
    return [];
  }
}
