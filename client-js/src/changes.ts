import { check, type SkeinError, toError } from './errors.js';
import {
  type ChangeKind, copyData, type Message, type Page, type Position, ROOM_KIND, toMessage, toPosition, type WireMessage,
  type WirePosition,
} from './messages.js';
import { checkRoomChange, type RoomChange, toWireRoomChange } from './room-change.js';

/** What to do to an earlier message, in a namespace with changes. */
export interface Change {
  kind: ChangeKind;
  /** The serial of the original message; 0 for a room change. */
  target: number;
  /** With `react` and `unreact`: up to 64 bytes, such as an emoji. */
  reaction?: string;
  /** Rejects with `versionConflict` unless the message has this version. */
  expectedVersion?: number;
  /** The message may be another author's. Needs the permission `delete`. */
  moderator?: boolean;
  /** In which the target was seen, since a restore or a forced recovery may reuse serials. */
  epoch?: string;
  /** Set for a room change, whose `kind` is none of the declared ones. Send one with `rooms.change`. */
  room?: RoomChange;
}

export interface Reaction {
  reaction: string;
  count: number;
  /** Whether the reading user is among them. */
  own: boolean;
}

/** The thread of a message. */
export interface Replies {
  count: number;
  /** The serial of the newest reply. */
  last: number;
  lastTime: Date;
}

/** Where a room opens. Give at most one. If no such message exists, it opens at its end. */
export interface Place {
  /** Around the first message at or after this serial. */
  around?: number;
  /** Around the first message at or after this time. */
  at?: Date;
  /** Around the user's first unread message. */
  firstUnread?: boolean;
}

/** Which page of folded history to read. */
export interface FoldedQuery extends Place {
  /** 1 to 300; 50. */
  limit?: number;
  /** The newest messages below this serial. */
  before?: number;
  /** The oldest messages above this serial. */
  after?: number;
  /** The replies to the message with this serial. Otherwise replies are left out. */
  thread?: number;
  /** Only the room's pinned messages. */
  pinned?: boolean;
}

/** A message with its changes applied. `data` is that of its last edit. */
export interface FoldedMessage<T = unknown> extends Message<T> {
  /** What was appended since then, in order; undefined for a part that is not JSON. */
  appends: T[];
  /** The serial of the last edit or append, or else its own. */
  version: number;
  edited?: Date;
  /** The serial of the last edit. */
  editSerial?: number;
  /** The user of the last edit, or of a later append by somebody other than the author. Empty for a backend. */
  editor?: string;
  /** After an edit or append: the tags that every edit keeps. Those of a publish hook go with their text. */
  keptTags?: Record<string, string>;
  /** Sorted by name. */
  reactions: Reaction[];
  /** In a page: what was left of its time to live, if it has one. */
  expiresInMs?: number;
  /** Absent if it has none. */
  replies?: Replies;
}

export interface FoldedPage<T = unknown> extends Page<T> {
  messages: FoldedMessage<T>[];
  /** The user's read marker; 0 if there is none. */
  read: number;
  /** Asks for the next newer page; absent at the end of the channel, and in a page that was read with `before`. */
  after?: number;
  /** The serial of the message that `around`, `at` or `firstUnread` has found. */
  anchor?: number;
}

export interface Unread {
  channel: string;
  read: number;
  /** Messages after the read marker. Changes and the user's own messages do not count. */
  count: number;
  /** Counting stopped early: at 1,000, or at 100 in a call with more than 100 channels. */
  more: boolean;
  /** The end of the channel when it was counted. */
  position: Position;
  /** Why this channel was not counted, such as a missing permission. The numbers are then 0. */
  error?: SkeinError;
}

export interface WireReplies {
  replies?: number;
  last_reply?: number;
  last_reply_time?: number;
}

export interface WireFolded extends WireMessage, WireReplies {
  version: number;
  edited?: number;
  edit_offset?: number;
  editor?: string;
  kept_tags?: Record<string, string>;
  expires_in_ms?: number;
  appends?: { data?: unknown }[];
  reactions?: { reaction: string; count: number; own?: boolean }[];
}

