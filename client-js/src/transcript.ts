import { type FoldedMessage, type FoldedPage, type Reaction, type Replies, toReplies } from './changes.js';
import type { Message } from './messages.js';
import { Reactions } from './reactions.js';
import type { Outline, OutlinePage, OwnChange, Summary } from './summary.js';

interface Row<T> {
  message: FoldedMessage<T>;
  /** Its text reflects the changes up to this serial. Pages are read at different positions. */
  through: number;
  /** The position of the page or outline that its reactions began with. */
  reacted: number;
  /** Its thread reflects the replies up to this serial. */
  replied: number;
  /** Absent until one has changed since then. */
  reactions?: Reactions;
}

/** Folds a channel's live messages and summaries into its pages. Applying one again has no effect. */
export class Transcript<T> {
  /** The user's read marker. */
  read = 0;
  /** Asks for the next older page; undefined at the beginning of the channel. */
  before: number | undefined;
  /** Asks for the next newer page. Undefined at the end of the channel, where live messages are added. */
  after: number | undefined;
  /** The last serial that it has seen. */
  end: number;
  #rows = new Map<number, Row<T>>();
  #list?: FoldedMessage<T>[];
  /** When the messages with a time to live expire, by `performance.now()`. */
  readonly #expiries = new Map<number, number>();
  #soonestExpiry = Infinity;
  #revision = 0;

  /** @param thread the serial of the message whose replies it holds */
  constructor(private readonly user: string, first: FoldedPage<T>, private readonly thread?: number) {
    this.end = first.position.serial;
    this.after = first.after;
    this.prepend(first);
  }

  /** Oldest first. The array and a changed message are replaced, never modified. It is built only when it is read. */
  get messages(): readonly FoldedMessage<T>[] {
    return (this.#list ??= Array.from(this.#rows.values(), ({ message }) => message));
  }

  get size(): number {
    return this.#rows.size;
  }

  /** The serial of the oldest message. */
  get oldest(): number {
    return this.#rows.keys().next().value ?? Infinity;
  }

  /** Grows whenever the messages or the read marker change. */
  get revision(): number {
    return this.#revision;
  }

  /** No message expires earlier, by `performance.now()`. */
  get soonestExpiry(): number {
    return this.#soonestExpiry;
  }

  prepend({ messages, position, before, read }: FoldedPage<T>): void {
    const older = messages.map((message) => [message.serial, this.#row(message, position.serial)] as const);
    this.#rows = new Map([...older, ...this.#rows]);
    this.#changed();
    this.before = before;
    this.#markRead(read);
  }

  /** The live messages that were passed over, and that follow the last page, must then be applied again. */
  append({ messages, position, after, read }: FoldedPage<T>): void {
    messages.forEach((message) => this.#rows.set(message.serial, this.#row(message, position.serial)));
    this.#changed();
    this.after = after;
    this.end = position.serial;
    this.#markRead(read);
  }

  /** Forgets the oldest messages beyond a count. They become an older page. */
  trim(countMax: number): void {
    for (const serial of this.#rows.size > countMax ? this.#rows.keys() : []) {
      if (this.#rows.size <= countMax) {
        this.before = serial;
        return;
      }
      this.#remove(serial);
    }
  }

  apply(event: Message<T>): void {
    const { serial, change } = event;
    const { end } = this;
    this.end = Math.max(end, serial);
    if (!change) {
      if (event.thread !== this.thread) {
        this.#countReply(event);
      } else if (serial > end && this.after === undefined) {
        const message = { ...event, appends: [], version: serial, edited: undefined, reactions: [] };
        this.#rows.set(serial, this.#row(message, serial));
        this.#changed();
      }
      return;
    }
    const { kind, target, reaction = '' } = change;
    const row = this.#rows.get(target);
    if (kind === 'edit' || kind === 'append') {
      if (row && serial > row.through) {
        Object.assign(row, { message: revised(row.message, event), through: serial });
        this.#changed();
      }
    } else if (kind === 'delete') {
      this.#remove(target);
    } else if (event.author?.user === this.user) {
      this.applyOwn({ ...change, offset: serial });
    } else if (kind === 'react' || kind === 'unreact') {
      this.#react(target, (reactions) => reactions.count(reaction, kind === 'react', serial));
    }
  }

  applyOwn({ offset, kind, target, reaction = '' }: OwnChange): void {
    if (kind === 'read') {
      this.#markRead(target);
    } else if (kind === 'react' || kind === 'unreact') {
      this.#react(target, (reactions) => reactions.countOwn(reaction, kind === 'react', offset));
    }
  }

  applySummary({ removed = [], totals = [], totals_offset: counted = 0, own = [], expiries = [] }: Summary): void {
    removed.forEach(({ first, last }) => this.#within(first, last).forEach((serial) => this.#remove(serial)));
    own.forEach((change) => this.applyOwn(change));
    for (const { offset, reactions: counts = {} } of totals) {
      this.#react(offset, (reactions) => {
        Object.entries(counts).forEach(([reaction, count]) => reactions.setTotal(reaction, count, counted));
      });
    }
    expiries.forEach(({ offset, expires_in_ms: ms }) => this.#expireIn(offset, this.#rows.has(offset) ? ms : 0));
  }

  /**
   * Takes the reactions from an outline, and drops the messages that it lacks.
   *
   * @param before what the outline was requested with
   * @returns the serials of the messages whose text differs, ascending
   */
  correct(page: OutlinePage, before?: number): number[] {
    const { outlines = [], offset: position = 0, before: first = 0, read = 0 } = page;
    const present = new Map(outlines.map((outline) => [outline.offset, outline]));
    this.#markRead(read);
    return this.#within(first, Math.min(position, (before ?? Infinity) - 1)).filter((serial) => {
      const [row, outline] = [this.#rows.get(serial), present.get(serial)];
      if (!row || !outline) {
        this.#remove(serial);
        return false;
      }
      Object.assign(row, { reacted: position, reactions: undefined });
      this.#setReplies(row, toReplies(outline), position);
      this.#setReactions(row, new Reactions(reactionsOf(outline), position).list);
      this.#expireIn(serial, outline.expires_in_ms);
      const { version = serial, appends = 0, edit_offset: edit } = outline;
      const { message } = row;
      return message.version !== version || message.appends.length !== appends || message.editSerial !== edit;
    });
  }

  /** Replaces the messages that a page covers. */
  replace({ messages, position, before: first = 0 }: FoldedPage<T>, before: number): void {
    const present = new Map(messages.map((message) => [message.serial, message]));
    for (const serial of this.#within(first, Math.min(position.serial, before - 1))) {
      const [row, message] = [this.#rows.get(serial), present.get(serial)];
      if (!row || !message) {
        this.#remove(serial);
      } else {
        this.#rows.set(serial, this.#row(message, position.serial));
        this.#changed();
      }
    }
  }

  /** Drops the messages whose time to live has passed. */
  expire(): void {
    const now = performance.now();
    this.#soonestExpiry = Infinity;
    for (const [serial, atMs] of this.#expiries) {
      if (atMs <= now) {
        this.#remove(serial);
      } else {
        this.#soonestExpiry = Math.min(this.#soonestExpiry, atMs);
      }
    }
  }

  /** A range may be one serial, or all that the channel has ever had. */
  #within(first: number, last: number): number[] {
    if (first === last) {
      return this.#rows.has(first) ? [first] : [];
    }
    const serials = [];
    for (const serial of this.#rows.keys()) {
      if (serial > last) {
        break;
      } else if (serial >= first) {
        serials.push(serial);
      }
    }
    return serials;
  }

  #row(message: FoldedMessage<T>, position: number): Row<T> {
    this.#expireIn(message.serial, message.expiresInMs);
    return { message, through: position, reacted: position, replied: position };
  }

  #countReply({ thread = 0, serial, time }: Message<T>): void {
    const row = this.#rows.get(thread);
    if (row && serial > row.replied) {
      this.#setReplies(row, { count: (row.message.replies?.count ?? 0) + 1, last: serial, lastTime: time }, serial);
    }
  }

  #setReplies(row: Row<T>, replies: Replies | undefined, through: number): void {
    const { replies: shown, ...rest } = row.message;
    row.replied = through;
    if (shown?.count !== replies?.count || shown?.last !== replies?.last) {
      row.message = { ...rest, ...(replies && { replies }) };
      this.#changed();
    }
  }

