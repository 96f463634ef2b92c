import { backoffMs, Deferred, sleep, Timer } from './async.js';
import type { Change, FoldedMessage, Place } from './changes.js';
import type { Skein } from './client.js';
import { check, ErrorCode, notify, SkeinError, toError } from './errors.js';
import type { Mentions, Message, Position, Receipt } from './messages.js';
import { RoomEventFilter, type RoomEvents } from './room-events.js';
import { RoomLoader, type RoomReads } from './room-loader.js';
import type { SubscribeOptions, Subscription } from './subscription.js';
import type { Summary, SummaryOptions } from './summary.js';
import type { Transcript } from './transcript.js';

const BEHIND_MAX_DEFAULT = 1_000;
const RETRY_MS_MAX = 5_000;
/** `setTimeout` fires at once beyond about 25 days. */
const TIMER_MS_MAX = 2 ** 31 - 1;
/** The server may store such a reaction in another spelling, with or without U+FE0F. */
const MAY_BE_NORMALIZED = /\uFE0F|\u20E3|(?!\p{Emoji_Presentation})\p{Extended_Pictographic}/u;

export interface RoomOptions<T> extends Place, Pick<SubscribeOptions, 'token' | 'onError' | 'onJoin' | 'onLeave'> {
  /** The signed-in user, to recognise their reactions and read marker from any device. */
  user: string;
  /** Opens the replies to the message with this serial, and sends there. */
  thread?: number;
  /** Messages of a page, 1 to 300; 50. */
  limit?: number;
  /** Keeps so many messages, plus as many as `loadOlder` has added. Newer ones push out the oldest. By default, all. */
  messagesMax?: number;
  /** Closes the room, also while it is opening. `openRoom` then rejects with `ErrorCode.closed`. */
  signal?: AbortSignal;
  /** The messages or the read marker have changed. Not called for the first page. */
  onUpdate?: (room: Room<T>) => void;
  /** Gets the live messages as they are, including changes and ephemeral messages. See `everyChange`. */
  onMessage?: (message: Message<T>) => void;
  /**
   * Receives every reaction, read marker, ephemeral message, join and leave, which suits only small rooms. Otherwise
   * the gateway sends totals, and thins the rest. By default true if `onMessage`, `onJoin` or `onLeave` is set.
   */
  everyChange?: boolean;
  /**
   * Further behind than this many serials, the room may jump to the newest page; 0: never. By default 1,000 with
   * `messagesMax` and without `everyChange`, and otherwise 0.
   */
  behindMax?: number;
  /** Gets the number of clients that have this room open with this option. Needs the permission `presence`. */
  onViewers?: (count: number) => void;
  /**
   * Gets the changes of the room and its participants. If the user is removed or leaves, the room closes instead, and
   * `onError` gets `ErrorCode.notParticipant`.
   */
  onRoomChange?: (update: RoomEvents) => void;
}

export type EditOptions = Pick<Change, 'expectedVersion' | 'moderator'>;

/** A channel's messages in their present state: a page of folded history, kept up to date by a subscription. */
export class Room<T = unknown> {
  #subscription?: Subscription;
  #closed = false;
  /** The subscription has skipped messages, so the transcript waits for a new page. */
  #resets = 0;
  #outdated = false;
  /** A page does not tell whether the user has marked the room as unread. */
  #mayBeMarked = true;
  #refreshing = false;
  /** What the application has seen. Undefined while the room is opening. */
  #shown?: { transcript?: Transcript<T>; revision?: number; size: number };
  #expiryAtMs = Infinity;
  readonly #expiry = new Timer();
  readonly #loader: RoomLoader<T>;
  readonly #events: RoomEventFilter;
  readonly #closing = new Deferred<never>();
  readonly #abort = () => this.close();

