// Summaries and outlines in the gateway's JSON, which leaves out zero and empty fields.
import type { WireReplies } from './changes.js';
import type { WirePosition } from './messages.js';
import type { WireRoomChange } from './room-change.js';
import type { SubscribeOptions } from './subscription.js';

/** A folded message without what its author wrote. */
export interface Outline extends WireReplies {
  offset: number;
  version?: number;
  edit_offset?: number;
  appends?: number;
  reactions?: Record<string, number>;
  own?: string[];
  expires_in_ms?: number;
}

export interface OutlinePage extends WirePosition {
  outlines?: Outline[];
  before?: number;
  read?: number;
}

/** A reaction or read marker of the user, or a room change that concerns them. */
export interface OwnChange {
  offset: number;
  kind: string;
  target: number;
  reaction?: string;
}

export interface Summary {
  /** Every message up to here has arrived. */
  offset?: number;
  /** Totals, own changes or removals may have been missed. */
  outdated?: boolean;
  removed?: { first: number; last: number }[];
  /** With the reactions that have changed, as they were at `totals_offset`. */
  totals?: Outline[];
  totals_offset?: number;
  expiries?: Outline[];
  own?: OwnChange[];
  room_events?: { offset: number; author?: string; room?: WireRoomChange }[];
  more_room_events?: boolean;
  viewers?: number;
}

export interface SummaryRequest {
  every_change: boolean;
  behind_max: number;
  count_viewers: boolean;
}

/** A room's subscription. */
export interface SummaryOptions<T = unknown> extends SubscribeOptions<T> {
  summaries?: SummaryRequest;
  onSummary?: (summary: Summary) => void;
}

/** What serves all subscribers of a channel. One that has not asked for summaries needs every message. */
export function combine(wishes: readonly (SummaryRequest | undefined)[]): SummaryRequest | undefined {
  const limits = wishes.map((wish) => wish?.behind_max ?? 0);
  return wishes.some(Boolean)
    ? {
      every_change: wishes.some((wish) => wish?.every_change ?? true),
      behind_max: limits.includes(0) ? 0 : Math.max(...limits),
      count_viewers: wishes.some((wish) => wish?.count_viewers),
    }
    : undefined;
}
