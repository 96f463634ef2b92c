import { Semaphore } from './async.js';
import type { FoldedPage, Place } from './changes.js';
import type { FoldedOptions, HistoryOptions } from './client.js';
import type { OutlinePage } from './summary.js';
import { Transcript } from './transcript.js';

/** Few sizes, so that the viewers of a room ask for the same pages, which the gateway then reads once. */
const OUTLINE_LIMITS = [64, 300];
const LIMIT_DEFAULT = 50;

export interface RoomReads<T> {
  page(options: FoldedOptions): Promise<FoldedPage<T>>;
  outline(options: HistoryOptions): Promise<OutlinePage>;
}

type Update<T> = (transcript: Transcript<T>) => void;

/** Reads pages into a room's transcript, one at a time, and repeats the live updates that a page may lack. */
export class RoomLoader<T> {
  transcript?: Transcript<T>;
  /** Of the first page. */
  epoch?: string;
  /** The message that the first page was read around. */
  anchor?: number;
  /** What has arrived since a page was requested. */
  #arrived?: Update<T>[];
  /** By how many messages older pages have widened the window. */
  #older = 0;
  readonly #loads = new Semaphore(1);

  constructor(
    private readonly reads: RoomReads<T>,
    private readonly options: { user: string; limit?: number; messagesMax?: number; thread?: number },
  ) {}

  /** Applying the update twice must have no further effect. */
  update(update: Update<T>): void {
    this.#arrived?.push(update);
    if (this.transcript) {
      update(this.transcript);
    }
    this.#trim();
  }

  /** Replaces the transcript, and returns the page that it begins with. */
  load(place: Place, consistent: boolean): Promise<FoldedPage<T>> {
    const { user, limit, thread } = this.options;
    return this.#exclusively(async () => {
      const page = await this.#read(this.reads.page({ ...place, limit, consistent }), (first) => {
        this.transcript = new Transcript(user, first, thread);
        this.epoch = first.position.epoch;
        this.anchor = first.anchor;
        this.#older = 0;
      });
      if (page.messages.length === 0) {
        await this.#prepend(consistent);
        this.#older = 0;
      }
      return page;
    });
  }

  loadOlder(consistent: boolean): Promise<void> {
    return this.#exclusively(() => this.#prepend(consistent));
  }

  /** As with older pages, it continues until it has found a message. */
  loadNewer(consistent: boolean): Promise<void> {
    return this.#exclusively(async () => {
      for (let found = 0; found === 0 && this.transcript?.after !== undefined;) {
        const request = this.reads.page({ limit: this.options.limit, after: this.transcript.after, consistent });
        found = (await this.#read(request, (page) => this.transcript?.append(page))).messages.length;
      }
    });
  }

  /** Whether removals have left less than half of a page, although there are older messages. */
  get isShort(): boolean {
    const { limit = LIMIT_DEFAULT, messagesMax = Infinity } = this.options;
    return this.transcript?.before !== undefined && 2 * this.transcript.size < Math.min(limit, messagesMax);
  }

  /** Loads an older page if the room is still short, without widening its window. */
  refill(): Promise<void> {
    return this.#exclusively(async () => {
      const older = this.#older;
      await (this.isShort ? this.#prepend(true) : undefined);
      this.#older = older;
    });
  }

  /**
   * Brings the reactions up to date and drops removed messages, newest first.
   *
   * @param isCurrent whether an epoch is the subscription's
   */
  refresh(isCurrent: (epoch?: string) => boolean): Promise<void> {
    return this.#exclusively(async () => {
      const { transcript } = this;
      let before: number | undefined = (transcript?.after ?? Infinity) + 1;
      while (transcript && before && before > transcript.oldest) {
        const limit = OUTLINE_LIMITS.find((size) => size >= transcript.size) ?? Math.max(...OUTLINE_LIMITS);
        const asked: number | undefined = before === Infinity ? undefined : before;
        let differing: number[] = [];
        const outline: OutlinePage = await this.#read(
          this.reads.outline({ limit, before: asked, consistent: true }),
          (page) => (differing = isCurrent(page.epoch) ? transcript.correct(page, asked) : []),
        );
        await this.#replace(transcript, differing, isCurrent);
        before = outline.before;
      }
    });
  }

  /** Reads the messages with these serials again. */
  async #replace(transcript: Transcript<T>, serials: number[], isCurrent: (epoch?: string) => boolean): Promise<void> {
    for (let left = serials; left.length > 0;) {
      const before = Math.max(...left) + 1;
      const request = this.reads.page({ limit: left.length === 1 ? 1 : LIMIT_DEFAULT, before, consistent: true });
      const take = (read: FoldedPage<T>) => isCurrent(read.position.epoch) && transcript.replace(read, before);
      const page = await this.#read(request, take);
      left = left.filter((serial) => serial < Math.min(page.before ?? 0, before - 1));
    }
  }

  /** A page can be empty because it ended among expired messages, so it continues until it has found one. */
  async #prepend(consistent: boolean): Promise<void> {
    for (let found = 0; found === 0 && this.transcript?.before !== undefined;) {
      const request = this.reads.page({ limit: this.options.limit, before: this.transcript.before, consistent });
      found = (await this.#read(request, (page) => this.transcript?.prepend(page))).messages.length;
      this.#older += found;
    }
  }

  async #read<P>(request: Promise<P>, take: (page: P) => unknown): Promise<P> {
    const arrived: Update<T>[] = (this.#arrived = []);
    const page = await request;
    take(page);
    arrived.forEach((update) => this.transcript && update(this.transcript));
    return page;
  }

  #exclusively<R>(load: () => Promise<R>): Promise<R> {
    return this.#loads.run(async () => {
      try {
        return await load();
      } finally {
        this.#arrived = undefined;
        this.#trim();
      }
    });
  }

  /** Not while a page is loading, which must border on the oldest message. */
  #trim(): void {
    if (!this.#arrived) {
      this.transcript?.trim((this.options.messagesMax ?? Infinity) + this.#older);
    }
  }
}
