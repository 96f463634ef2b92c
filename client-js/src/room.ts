import { Deferred, Semaphore } from './async.js';
import type { Change, FoldedMessage, FoldedPage } from './changes.js';
import type { Skein } from './client.js';
import { check, ErrorCode, notify, SkeinError, toError } from './errors.js';
import type { Message, Position, Receipt } from './messages.js';
import type { SubscribeOptions, Subscription } from './subscription.js';
import { Transcript } from './transcript.js';

export interface RoomOptions<T> extends Pick<SubscribeOptions, 'token' | 'onError' | 'onJoin' | 'onLeave'> {
  /** The signed-in user, to recognise their reactions and read marker from any device. */
  user: string;
  /** Messages of a page, 1 to 300; 50. */
  limit?: number;
  /** Keeps so many messages, plus as many as `loadOlder` has added. Newer ones push out the oldest. By default, all. */
  messagesMax?: number;
  /** Closes the room, also while it is opening. `openRoom` then rejects with `ErrorCode.closed`. */
  signal?: AbortSignal;
  /** The messages or the read marker have changed. Not called for the first page. */
  onUpdate?: (room: Room<T>) => void;
  /** Gets every live message as it is, including changes, other users' read markers and ephemeral messages. */
  onMessage?: (message: Message<T>) => void;
}

export type EditOptions = Pick<Change, 'expectedVersion' | 'moderator'>;

/** A channel's messages in their present state: a page of folded history, kept up to date by a subscription. */
export class Room<T = unknown> {
  #transcript?: Transcript<T>;
  #subscription?: Subscription;
  #epoch?: string;
  #closed = false;
  /** What has arrived since a page was requested, which the page may or may not reflect. */
  #arrived?: Message<T>[];
  /** The subscription has skipped messages, so the transcript waits for a new page. */
  #resets = 0;
  /** By how many messages `loadOlder` has widened the window. */
  #older = 0;
  readonly #loads = new Semaphore(1);
  readonly #closing = new Deferred<never>();
  readonly #abort = () => this.close();

  private constructor(
    private readonly skein: Skein,
    readonly channel: string,
    private readonly options: RoomOptions<T>,
  ) {}

  /** See {@link Skein.openRoom}. */
  static async open<T>(skein: Skein, channel: string, options: RoomOptions<T>): Promise<Room<T>> {
    check(typeof options.user === 'string', 'user', options.user, 'the name of the signed-in user');
    const { messagesMax = 1, signal } = options;
    check(Number.isSafeInteger(messagesMax) && messagesMax > 0, 'messagesMax', messagesMax, '1 or more');
    const room = new Room(skein, channel, options);
    signal?.addEventListener('abort', room.#abort);
    try {
      if (signal?.aborted) {
        throw closedError();
      }
      await Promise.race([room.#open(), room.#closing.promise]);
      return room;
    } catch (failure) {
      room.close();
      throw failure;
    }
  }

  /** Oldest first. The array and a changed message are replaced, never modified. */
  get messages(): readonly FoldedMessage<T>[] {
    return this.#transcript?.messages ?? [];
  }

  /** The serial through which the user has read, on any device. */
  get read(): number {
    return this.#transcript?.read ?? 0;
  }

  get hasOlder(): boolean {
    return this.#transcript?.before !== undefined;
  }

  /** Adds the page before the oldest message, if there is one. */
  loadOlder(): Promise<void> {
    return this.#loads.run(async () => {
      if (this.hasOlder) {
        await this.#load(this.#transcript?.before);
        this.#updated();
      }
    });
  }

  send(data: T): Promise<Receipt> {
    return this.skein.publish(this.channel, data);
  }

  edit(target: number, data: T, options?: EditOptions): Promise<Receipt> {
    return this.#change({ ...options, kind: 'edit', target }, data);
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

  unreact(target: number, reaction: string): Promise<Receipt> {
    return this.#change({ kind: 'unreact', target, reaction });
  }

  /** Marks a message and all before it as read; by default the last. Every subscriber gets the marker. */
  async markRead(target = this.messages.at(-1)?.serial ?? 0): Promise<void> {
    if (target > this.read) {
      await this.#change({ kind: 'read', target });
    }
  }

  close(): void {
    this.#closed = true;
    this.#closing.reject(closedError());
    this.options.signal?.removeEventListener('abort', this.#abort);
    this.#subscription?.close();
  }

  /** The page comes first, since it needs no other region, unless only a subscriber may read it. */
  async #open(): Promise<void> {
    if (!this.options.token) {
      try {
        this.#subscribe((await this.#load()).position);
        return;
      } catch (failure) {
        if (toError(failure).code !== ErrorCode.permissionDenied) {
          throw failure;
        }
      }
    }
    await this.#subscribe().started;
    await this.#loads.run(() => this.#load());
  }

  #subscribe(after?: Position): Subscription {
    if (this.#closed) {
      throw closedError();
    }
    const { token, onError, onJoin, onLeave } = this.options;
    return (this.#subscription = this.skein.subscribe<T>(this.channel, {
      after, token, onError, onJoin, onLeave,
      onMessage: (message) => this.#received(message),
      onReset: () => void this.#reload(),
    }));
  }

  async #load(before?: number): Promise<FoldedPage<T>> {
    const { limit, user } = this.options;
    const arrived: Message<T>[] = (this.#arrived = []);
    try {
      const page = await this.skein.foldedHistory<T>(this.channel, { limit, before, consistent: this.#resets > 0 });
      if (before === undefined) {
        this.#transcript = new Transcript(user, page);
        this.#epoch = page.position.epoch;
        this.#older = 0;
      } else {
        this.#transcript?.prepend(page);
        this.#older += page.messages.length;
      }
      arrived.forEach((message) => this.#transcript?.apply(message));
      return page;
    } finally {
      this.#arrived = undefined;
      this.#trim();
    }
  }

  /** Not while a page is loading, which must border on the oldest message. */
  #trim(): void {
    if (!this.#arrived) {
      this.#transcript?.trim((this.options.messagesMax ?? Infinity) + this.#older);
    }
  }

  async #reload(): Promise<void> {
    this.#resets++;
    while (!this.#closed) {
      try {
        await this.#loads.run(() => this.#load());
        this.#resets--;
        this.#updated();
        return;
      } catch (failure) {
        const error = toError(failure);
        if (!error.temporary) {
          this.close();
          notify(error.code === ErrorCode.closed ? undefined : this.options.onError, error);
        }
      }
    }
  }

  #received(message: Message<T>): void {
    if (!message.ephemeral) {
      this.#arrived?.push(message);
      const changed = this.#transcript?.apply(message);
      this.#trim();
      if (changed && this.#resets === 0) {
        this.#updated();
      }
    }
    notify(this.options.onMessage, message);
  }

  #updated(): void {
    notify(this.#closed ? undefined : this.options.onUpdate, this);
  }

  /** A subscription that resumes in a new epoch has proved that its messages are part of it. */
  #change(change: Change, data?: T): Promise<Receipt> {
    const epoch = (this.#resets === 0 ? this.#subscription?.position?.epoch : undefined) ?? this.#epoch;
    return this.skein.change(this.channel, { ...change, epoch }, data);
  }
}

function closedError(): SkeinError {
  return new SkeinError(ErrorCode.closed, 'the room is closed');
}
