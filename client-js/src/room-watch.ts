import { backoffMs, Semaphore, Timer } from './async.js';
import type { Connection } from './connection.js';
import { ErrorCode, type SkeinError, toError } from './errors.js';
import { toRoomPage, type WireRoomPage } from './room-pages.js';
import { type KnownRooms, RoomTable } from './room-table.js';
import type { Rooms } from './rooms.js';

export const PAGE_ROOMS_MAX = 100;
const RETRY_MS_MAX = 5_000;
/** Others can remove the user from rooms, so the rooms that take their places come at the rate of a watch. */
const REFILL_BYTES_PER_MS = 2;

interface Push extends WireRoomPage {
  skein_rooms?: string;
  id?: number;
  reset?: boolean;
  removed?: string[];
  error?: object;
}

export interface WatchListener {
  /** How many rooms it wants. */
  size(): number;
  /** @param delayed whether the rooms that replace removed ones have to wait */
  show(known: KnownRooms, delayed: boolean): void;
  end(error: SkeinError): void;
}

/**
 * The one watch that a gateway allows for a namespace, shared by the client's lists. It starts again on each new
 * connection, and reads as many pages as the longest list needs.
 */
export class RoomWatch {
  readonly #listeners = new Set<WatchListener>();
  /** Over HTTP, a command can overtake the one before it. */
  readonly #commands = new Semaphore(1);
  readonly #retry = new Timer();
  readonly #refillPause = new Timer();
  #refillPausing = false;
  /** The most rooms that the lists have wanted and had since the last reset. */
  #filled = 0;
  #connection?: Connection;
  /** Of the last command. Pushes with another are outdated. */
  #id = 0;
  #failures = 0;
  #table?: RoomTable;
  /** They stay while their shard is unavailable, so that an outage does not empty a sidebar. */
  #shown: KnownRooms['rooms'] = [];
  readonly #onMessage = ({ data }: { data: unknown }) => this.#pushed(Object(data) as Push);

  constructor(
    private readonly namespace: string,
    private readonly rooms: Rooms,
  ) {}

  add(listener: WatchListener): void {
    this.#listeners.add(listener);
    if (this.#listeners.size === 1) {
      this.#restart();
    } else {
      queueMicrotask(() => this.refresh());
    }
  }

  remove(listener: WatchListener): void {
    if (this.#listeners.delete(listener) && this.#listeners.size === 0) {
      this.#shown = [];
      this.#restart();
    }
  }

  attach(connection: Connection | undefined): void {
    if (connection !== this.#connection) {
      this.#connection?.sdk.off('message', this.#onMessage);
      this.#connection = connection;
      connection?.sdk.on('message', this.#onMessage);
      if (this.#listeners.size > 0) {
        this.#restart();
      }
    }
  }

  end(error: SkeinError): void {
    [...this.#listeners].forEach((listener) => listener.end(error));
  }

  /** Offers the known rooms to each list, and reads a page if one needs more. */
  refresh(): void {
    const table = this.#table;
    if (table) {
      const { known } = table;
      this.#shown = known.rooms;
      const delayed = this.#refillPausing && this.#size <= this.#filled;
      this.#listeners.forEach((listener) => listener.show(known, delayed));
      if (!known.hasMore || known.rooms.length >= this.#size) {
        this.#filled = this.#size;
        this.#failures = known.partial ? this.#failures : 0;
      } else if (this.#size > this.#filled) {
        void this.#loadPage(table, this.#size - known.rooms.length);
      } else if (!this.#refillPausing) {
        void this.#loadPage(table, 1, true);
      }
    }
  }

  get #size(): number {
    return Math.max(0, ...[...this.#listeners].map((listener) => listener.size()));
  }

  /** Replaces the gateway's watch, or ends it if there is no list. */
  #restart(): void {
    const [id, connection] = [++this.#id, this.#connection];
    const limit = Math.min(this.#size, PAGE_ROOMS_MAX);
    const request = { namespace: this.namespace, id, limit, stop: limit === 0 };
    this.#table = undefined;
    this.#retry.clear();
    this.#commands
      .run(async () => id === this.#id && connection?.call('skein.watch_rooms', request))
      .catch((failure: unknown) => id === this.#id && this.#failed(toError(failure)));
  }

  #pushed(push: Push): void {
    if (push.skein_rooms !== this.namespace || push.id !== this.#id) {
      return;
    }
    if (push.error) {
      this.#endedByGateway(toError(push.error));
      return;
    }
    const page = toRoomPage(push);
    if (push.reset) {
      this.#table = new RoomTable();
      this.#filled = 0;
      this.#table.addPage(page);
      this.#table.addMissing(page.partial ? this.#shown : []);
    }
    this.#table?.update(page, push.removed);
    this.refresh();
  }

  async #loadPage(table: RoomTable, wanted: number, isRefill = false): Promise<void> {
    if (table.loading) {
      return;
    }
    table.loading = true;
    const options = { after: table.next, limit: Math.min(wanted, PAGE_ROOMS_MAX), consistent: true };
    const page = await this.rooms.list(this.namespace, options).catch(toError);
    if (table !== this.#table) {
      return;
    }
    if (page instanceof Error) {
      this.#failed(page);
      return;
    }
    table.addPage(page);
    table.loading = false;
    if (isRefill) {
      this.#pauseRefills(JSON.stringify(page.rooms).length);
    }
    if (page.partial && !table.lacksPage) {
      // The watch reads other replicas, so it may never notice that the shard was away.
      table.lacksPage = true;
      this.#restartLater();
    }
    this.refresh();
  }

  #pauseRefills(bytes: number): void {
    this.#refillPausing = true;
    this.#refillPause.set(bytes / REFILL_BYTES_PER_MS, () => {
      this.#refillPausing = false;
      this.refresh();
    });
    this.#refillPause.unref();
  }

  /**
   * A pushed `tooManyRequests` is no rate limit, which would refuse the command. The user has too many watches, or the
   * node lacks memory for this one. Either can last indefinitely, so the application must be told.
   */
  #endedByGateway(error: SkeinError): void {
    if (error.code === ErrorCode.tooManyRequests) {
      this.end(error);
    } else {
      this.#failed(error);
    }
  }

  #failed(error: SkeinError): void {
    if (error.temporary) {
      this.#restartLater();
    } else {
      this.end(error);
    }
  }

  #restartLater(): void {
    if (this.#connection && !this.#connection.error) {
      this.#retry.set(backoffMs(this.#failures++, RETRY_MS_MAX), () => this.#restart());
      this.#retry.unref();
    }
  }
}
