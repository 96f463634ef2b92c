import { notify } from './errors.js';
import type { Message } from './messages.js';
import { type RoomChange, toRoomChange } from './room-change.js';
import type { Summary } from './summary.js';

/** A room change that has taken effect. */
export interface RoomEvent extends RoomChange {
  serial: number;
  /** Who sent it. Absent for a backend that named no user, and sometimes in an incomplete update. */
  author?: string;
}

export interface RoomEvents {
  /** Oldest first. Changes of the room itself can overtake those of participants. */
  events: RoomEvent[];
  /** There may have been others, as in a busy room or around a connect. Read again what depends on them. */
  incomplete: boolean;
}

/** Reports each room change once, whether it arrives as a message, in a summary, or both. */
export class RoomEventFilter {
  /** Up to this serial, a summary has nothing new. */
  #through = 0;

  constructor(private readonly listener: ((update: RoomEvents) => void) | undefined) {}

  /** The application knows the room up to this serial, which may be of a new epoch. */
  startAfter(serial: number): void {
    this.#through = serial;
  }

  received({ serial, author, change }: Message): void {
    if (change?.room) {
      const isNeverSummarised = ['create', 'update', 'delete', 'pin', 'unpin'].includes(change.room.action);
      this.#through = isNeverSummarised ? this.#through : Math.max(this.#through, serial);
      notify(this.listener, { events: [{ ...change.room, serial, author: author?.user }], incomplete: false });
    }
  }

  summarised({ own = [], room_events: shared = [], more_room_events: more = false, outdated = false }: Summary): void {
    const found = new Map<number, RoomEvent>();
    // The shared ones come last, because only they name the author.
    for (const { offset: serial, author, room } of [...own, ...shared] as typeof shared) {
      if (room && serial > this.#through) {
        found.set(serial, { ...toRoomChange(room), serial, author });
      }
    }
    this.#through = Math.max(this.#through, ...found.keys());
    if (found.size > 0 || more || outdated) {
      const events = [...found.values()].sort((one, other) => one.serial - other.serial);
      notify(this.listener, { events, incomplete: more || outdated });
    }
  }
}
