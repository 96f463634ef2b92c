// What the hooks share. Only effects open anything, so rendering on a server does not.
import { useEffect, useMemo, useRef, useState } from 'react';

type Callback = (...values: unknown[]) => unknown;

/** Opens something that reports its state, until the signal aborts. */
export type Open<S> = (report: (change: Partial<S>) => void, signal: AbortSignal) => void;

/** The state of what `open` has opened. With another `open`, it is `initial` again at once. */
export function useResource<S extends object>(open: Open<S>, initial: S): S {
  const [latest, setLatest] = useState<{ open: Open<S>; state: S }>();
  useEffect(() => {
    const aborter = new AbortController();
    const { signal } = aborter;
    let state = initial;
    const report = (change: Partial<S>) => {
      if (!signal.aborted) {
        state = { ...state, ...change };
        setLatest({ open, state });
      }
    };
    // StrictMode undoes the first run at once. Closing a client would discard its stored outbox.
    queueMicrotask(() => signal.aborted || open(report, signal));
    return () => {
      aborter.abort();
      setLatest(undefined);
    };
  }, [open, initial]);
  return latest?.open === open ? latest.state : initial;
}

/** Options that keep their identity until a value changes. Their callbacks call those of the latest render. */
export function useStable<O extends object | undefined>(options: O): O {
  const latest = useRef(options);
  useEffect(() => {
    latest.current = options;
  });
  const key = JSON.stringify(options, (name, value: unknown) =>
    (typeof value === 'function' || name === 'storage' ? true : value));
  return useMemo(() => {
    const forward = (name: string): Callback => (...values) =>
      (Object(latest.current) as Partial<Record<string, Callback>>)[name]?.(...values);
    const callbacks = Object.entries(options ?? {})
      .filter(([name, value]) => typeof value === 'function' && /^(on[A-Z]|token$)/.test(name));
    return options && { ...options, ...Object.fromEntries(callbacks.map(([name]) => [name, forward(name)])) };
  }, [key]);
}
