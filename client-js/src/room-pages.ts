// What the reads of rooms return, and the gateway's JSON for it, which leaves out zero and empty fields.
import { type FoldedMessage, toFoldedMessage, type WireFolded } from './changes.js';
import { type Position, toPosition, type WirePosition } from './messages.js';
import type { RoomRole } from './room-change.js';

export interface Participant {
  user: string;
  /** Absent for a banned user. */
  role?: RoomRole;
  /** The serial at which they became a participant. */
  joined: number;
  /** The first serial that they may read: 1, unless the room hid its history when they joined. 0 for a banned user. */
  first: number;
  /** Absent unless they were muted when this was read. */
  mutedUntil?: Date;
  /** Their read marker; 0 if there is none. */
  read: number;
}

/** A room as one user sees it. `D` is the type of its description. */
export interface RoomDetails<D = unknown> {
  channel: string;
  /** Any user may join. */
  open: boolean;
  /** Users who join see only what follows. */
  hideHistory: boolean;
  /** A conversation of two users. */
  direct: boolean;
  /** In a direct conversation: the other user, unless they were erased. */
  directWith?: string;
  /** For a backend that names no user: both users of a direct conversation, unless one was erased. */
  directUsers?: string[];
  /** In a direct conversation: the other user has blocked this one. */
  blocked: boolean;
  /** In a direct conversation: this user has blocked the other. */
  blocking: boolean;
  /** The least time between two messages of a member, apart from the namespace's. */
  slowModeMs: number;
  /** Members may only read and react. */
  moderatorsOnly: boolean;
  /** Changes whenever a setting or the description does. */
  version: number;
  /** The serials of the pinned messages, ascending. Only `describe` has them. */
  pins: number[];
  /** Users can write it, so do not rely on its shape unless a publish hook checks that. */
  description?: D;
  /** How many there are. */
  participants: number;
  /** Absent if the user is not a participant. */
  own?: Participant;
  /** The end of the room when it was read. */
  position: Position;
}

/** A room in a user's list. */
export interface ListedRoom<T = unknown, D = unknown> extends RoomDetails<D> {
  /** When its last message was published or the user joined, whichever is later. */
  activity: Date;
  /** Without reactions. */
  lastMessage?: FoldedMessage<T>;
  /** That message has more than 4 KiB or 64 appends, so its content is left out. */
  lastMessageOmitted: boolean;
  /** Other users' messages after the read marker. */
  unread: number;
  /** Counting stopped early: at 100, or after 500 messages including the user's own. */
  moreUnread: boolean;
  /** Set by `mark_unread`, until the user's next read marker. */
  markedUnread: boolean;
  /** Unread messages and replies that mention the user or everybody; exact up to 1,000. */
  mentions: number;
  /** The oldest of them. Pass it to `openRoom`. */
  firstMention?: { around: number; thread?: number };
  favorite: boolean;
  silenced: boolean;
}

export interface DirectoryPage<D = unknown> {
  /** By name. */
  rooms: Omit<RoomDetails<D>, 'position'>[];
  /** Pass it as `after` for the next page; absent on the last. */
  next?: string;
}

/** What a user has not read in all their rooms. */
export interface Totals {
  /** Messages in the rooms that are not silenced. */
  unread: number;
  mentions: number;
  /** Rooms that add to either, or are marked as unread. */
  rooms: number;
  /** A room has more unread messages than a list counts. */
  moreUnread: boolean;
  /** A shard was unavailable, so rooms may be missing. */
  partial: boolean;
}

export interface RoomPage<T = unknown, D = unknown> {
  /** Favorites first, then by latest activity. */
  rooms: ListedRoom<T, D>[];
  /** Pass it as `after` for the next page; absent on the last. */
  next?: string;
  /** A shard was unavailable, so rooms may be missing. */
  partial: boolean;
}

export interface ParticipantPage {
  /** By name. With `seen` or `banned`, a page may be empty and still have `next`. */
  participants: Participant[];
  next?: string;
  /** The end of the room when it was read. */
  position: Position;
}

