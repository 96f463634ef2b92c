// Hooks that read something, and read it again when it may have changed.
import { useCallback } from 'react';
import { sleep } from '../async.js';
import type { FoldedMessage } from '../changes.js';
import type { Skein } from '../client.js';
import { type SkeinError, toError } from '../errors.js';
import type { Message } from '../messages.js';
import type { DirectoryPage, RoomDetails, Totals } from '../room-pages.js';
import type { DirectoryOptions } from '../rooms.js';
import type { SummaryOptions } from '../summary.js';
import { type Open, useResource } from './resource.js';

export interface Read<V> {
  /** Absent at first, and after an error. */
  value?: V;
  loading: boolean;
  error?: SkeinError;
}

interface Source<V> {
  read(): Promise<V>;
  /** Calls `changed` whenever the value may have changed. */
  follow?(changed: () => void): { close(): void };
}

const LOADING = { loading: true };
/** Between two reads, so that a busy room causes few. */
const PAUSE_MS = 500;
/** A namespace need not report who comes and goes. */
const PRESENCE_MS = 10_000;

/** Who is in a channel, each user once, by name. It receives every message of the channel, so it suits small ones. */
export function usePresence(client: Skein | undefined, channel: string | undefined): Read<string[]> {
  return useRead(client, channel, (skein, name) => ({
    read: async () => [...new Set((await skein.presence(name)).map(({ user }) => user))].filter(Boolean).sort(),
    follow: (changed) => {
      const subscription = skein.subscribe(name, { onMessage: () => undefined, onJoin: changed, onLeave: changed });
      subscription.started.then(changed, changed);
      const timer = setInterval(changed, PRESENCE_MS);
      return {
        close: () => {
          clearInterval(timer);
          subscription.close();
        },
      };
    },
  }));
}

/** A room's settings, description and pins, and the user's role. */
export function useRoomDetails<D = unknown>(client: Skein | undefined, channel?: string): Read<RoomDetails<D>> {
  return useRead(client, channel, (skein, name) => ({
    read: () => skein.rooms.describe<D>(name),
    follow: (changed) => followRoom(skein, name, changed, ({ change }) => !!change?.room || change?.kind === 'delete'),
  }));
}

/** A room's pinned messages, oldest first. Their reactions are not kept up to date. */
export function usePins<T = unknown>(client: Skein | undefined, channel?: string): Read<FoldedMessage<T>[]> {
  return useRead(client, channel, (skein, name) => ({
    read: async () => {
      const pinned: FoldedMessage<T>[] = [];
      let before: number | undefined;
      do {
        const page = await skein.foldedHistory<T>(name, { pinned: true, limit: 100, before });
        pinned.unshift(...page.messages);
        before = page.before;
      } while (before);
      return pinned;
    },
    follow: (changed) => followRoom(skein, name, changed, ({ change }) => change !== undefined),
  }));
}

/** What the user has not read in all their rooms, for a badge. */
export function useTotals(client: Skein | undefined, namespace: string): Read<Totals> {
  return useRead(client, namespace, (skein) => ({
    read: () => skein.rooms.totals(namespace),
    follow: (changed) => skein.watchRooms(namespace, { limit: 1, onActivity: changed }),
  }));
}

/** A page of a namespace's open rooms. It is read again when an option changes. */
export function useDirectory<D = unknown>(
  client: Skein | undefined,
  namespace: string,
  options: DirectoryOptions = {},
): Read<DirectoryPage<D>> {
  const key = JSON.stringify([namespace, options]);
  return useRead(client, key, (skein) => ({ read: () => skein.rooms.directory<D>(namespace, options) }));
}

function followRoom(skein: Skein, channel: string, changed: () => void, matters: (message: Message) => boolean) {
  const options: SummaryOptions = {
    summaries: { every_change: false, behind_max: 0, count_viewers: false },
    onMessage: (message) => matters(message) && changed(),
    onSummary: ({ outdated = false, removed, room_events: events }) => (outdated || (removed ?? events)) && changed(),
    onError: changed,
  };
  const subscription = skein.subscribe(channel, options);
  subscription.started.then(changed, changed);
  return subscription;
}

/** The source must depend on nothing but the client and the key. */
function useRead<V>(
  client: Skein | undefined,
  key: string | undefined,
  sourceOf: (client: Skein, key: string) => Source<V>,
): Read<V> {
  const open = useCallback<Open<Read<V>>>((report, signal) => {
    if (!client || key === undefined) {
      return;
    }
    const source = sourceOf(client, key);
    const state = { outdated: false, reading: false };
    const isDue = () => state.outdated && !state.reading && !signal.aborted;
    const changed = async () => {
      state.outdated = true;
      while (isDue()) {
        Object.assign(state, { outdated: false, reading: true });
        await source.read().then((value) => report({ value, loading: false, error: undefined }), failed);
        await sleep(PAUSE_MS);
        state.reading = false;
      }
    };
    const failed = (failure: unknown) => {
      const error = toError(failure);
      state.outdated ||= error.temporary;
      report(error.temporary ? {} : { value: undefined, loading: false, error });
    };
    try {
      const following = source.follow?.(() => void changed());
      const unwatch = client.watchStatus((status) => status.state === 'connected' && void changed());
      signal.addEventListener('abort', () => {
        following?.close();
        unwatch();
      });
      void changed();
    } catch (failure) {
      failed(failure);
    }
  }, [client, key]);
  return useResource<Read<V>>(open, LOADING);
}