  private constructor(
    private readonly skein: Skein,
    readonly channel: string,
    private readonly options: RoomOptions<T>,
    reads: RoomReads<T>,
  ) {
    this.#loader = new RoomLoader(reads, options);
    this.#events = new RoomEventFilter((update) => {
      this.#mayBeMarked ||= update.events.some(({ action }) => action === 'mark_unread');
      options.onRoomChange?.(update);
    });
  }

  /** See {@link Skein.openRoom}. */
  static async open<T>(skein: Skein, channel: string, options: RoomOptions<T>, reads: RoomReads<T>): Promise<Room<T>> {
    check(typeof options.user === 'string', 'user', options.user, 'the name of the signed-in user');
    const { messagesMax = 1, behindMax = 0, signal } = options;
    check(Number.isSafeInteger(messagesMax) && messagesMax > 0, 'messagesMax', messagesMax, '1 or more');
    check(Number.isSafeInteger(behindMax) && behindMax >= 0, 'behindMax', behindMax, '0 or more');
    const room = new Room(skein, channel, options, reads);
    signal?.addEventListener('abort', room.#abort);
    try {
      if (signal?.aborted) {
        throw closedError();
      }
      await Promise.race([room.#open(), room.#closing.promise]);
      room.#updated({ opened: true });
      return room;
    } catch (failure) {
      room.close();
      throw failure;
    }
  }

  /** Oldest first. The array and a changed message are replaced, never modified. */
  get messages(): readonly FoldedMessage<T>[] {
    return this.#loader.transcript?.messages ?? [];
  }

  /** The serial through which the user has read, on any device. */
  get read(): number {
    return this.#loader.transcript?.read ?? 0;
  }

  get hasOlder(): boolean {
    return this.#loader.transcript?.before !== undefined;
  }

  /** Until `loadNewer` has reached the end, new messages are not added. Those that it has stay up to date. */
  get hasNewer(): boolean {
    return this.#loader.transcript?.after !== undefined;
  }

  /** The serial of the message that `around`, `at` or `firstUnread` has found. */
  get anchor(): number | undefined {
    return this.#loader.anchor;
  }

  /** Replaces the messages by the page at another place; by default, the newest. */
  async jump(place: Place = {}): Promise<void> {
    await this.#loader.load(placeOf(place), this.#resets > 0);
    this.#updated();
  }

  /** Adds the page after the newest message, if there is one. */
  async loadNewer(): Promise<void> {
    await this.#loader.loadNewer(this.#resets > 0);
    this.#updated();
  }

  /** Adds the page before the oldest message, if there is one. */
  async loadOlder(): Promise<void> {
    await this.#loader.loadOlder(this.#resets > 0);
    this.#updated();
  }

  send(data: T, mentions?: Mentions): Promise<Receipt> {
    return this.skein.publish(this.channel, data, { thread: this.options.thread, ...mentions });
  }

  /** The edit replaces the message's mentions. */
  edit(target: number, data: T, options: EditOptions & Mentions = {}): Promise<Receipt> {
    const { mentions, mentionsEverybody, ...rest } = options;
    return this.#change({ ...rest, kind: 'edit', target }, data, { mentions, mentionsEverybody });
  }

  append(target: number, data: T, options?: EditOptions): Promise<Receipt> {
    return this.#change({ ...options, kind: 'append', target }, data);
  }

  delete(target: number, options?: EditOptions): Promise<Receipt> {
    return this.#change({ ...options, kind: 'delete', target });
  }

  react(target: number, reaction: string): Promise<Receipt> {
    return this.#change({ kind: 'react', target, reaction });
  }

  /** With `moderator`, it removes the reaction for all users. */
  unreact(target: number, reaction: string, options?: Pick<Change, 'moderator'>): Promise<Receipt> {
    return this.#change({ ...options, kind: 'unreact', target, reaction });
  }

  /**
   * Marks a message and all before it as read; by default the last. A room and its threads share one marker. It waits
   * out a marker interval.
   */
  async markRead(target = this.messages.at(-1)?.serial ?? 0): Promise<void> {
    const clears = this.#mayBeMarked && this.read > 0;
    if (target > this.read || clears) {
      this.#mayBeMarked = false;
      await this.#change({ kind: 'read', target: Math.max(target, this.read) });
    }
  }

  close(): void {
    this.#closed = true;
    this.#expiry.clear();
    this.#closing.reject(closedError());
    this.options.signal?.removeEventListener('abort', this.#abort);
    this.#subscription?.close();
  }

  /** The page comes first, since it needs no other region, unless only a subscriber may read it. */
  async #open(): Promise<void> {
    if (!this.options.token) {
      try {
        this.#subscribe((await this.#loader.load(placeOf(this.options), false)).position);
        return;
      } catch (failure) {
        if (toError(failure).code !== ErrorCode.permissionDenied) {
          throw failure;
        }
      }
    }
    await this.#subscribe().started;
    await this.#loader.load(placeOf(this.options), false);
  }

  #subscribe(after?: Position): Subscription {
    if (this.#closed) {
      throw closedError();
    }
    const { token, onJoin, onLeave, onMessage, onViewers } = this.options;
    const { everyChange = Boolean(onMessage ?? onJoin ?? onLeave) } = this.options;
    const { behindMax = everyChange || !this.options.messagesMax ? 0 : BEHIND_MAX_DEFAULT } = this.options;
    const options: SummaryOptions<T> = {
      after, token, onJoin, onLeave,
      summaries: { every_change: everyChange, behind_max: behindMax, count_viewers: onViewers !== undefined },
      onMessage: (message) => this.#received(message),
      onSummary: (summary) => this.#summarised(summary),
      onReset: (position) => void this.#reload(position),
      onError: (error) => this.#ended(error),
    };
    this.#events.startAfter(after?.serial ?? 0);
    return (this.#subscription = this.skein.subscribe(this.channel, options));
  }

  #ended(error: SkeinError): void {
    if (error.code === ErrorCode.notParticipant) {
      this.#closing.reject(error);
      this.close();
    }
    notify(this.options.onError, error);
  }

  async #reload({ serial }: Position): Promise<void> {
    this.#resets++;
    this.#events.startAfter(serial);
    this.#events.summarised({ outdated: true });
    const around = this.hasNewer ? this.messages[this.messages.length >> 1]?.serial : undefined;
    const error = await this.#retry(() => this.#loader.load({ around }, true));
    if (error && !this.#closed) {
      this.close();
      notify(error.code === ErrorCode.closed ? undefined : this.options.onError, error);
    }
    this.#resets--;
    this.#updated();
  }

  /** One at a time. If the user may no longer read history, the room goes on with what the subscription brings. */
  async #refresh(): Promise<void> {
    this.#outdated = true;
    if (!this.#refreshing) {
      this.#refreshing = true;
      const isCurrent = (epoch?: string) => epoch === this.#subscription?.position?.epoch;
      while (this.#outdated && !this.#closed) {
        this.#outdated = false;
        await this.#retry(() => this.#loader.refresh(isCurrent));
        this.#updated();
      }
      this.#refreshing = false;
    }
  }

  /** Returns an error that a retry cannot fix. */
  async #retry(load: () => Promise<unknown>): Promise<SkeinError | undefined> {
    for (let failures = 0; !this.#closed; failures++) {
      try {
        await load();
        break;
      } catch (failure) {
        if (!toError(failure).temporary) {
          return toError(failure);
        }
      }
      await sleep(backoffMs(failures, RETRY_MS_MAX));
    }
    return undefined;
  }

  #received(message: Message<T>): void {
    if (!message.ephemeral) {
      this.#update((transcript) => transcript.apply(message));
    }
    this.#events.received(message);
    notify(this.options.onMessage, message);
  }

  #summarised(summary: Summary): void {
    this.#update((transcript) => transcript.applySummary(summary));
    this.#events.summarised(summary);
    if (summary.viewers) {
      notify(this.options.onViewers, summary.viewers);
    }
    if (summary.outdated) {
      void this.#refresh();
    }
  }

  #update(update: (transcript: Transcript<T>) => void): void {
    this.#loader.update(update);
    this.#updated();
  }

  #updated({ opened = false } = {}): void {
    const { transcript } = this.#loader;
    const shown = this.#shown;
    if (this.#closed || this.#resets > 0 || !(shown ?? opened)) {
      return;
    }
    this.#scheduleExpiry(transcript?.soonestExpiry ?? Infinity);
    if (shown?.transcript !== transcript || shown?.revision !== transcript?.revision) {
      this.#shown = { transcript, revision: transcript?.revision, size: transcript?.size ?? 0 };
      if (shown && this.#shown.size < shown.size && this.#loader.isShort) {
        void this.#retry(() => this.#loader.refill()).then(() => this.#updated());
      }
      notify(shown && this.options.onUpdate, this);
    }
  }

  #scheduleExpiry(atMs: number): void {
    if (atMs < this.#expiryAtMs) {
      this.#expiryAtMs = atMs;
      this.#expiry.set(Math.min(atMs - performance.now(), TIMER_MS_MAX), () => {
        this.#expiryAtMs = Infinity;
        this.#update((transcript) => transcript.expire());
      });
      this.#expiry.unref();
    }
  }

  /** A subscription that resumes in a new epoch has proved that its messages are part of it. */
  async #change(change: Change, data?: T, mentions?: Mentions): Promise<Receipt> {
    const epoch = (this.#resets === 0 ? this.#subscription?.position?.epoch : undefined) ?? this.#loader.epoch;
    const receipt = await this.skein.change(this.channel, { ...change, epoch }, data, mentions);
    if (receipt.epoch === epoch && !MAY_BE_NORMALIZED.test(change.reaction ?? '')) {
      // The user sees their own reaction without waiting for the next summary.
      this.#update((transcript) => transcript.applyOwn({ ...change, offset: receipt.serial }));
    }
    return receipt;
  }
}

function placeOf({ around, at, firstUnread }: Place): Place {
  return { around, at, firstUnread };
}

function closedError(): SkeinError {
  return new SkeinError(ErrorCode.closed, 'the room is closed');
}