export interface ReactionPage {
  /** Oldest reaction first. A page may be empty and still have `next`. */
  users: string[];
  next?: number;
}

interface WireParticipant extends Pick<Participant, 'user' | 'role'> {
  joined_offset?: number;
  first_offset?: number;
  muted_until?: number;
  read?: number;
}

export interface WireRoom extends WirePosition {
  room: Partial<Pick<RoomDetails, 'open' | 'direct' | 'description' | 'participants' | 'version' | 'pins'>>
    & Partial<Pick<RoomDetails, 'blocked' | 'blocking'>>
    & { channel: string; hide_history?: boolean; direct_with?: string; own?: WireParticipant }
    & { slow_mode_ms?: number; moderators_only?: boolean; direct_users?: string[] };
}

export type WireTotals = Partial<Omit<Totals, 'moreUnread'> & { more_unread: boolean }>;

interface WireListedRoom extends WireRoom {
  activity?: number;
  last_message?: WireFolded;
  last_message_omitted?: boolean;
  unread?: number;
  more_unread?: boolean;
  marked_unread?: boolean;
  mentions?: number;
  first_mention?: number;
  first_mention_thread?: number;
  favorite?: boolean;
  silenced?: boolean;
}

export interface WireRoomPage {
  rooms?: WireListedRoom[];
  next?: string;
  partial?: boolean;
}

export interface WireParticipantPage extends WirePosition {
  participants?: WireParticipant[];
  next?: string;
}

export function toRoomDetails<D>(wire: WireRoom): RoomDetails<D> {
  const { channel, open = false, hide_history: hideHistory = false, direct = false, participants = 0 } = wire.room;
  const { direct_with: directWith, description, own, blocked = false, blocking = false } = wire.room;
  const { slow_mode_ms: slowModeMs = 0, moderators_only: moderatorsOnly = false, version = 0, pins = [] } = wire.room;
  return {
    channel, open, hideHistory, direct, directWith, participants, blocked, blocking, slowModeMs, moderatorsOnly,
    version, pins,
    ...(wire.room.direct_users && { directUsers: wire.room.direct_users }),
    description: description as D,
    own: own && toParticipant(own),
    position: toPosition(wire),
  };
}

export function toRoomPage<T, D>({ rooms = [], next, partial = false }: WireRoomPage): RoomPage<T, D> {
  return { rooms: rooms.map(toListedRoom<T, D>), next, partial };
}

export function toTotals(wire: WireTotals): Totals {
  const { unread = 0, mentions = 0, rooms = 0, more_unread: moreUnread = false, partial = false } = wire;
  return { unread, mentions, rooms, moreUnread, partial };
}

export function toParticipantPage({ participants = [], next, ...end }: WireParticipantPage): ParticipantPage {
  return { participants: participants.map(toParticipant), next, position: toPosition(end) };
}

function toListedRoom<T, D>(wire: WireListedRoom): ListedRoom<T, D> {
  return {
    ...toRoomDetails<D>(wire),
    activity: new Date(wire.activity ?? 0),
    lastMessage: wire.last_message && toFoldedMessage<T>(wire.last_message),
    lastMessageOmitted: wire.last_message_omitted ?? false,
    unread: wire.unread ?? 0,
    moreUnread: wire.more_unread ?? false,
    markedUnread: wire.marked_unread ?? false,
    mentions: wire.mentions ?? 0,
    firstMention: wire.first_mention ? { around: wire.first_mention, thread: wire.first_mention_thread } : undefined,
    favorite: wire.favorite ?? false,
    silenced: wire.silenced ?? false,
  };
}

function toParticipant(wire: WireParticipant): Participant {
  const { user, role, joined_offset: joined = 0, first_offset: first = 0, muted_until: until, read = 0 } = wire;
  return { user, role, joined, first, mutedUntil: until ? new Date(until) : undefined, read };
}
