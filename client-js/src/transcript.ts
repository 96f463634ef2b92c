import type { FoldedMessage, FoldedPage, Reaction } from './changes.js';
import type { Message } from './messages.js';

interface Row<T> {
  message: FoldedMessage<T>;
  /** The message reflects the changes up to this serial. Pages are read at different positions. */
  through: number;
}

/** Folds a channel's live messages into its pages. Applying a message again has no effect. */
export class Transcript<T> {
  /** The user's read marker. */
  read = 0;
  /** Asks for the next older page; undefined at the beginning of the channel. */
  before: number | undefined;
  /** The last serial that it has seen. */
  end: number;
  #rows = new Map<number, Row<T>>();
  #list?: FoldedMessage<T>[];

  constructor(private readonly user: string, newest: FoldedPage<T>) {
    this.end = newest.position.serial;
    this.prepend(newest);
  }

  /** Oldest first. The array and a changed message are replaced, never modified. It is built only when it is read. */
  get messages(): readonly FoldedMessage<T>[] {
    return (this.#list ??= Array.from(this.#rows.values(), ({ message }) => message));
  }

  prepend({ messages, position, before, read }: FoldedPage<T>): void {
    const older = messages.map((message) => [message.serial, { message, through: position.serial }] as const);
    this.#rows = new Map([...older, ...this.#rows]);
    this.#list = undefined;
    this.before = before;
    this.read = Math.max(this.read, read);
  }

  /** Forgets the oldest messages beyond a count. They become an older page. */
  trim(countMax: number): void {
    for (const serial of this.#rows.size > countMax ? this.#rows.keys() : []) {
      if (this.#rows.size <= countMax) {
        this.before = serial;
        return;
      }
      this.#rows.delete(serial);
      this.#list = undefined;
    }
  }

  /** Returns whether the messages or the read marker have changed. */
  apply(event: Message<T>): boolean {
    const { serial, change } = event;
    const { end, read } = this;
    this.end = Math.max(end, serial);
    const own = event.author?.user === this.user;
    const row = change && this.#rows.get(change.target);
    if (!change && serial > end) {
      this.#set({ ...event, appends: [], version: serial, edited: undefined, reactions: [] }, serial);
    } else if (change?.kind === 'read') {
      this.read = own ? Math.max(read, change.target) : read;
      return this.read !== read;
    } else if (row && serial > row.through && change.kind === 'delete') {
      this.#rows.delete(change.target);
      this.#list = undefined;
    } else if (row && serial > row.through) {
      this.#set(changed(row.message, event, own), serial);
    } else {
      return false;
    }
    return true;
  }

  #set(message: FoldedMessage<T>, through: number): void {
    this.#rows.set(message.serial, { message, through });
    this.#list = undefined;
  }
}

function changed<T>(message: FoldedMessage<T>, event: Message<T>, own: boolean): FoldedMessage<T> {
  const { kind, reaction = '' } = event.change ?? {};
  switch (kind) {
    case 'edit':
    case 'append':
      return revised(message, event);
    case 'react':
    case 'unreact':
      return { ...message, reactions: counted(message.reactions, reaction, kind === 'react', own) };
    default:
      return message;
  }
}

/** By the rules of the server's folded history. Only a publish hook can tag the message of a client. */
function revised<T>(message: FoldedMessage<T>, event: Message<T>): FoldedMessage<T> {
  const { data, tags, serial: version, time: edited } = event;
  const keptTags = message.keptTags ?? (message.author?.client ? {} : message.tags);
  const user = event.author?.user ?? '';
  if (event.change?.kind === 'edit') {
    return { ...message, data, appends: [], version, edited, editor: user, keptTags, tags: { ...keptTags, ...tags } };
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

/** The shard stores only reactions that change a total, so adding and subtracting is enough. */
function counted(totals: Reaction[], reaction: string, added: boolean, own: boolean): Reaction[] {
  const before = totals.find((total) => total.reaction === reaction) ?? { reaction, count: 0, own: false };
  const after = { reaction, count: before.count + (added ? 1 : -1), own: own ? added : before.own };
  return [...totals.filter((total) => total !== before), after]
    .filter(({ count }) => count > 0)
    .sort((a, b) => (a.reaction < b.reaction ? -1 : 1));
}