  #expireIn(serial: number, ms: number | undefined): void {
    if (ms) {
      const atMs = Math.min(performance.now() + ms, this.#expiries.get(serial) ?? Infinity);
      this.#expiries.set(serial, atMs);
      this.#soonestExpiry = Math.min(this.#soonestExpiry, atMs);
    }
  }

  #react(serial: number, change: (reactions: Reactions) => void): void {
    const row = this.#rows.get(serial);
    if (row) {
      change((row.reactions ??= new Reactions(row.message.reactions, row.reacted)));
      this.#setReactions(row, row.reactions.list);
    }
  }

  #setReactions(row: Row<T>, reactions: Reaction[]): void {
    const shown = row.message.reactions;
    const isShown = ({ reaction, count, own }: Reaction) =>
      shown.some((each) => each.reaction === reaction && each.count === count && each.own === own);
    if (reactions.length !== shown.length || !reactions.every(isShown)) {
      row.message = { ...row.message, reactions };
      this.#changed();
    }
  }

  #markRead(serial: number): void {
    this.#revision += Number(serial > this.read);
    this.read = Math.max(this.read, serial);
  }

  #remove(serial: number): void {
    this.#expiries.delete(serial);
    if (this.#rows.delete(serial)) {
      this.#changed();
    }
  }

  #changed(): void {
    this.#list = undefined;
    this.#revision++;
  }
}

function reactionsOf({ reactions = {}, own = [] }: Outline): Reaction[] {
  return Object.entries(reactions).map(([reaction, count]) => ({ reaction, count, own: own.includes(reaction) }));
}

/** By the rules of the server's folded history. Only a publish hook can tag the message of a client. */
function revised<T>(message: FoldedMessage<T>, event: Message<T>): FoldedMessage<T> {
  const { data, base64, tags, serial: version, time: edited } = event;
  const keptTags = message.keptTags ?? (message.author?.client ? {} : message.tags);
  const user = event.author?.user ?? '';
  if (event.change?.kind === 'edit') {
    const text = { data, base64, appends: [], version, edited, editSerial: version };
    const result = { ...message, ...text, editor: user, keptTags, tags: { ...keptTags, ...tags } };
    delete result.mentions;
    delete result.mentionsEverybody;
    const { mentions, mentionsEverybody } = event;
    return { ...result, ...(mentions && { mentions }), ...(mentionsEverybody && { mentionsEverybody }) };
  }
  return {
    ...message,
    appends: [...message.appends, data],
    version,
    editor: user === (message.author?.user ?? '') ? message.editor : user,
    keptTags,
    tags: event.author?.client ? { ...message.tags, ...tags } : message.tags,
  };
}
