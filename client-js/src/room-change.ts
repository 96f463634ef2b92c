import { check } from './errors.js';

/** Each role includes the ones before it. */
export type RoomRole = 'member' | 'moderator' | 'owner';

export type RoomAction =
  | 'create' | 'update' | 'delete' | 'pin' | 'unpin' | 'open_direct' | 'join' | 'leave' | 'mark_unread' | 'prefer'
  | 'add' | 'remove' | 'set_role' | 'hand_over' | 'mute' | 'ban' | 'unban' | 'forget';

/** What to do to a room or to one of its participants, in a namespace with participants. */
export interface RoomChange {
  action: RoomAction;
  /** Whom it concerns. Not with an action on the room itself, or one that concerns its author. */
  user?: string;
  /** With `set_role`, and optionally with `add`. */
  role?: RoomRole;
  /** With `mute`: for how long, at most a year. 0 ends a mute. */
  muteMs?: number;
  /** With `create` and `update`: any user may join. A new room is private unless this is set. */
  open?: boolean;
  /** With `create` and `update`: users who join from now on see only what follows. */
  hideHistory?: boolean;
  /** With `create` and `update`: a JSON value of at most 2 KiB. */
  description?: unknown;
  /** With `create` and `update`: the least time between two messages of a member, at most 6 hours. */
  slowModeMs?: number;
  /** With `create` and `update`: members may only read and react. */
  moderatorsOnly?: boolean;
  /** With `update`: rejects with `versionConflict` unless the room has this version. */
  expectedVersion?: number;
  /** With `pin` and `unpin`: the serial of the message. */
  message?: number;
  /** With `leave`: no other user may add the author again. */
  stayOut?: boolean;
  /** With `prefer`: the room comes before the others in the author's list. */
  favorite?: boolean;
  /** With `prefer`: only the room's mentions count towards the author's totals. */
  silenced?: boolean;
}

/** The same with the gateway's names. */
export type WireRoomChange = Pick<RoomChange, 'action'>;

const FIELDS = [
  'action', 'user', 'role', 'muteMs', 'open', 'hideHistory', 'description', 'slowModeMs', 'moderatorsOnly',
  'expectedVersion', 'message', 'stayOut', 'favorite', 'silenced',
];

/** A misspelt field is refused, because it might be meant to hide something. The gateway checks the values. */
export function checkRoomChange(change: RoomChange | undefined): asserts change is RoomChange {
  check(typeof change?.action === 'string', 'action', change?.action, 'an action such as create or add');
  const unknown = Object.keys(change).find((field) => !FIELDS.includes(field));
  check(unknown === undefined, 'field', unknown, `only ${FIELDS.join(', ')}`);
  check(change.action !== 'mute' || Number.isSafeInteger(change.muteMs), 'muteMs', change.muteMs, 'an integer');
}

export function toWireRoomChange(change: RoomChange): WireRoomChange {
  return renamed(change, (name) => name.replace(/[A-Z]/g, (capital) => `_${capital.toLowerCase()}`));
}

export function toRoomChange(wire: WireRoomChange): RoomChange {
  const change = renamed(wire, (name) => name.replace(/_[a-z]/g, (pair) => pair.slice(1).toUpperCase()));
  return wire.action === 'mute' ? { muteMs: 0, ...change } : change;
}

function renamed(change: WireRoomChange, rename: (name: string) => string): WireRoomChange {
  return Object.fromEntries(Object.entries(change).map(([name, value]) => [rename(name), value])) as WireRoomChange;
}
