import { useCallback, useMemo, useReducer } from 'react';
import type { FoldedMessage } from '../changes.js';
import type { Skein } from '../client.js';
import { type SkeinError, toError } from '../errors.js';
import type { Room, RoomOptions } from '../room.js';
import { type Open, useResource, useStable } from './resource.js';

export interface RoomState<T = unknown> {
  /** For sending and for loading pages. Absent while it is opening, and after an error. */
  room?: Room<T>;
  messages: readonly FoldedMessage<T>[];
  read: number;
  hasOlder: boolean;
  hasNewer: boolean;
  /** The serial of the message that `around`, `at` or `firstUnread` has found. */
  anchor?: number;
  loading: boolean;
  /** Why it did not open, or has ended. After the user's removal, its code is `notParticipant`. */
  error?: SkeinError;
  /** Opens it again, as after the user has joined. */
  reopen: () => void;
}

type Loaded<T> = Omit<RoomState<T>, 'reopen'>;

const RETRY_MS = 1_000;
const OPENING = { messages: [], read: 0, hasOlder: false, hasNewer: false, loading: true };

/** Keeps a room or a thread open while the component is mounted. It waits for client, channel and connection. */
export function useRoom<T = unknown>(
  client: Skein | undefined,
  channel: string | undefined,
  options: Omit<RoomOptions<T>, 'signal' | 'onUpdate' | 'onError'>,
): RoomState<T> {
  const stable = useStable(options);
  const [attempt, reopen] = useReducer((count: number) => count + 1, 0);
  const open = useCallback<Open<Loaded<T>>>((report, signal) => {
    const onUpdate = ({ messages, read, hasOlder, hasNewer, anchor }: Room<T>) =>
      report({ messages, read, hasOlder, hasNewer, anchor });
    const onError = (failure: unknown) => report({ room: undefined, loading: false, error: toError(failure) });
    const start = () => {
      if (channel !== undefined && !signal.aborted) {
        client?.openRoom(channel, { ...stable, signal, onUpdate, onError }).then((room) => {
          onUpdate(room);
          report({ room, loading: false });
        }, (failure: unknown) => (toError(failure).temporary ? setTimeout(start, RETRY_MS) : onError(failure)));
      }
    };
    start();
  }, [client, channel, stable, attempt]);
  const state = useResource<Loaded<T>>(open, OPENING);
  return useMemo(() => ({ ...state, reopen }), [state]);
}