export interface WireFoldedPage extends WirePosition {
  publications?: WireFolded[];
  before?: number;
  after?: number;
  anchor?: number;
  read?: number;
}

export interface WireUnread {
  counts: (WirePosition & { channel: string; read?: number; unread?: number; more?: boolean; error?: object })[];
}

const TEXT_LENGTH_MAX = 64;

/** A checked copy. A misspelt option is refused, because it might be a condition. */
export function copyChange(change: Change): Change {
  if (change.kind === ROOM_KIND) {
    checkRoomChange(change.room);
    return { kind: ROOM_KIND, target: 0, room: copyData(change.room) as RoomChange };
  }
  const { kind, target, reaction, expectedVersion, moderator, epoch, ...rest } = change;
  const unknown = Object.keys(rest);
  check(unknown.length === 0, 'option', unknown[0], 'only kind, target, reaction, expectedVersion, moderator, epoch');
  check(Number.isSafeInteger(target) && target > 0, 'target', target, 'the serial of a message');
  const isVersion = expectedVersion === undefined || (Number.isSafeInteger(expectedVersion) && expectedVersion > 0);
  check(isVersion, 'expectedVersion', expectedVersion, 'the version of the message');
  const length = reaction?.length ?? 0;
  check(length <= TEXT_LENGTH_MAX, 'reaction', `${length} characters`, `at most ${TEXT_LENGTH_MAX} bytes`);
  const epochLength = epoch?.length ?? 0;
  check(epochLength <= TEXT_LENGTH_MAX, 'epoch', `${epochLength} characters`, 'the epoch of a message');
  return { kind, target, reaction, expectedVersion, moderator, epoch };
}

export function toWireChange({ expectedVersion, room, ...rest }: Change): object {
  return { ...rest, expected_version: expectedVersion, ...(room && { room: toWireRoomChange(room) }) };
}

export function toWireQuery({ at, firstUnread, ...rest }: FoldedQuery): object {
  check(at === undefined || (at instanceof Date && !Number.isNaN(at.getTime())), 'at', at, 'a valid Date');
  return { ...rest, ...(at && { at: Math.max(1, at.getTime()) }), ...(firstUnread && { first_unread: true }) };
}

export function toReplies({ replies: count, last_reply: last = 0, last_reply_time: ms = 0 }: WireReplies) {
  return count ? { count, last, lastTime: new Date(ms) } : undefined;
}

export function toFoldedPage<T>(wire: WireFoldedPage): FoldedPage<T> {
  const messages = (wire.publications ?? []).map(toFoldedMessage<T>);
  const { before, read = 0, after, anchor } = wire;
  const more = { ...(after !== undefined && { after }), ...(anchor !== undefined && { anchor }) };
  return { messages, position: toPosition(wire), before, read, ...more };
}

export function toFoldedMessage<T>(message: WireFolded): FoldedMessage<T> {
  return {
    ...toMessage<T>(message),
    appends: (message.appends ?? []).map(({ data }) => data as T),
    version: message.version,
    edited: message.edited ? new Date(message.edited) : undefined,
    ...(message.version !== message.offset && { editor: message.editor, keptTags: message.kept_tags ?? {} }),
    ...(message.edit_offset !== undefined && { editSerial: message.edit_offset }),
    ...(message.expires_in_ms !== undefined && { expiresInMs: message.expires_in_ms }),
    ...(message.replies !== undefined && { replies: toReplies(message) }),
    reactions: (message.reactions ?? []).map(({ reaction, count, own = false }) => ({ reaction, count, own })),
  };
}

export function toUnread({ counts }: WireUnread): Unread[] {
  return counts.map(({ channel, read = 0, unread = 0, more = false, error, ...end }) => (
    { channel, read, count: unread, more, position: toPosition(end), ...(error && { error: toError(error) }) }));
}
