import { check } from './errors.js';

/** Each role includes the ones before it. */
export type RoomRole = 'member' | 'moderator' | 'owner';

export type RoomAction =
  | 'create' | 'update' | 'open_direct' | 'join' | 'leave' | 'mark_unread'
  | 'add' | 'remove' | 'set_role' | 'mute' | 'ban' | 'unban' | 'forget';

/** What to do to a room or to one of its participants, in a namespace with participants. */
export interface RoomChange {
  action: RoomAction;
  /** Whom it concerns. Not with `create`, `update`, `join`, `leave` and `mark_unread`, which concern the author. */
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
}

export interface WireRoomChange extends Omit<RoomChange, 'muteMs' | 'hideHistory'> {
  mute_ms?: number;
  hide_history?: boolean;
}

const FIELDS = ['action', 'user', 'role', 'muteMs', 'open', 'hideHistory', 'description'];

/** A misspelt field is refused, because it might be meant to hide something. The gateway checks the values. */
export function checkRoomChange(change: RoomChange | undefined): asserts change is RoomChange {
  check(typeof change?.action === 'string', 'action', change?.action, 'an action such as create or add');
  const unknown = Object.keys(change).find((field) => !FIELDS.includes(field));
  check(unknown === undefined, 'field', unknown, `only ${FIELDS.join(', ')}`);
  check(change.action !== 'mute' || Number.isSafeInteger(change.muteMs), 'muteMs', change.muteMs, 'an integer');
}

export function toWireRoomChange({ muteMs, hideHistory, ...rest }: RoomChange): WireRoomChange {
  return { ...rest, mute_ms: muteMs, hide_history: hideHistory };
}

export function toRoomChange({ mute_ms: muteMs = 0, hide_history: hideHistory, ...rest }: WireRoomChange): RoomChange {
  return { ...rest, ...(rest.action === 'mute' && { muteMs }), ...(hideHistory !== undefined && { hideHistory }) };
}
