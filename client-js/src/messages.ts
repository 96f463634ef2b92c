import { check } from './errors.js';
import { type RoomChange, toRoomChange, type WireRoomChange } from './room-change.js';

/** A place in a channel: everything up to and including the serial. */
export interface Position {
  epoch: string;
  serial: number;
}

/** Who published a message, or is in a channel. The gateway sets it, so a client cannot forge it. */
export interface Author {
  /** Empty for a guest. */
  user: string;
  /** The id of the connection. */
  client: string;
  /** From the connection's token or the connect hook. */
  info?: unknown;
  /** From the subscription's token or the subscribe hook. */
  channelInfo?: unknown;
}

export type ChangeKind = 'edit' | 'append' | 'delete' | 'react' | 'unreact' | 'read';

/**
 * The kind of a room change. It occurs only in namespaces with participants, and is not in `ChangeKind`, so that a
 * program that handles each of those still compiles. Test for `change.room` instead.
 */
export const ROOM_KIND = 'room' as string as ChangeKind;

/** Whom a message or an edit mentions. An edit replaces the mentions of its message. */
export interface Mentions {
  /** Up to 50 users. */
  mentions?: readonly string[];
  /** Every participant. A user must moderate the room. */
  mentionsEverybody?: boolean;
}

/** These need a namespace with changes. */
export interface MessageOptions extends Mentions {
  /** The serial of the message that it replies to. */
  thread?: number;
}

export interface SendOptions extends MessageOptions {
  /** The W3C trace context of what caused the message. An invalid one is ignored. */
  traceparent?: string;
}

export interface Message<T = unknown> extends MessageOptions {
  /** 0 for an ephemeral message. */
  serial: number;
  ephemeral: boolean;
  time: Date;
  /** It was published with a time in the past. */
  imported?: boolean;
  data: T;
  /** A payload that is not JSON. `data` is then null. */
  base64?: string;
  /** Absent if a backend published it without naming a user. */
  author?: Author;
  /** Set if it changes an earlier message or the room. Only an edit or an append has meaningful `data`. */
  change?: { kind: ChangeKind; target: number; reaction?: string; room?: RoomChange };
  key?: string;
  tags: Record<string, string>;
}

/** Proof that a quorum has stored a message. */
export interface Receipt extends Position {
  time: Date;
  /** An earlier attempt had stored it. */
  duplicate: boolean;
}

export interface Page<T = unknown> {
  /** Oldest first. */
  messages: Message<T>[];
  /** The end of the channel when the page was read. Subscribe after it. */
  position: Position;
  /** Asks for the next older page; absent at the beginning of the channel. */
  before?: number;
}

/** The gateway's JSON, in which zero and empty fields are left out. */
export interface WirePosition {
  offset?: number;
  epoch?: string;
}

export interface WireMessage extends WirePosition {
  time?: number;
  data?: unknown;
  b64data?: string;
  info?: { user: string; client: string; conn_info?: unknown; chan_info?: unknown };
  key?: string;
  tags?: Record<string, string>;
}

export interface WireReceipt extends WirePosition {
  time: number;
  duplicate?: boolean;
}

export interface WirePage extends WirePosition {
  publications?: WireMessage[];
  before?: number;
}

/** The gateway closes a connection for good after a frame of more than 64 KiB. */
export const DATA_BYTES_MAX = 60 * 1024;
/** A namespace of 64 bytes, a colon and a name of 256. The server checks each part. */
const CHANNEL_LENGTH_MAX = 321;

export function checkChannel(channel: string, field = 'channel'): void {
  const valid = typeof channel === 'string' && channel !== '' && channel.length <= CHANNEL_LENGTH_MAX;
  check(valid, field, channel === '' ? 'empty' : channel, `a name of 1 to ${CHANNEL_LENGTH_MAX} characters`);
}

/** The bytes of its JSON in UTF-8. Jest's jsdom and older versions of React Native have no `TextEncoder`. */
export function sizeOf(data: unknown): number {
  const json = (JSON.stringify(data) as string | undefined) ?? '';
  let bytes = json.length;
  for (let i = 0; i < json.length; i++) {
    const unit = json.charCodeAt(i);
    const isSurrogate = unit >= 0xd800 && unit <= 0xdfff;
    bytes += unit < 0x80 ? 0 : unit < 0x800 || isSurrogate ? 1 : 2;
  }
  return bytes;
}

/** A checked copy, so that every attempt sends the same bytes. */
export function copyData(data: unknown): unknown {
  const json = JSON.stringify(data) as string | undefined;
  check(json !== undefined, 'data', typeof data, 'a JSON value');
  const bytes = sizeOf(data);
  check(bytes <= DATA_BYTES_MAX, 'data', `${bytes} bytes`, `at most ${DATA_BYTES_MAX}`);
  return JSON.parse(json);
}

/** A checked copy; undefined if nothing is set. The gateway checks the values. */
export function copyOptions(options: SendOptions = {}): SendOptions | undefined {
  const { thread, mentions, mentionsEverybody, traceparent, ...rest } = options;
  const unknown = Object.keys(rest);
  check(unknown.length === 0, 'option', unknown[0], 'only thread, mentions, mentionsEverybody, traceparent');
  check(thread === undefined || (Number.isSafeInteger(thread) && thread > 0), 'thread', thread, 'a serial');
  const isSet = [thread, mentions, mentionsEverybody, traceparent].some((value) => value !== undefined);
  return isSet ? (copyData(options) as SendOptions) : undefined;
}

export function toWireOptions({ thread, mentions, mentionsEverybody }: MessageOptions = {}): object {
  return JSON.parse(JSON.stringify({ thread, mentions, mentions_everybody: mentionsEverybody })) as object;
}

export function toPosition(wire: WirePosition): Position {
  return { epoch: wire.epoch ?? '', serial: wire.offset ?? 0 };
}

export function toReceipt(wire: WireReceipt): Receipt {
  return { ...toPosition(wire), time: new Date(wire.time), duplicate: wire.duplicate ?? false };
}

export function toMessage<T>({ offset, time, data, b64data, info, key, tags = {} }: WireMessage): Message<T> {
  const { 'skein-edge-change': kind, 'skein-edge-target': target, 'skein-edge-reaction': reaction, ...rest } = tags;
  const { 'skein-edge-moderator': forAll, 'skein-edge-base64': pushed, 'skein-edge-thread': thread, ...others } = rest;
  const { 'skein-edge-mentions': named, 'skein-edge-everybody': all, 'skein-edge-imported': imported, ...own } = others;
  const room = kind === ROOM_KIND && { room: toRoomChange(data as WireRoomChange) };
  const more = { ...(forAll && { moderator: true }), ...room };
  return {
    serial: offset ?? 0,
    ephemeral: !offset,
    time: new Date(time ?? 0),
    data: (pushed === undefined ? data : null) as T,
    base64: pushed === '' ? undefined : (pushed ?? b64data),
    author: info && { user: info.user, client: info.client, info: info.conn_info, channelInfo: info.chan_info },
    key,
    change: kind ? { kind: kind as ChangeKind, target: Number(target ?? 0), reaction, ...more } : undefined,
    tags: own,
    ...(thread && { thread: Number(thread) }),
    ...(named && { mentions: JSON.parse(named) as string[] }),
    ...(all && { mentionsEverybody: true }),
    ...(imported && { imported: true }),
  };
}

export function toPage<T>(wire: WirePage): Page<T> {
  return { messages: (wire.publications ?? []).map(toMessage<T>), position: toPosition(wire), before: wire.before };
}
