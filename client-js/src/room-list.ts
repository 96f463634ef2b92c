import { Deferred } from './async.js';
import type { Skein } from './client.js';
import { check, ErrorCode, notify, SkeinError } from './errors.js';
import type { ListedRoom } from './room-pages.js';
import type { KnownRooms } from './room-table.js';
import { PAGE_ROOMS_MAX, type RoomWatch, type WatchListener } from './room-watch.js';

const LIMIT_DEFAULT = 30;

/** A snapshot and its changed rooms are replaced, never modified. */
export interface RoomListSnapshot<T = unknown, D = unknown> {
  /** Latest activity first. */
  readonly rooms: readonly ListedRoom<T, D>[];
  /** The first page has not arrived. */
  readonly loading: boolean;
  readonly hasMore: boolean;
  /** A shard is unavailable, so rooms may be missing or outdated. The list corrects itself when the shard is back. */
  readonly partial: boolean;
}

export interface RoomListOptions<T = unknown, D = unknown> {
  /** How many rooms it shows at first, and how many `loadMore` adds: 1 to 100; 30. */
  limit?: number;
  /** Gets each new snapshot, including the first page. */
  onUpdate?: (snapshot: RoomListSnapshot<T, D>) => void;
  /** Any room of the user may have changed, also one beyond the list. */
  onActivity?: () => void;
  /** The gateway has refused or ended the list, or has closed the client. */
  onError?: (error: SkeinError) => void;
}

export const LOADING: RoomListSnapshot<never, never> = { rooms: [], loading: true, hasMore: false, partial: false };

/** The user's most recently active rooms, kept up to date. `T` is the type of messages, and `D` of descriptions. */
export class RoomList<T = unknown, D = unknown> {
  #snapshot: RoomListSnapshot<T, D> = LOADING;
  /** Settled unless the list waits for a page. */
  #filled = new Deferred<undefined>();
  /** Resolves when the first page is there. Rejects if the list ends before. */
  readonly ready: Promise<void> = this.#filled.promise;
  #size: number;
  #waiting = true;
  #error?: SkeinError;
  readonly #limit: number;
  readonly #listener: WatchListener = {
    size: () => this.#size,
    show: (known, delayed) => this.#show(known, delayed),
    end: (error) => this.#end(error),
  };

  /** See {@link Skein.watchRooms}. */
  constructor(
    private readonly skein: Skein,
    private readonly watch: RoomWatch,
    private readonly options: RoomListOptions<T, D>,
  ) {
    const { limit = LIMIT_DEFAULT } = options;
    check(Number.isInteger(limit) && limit > 0 && limit <= PAGE_ROOMS_MAX, 'limit', limit, `1 to ${PAGE_ROOMS_MAX}`);
    this.#size = this.#limit = limit;
    watch.add(this.#listener);
  }

  get snapshot(): RoomListSnapshot<T, D> {
    return this.#snapshot;
  }

  /** Makes the list longer by a page, if there is one. A call while a page is loading waits for that page. */
  async loadMore(): Promise<void> {
    if (this.#error) {
      throw this.#error;
    }
    if (this.#snapshot.hasMore && !this.#waiting) {
      this.#size += this.#limit;
      this.#waiting = true;
      this.#filled = new Deferred();
      this.watch.refresh();
    }
    await this.#filled.promise;
  }

  /** Marks a room as read as far as the list shows it. Unlike `Room.markRead`, this always clears `markedUnread`. */
  async markRead(channel: string): Promise<void> {
    const position = this.#snapshot.rooms.find((room) => room.channel === channel)?.position;
    check(position !== undefined, 'channel', channel, 'a room of this list');
    check(position.serial > 0, 'channel', channel, 'a room whose history the token may read');
    await this.skein.change(channel, { kind: 'read', target: position.serial, epoch: position.epoch });
  }

  /** Sets `markedUnread` on all of the user's devices. Await an earlier `markRead`, which it could overtake. */
  async markUnread(channel: string): Promise<void> {
    await this.skein.rooms.change(channel, { action: 'mark_unread' });
  }

  close(): void {
    this.#end(new SkeinError(ErrorCode.closed, 'the list is closed'));
  }

  /** While a page is on its way and not delayed, the list keeps its snapshot rather than shrink and grow again. */
  #show(known: KnownRooms, delayed: boolean): void {
    notify(this.options.onActivity, undefined);
    const shown = this.#snapshot;
    const rooms = known.rooms.slice(0, this.#size) as ListedRoom<T, D>[];
    const hasMore = known.hasMore || known.rooms.length > rooms.length;
    const isShown = rooms.length === shown.rooms.length && rooms.every((room, i) => room === shown.rooms[i]);
    if (delayed || !known.hasMore || rooms.length === this.#size) {
      this.#waiting = false;
      this.#filled.resolve(undefined);
    } else if (shown.loading || rooms.length < shown.rooms.length) {
      return;
    }
    if (shown.loading || !isShown || hasMore !== shown.hasMore || known.partial !== shown.partial) {
      this.#snapshot = { rooms: isShown ? shown.rooms : rooms, loading: false, hasMore, partial: known.partial };
      notify(this.options.onUpdate, this.#snapshot);
    }
  }

  #end(error: SkeinError): void {
    if (!this.#error) {
      this.#error = error;
      this.watch.remove(this.#listener);
      this.#filled.reject(error);
      notify(error.code === ErrorCode.closed ? undefined : this.options.onError, error);
    }
  }
}
