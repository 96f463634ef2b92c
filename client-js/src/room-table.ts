import type { ListedRoom, RoomPage } from './room-pages.js';

/** The beginning of a user's list, without gaps. */
export interface KnownRooms {
  rooms: readonly ListedRoom[];
  hasMore: boolean;
  partial: boolean;
}

/** What one reset of the watch, and the updates and pages after it, have said. */
export class RoomTable {
  next?: string;
  /** The next page has been requested. */
  loading = false;
  /** A page was partial. */
  lacksPage = false;
  #partial = false;
  /** Undefined for a room that the user has left, so that an older page does not bring it back. */
  readonly #rooms = new Map<string, ListedRoom | undefined>();
  /** The last room of the pages. Of those behind it, only the ones that have changed are known. */
  #last?: ListedRoom;

  get known(): KnownRooms {
    const hasMore = this.next !== undefined;
    const rooms = [...this.#rooms.values()]
      .filter((room): room is ListedRoom => !!room && (!hasMore || (!!this.#last && compare(room, this.#last) <= 0)))
      .sort(compare);
    return { rooms, hasMore, partial: this.#partial || this.lacksPage };
  }

  /** The watch outranks a page: if the page is newer, the watch will report that too. */
  addPage({ rooms, next }: RoomPage): void {
    this.addMissing(rooms);
    this.#last = rooms.at(-1) ?? this.#last;
    this.next = next;
  }

  addMissing(rooms: readonly ListedRoom[]): void {
    rooms.filter(({ channel }) => !this.#rooms.has(channel)).forEach((room) => this.#rooms.set(room.channel, room));
  }

  update({ rooms, partial }: RoomPage, removed: readonly string[] = []): void {
    rooms.forEach((room) => this.#rooms.set(room.channel, room));
    removed.forEach((channel) => (this.next ? this.#rooms.set(channel, undefined) : this.#rooms.delete(channel)));
    this.#partial = partial;
  }
}

/** The server's order. */
function compare(one: ListedRoom, other: ListedRoom): number {
  const byName = Number(one.channel > other.channel) - Number(one.channel < other.channel);
  return Number(other.favorite) - Number(one.favorite) || other.activity.getTime() - one.activity.getTime() || byName;
}
