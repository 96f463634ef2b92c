/** The parts of a browser's global object that tell about the page. Other runtimes have few or none. */
const scope: Partial<EventTarget> & { document?: Partial<Document> } = globalThis;

export function isHidden(): boolean {
  return scope.document?.visibilityState === 'hidden';
}

/** Reaches the clients in the other pages and workers of this origin. Only a browser has those. */
export function openTabChannel(name: string): BroadcastChannel | undefined {
  const isBrowser = scope.document !== undefined || 'importScripts' in scope;
  return isBrowser && typeof BroadcastChannel !== 'undefined' ? new BroadcastChannel(name) : undefined;
}

/** Whether requests to a URL use HTTP/2 or later. Another origin tells that only with `Timing-Allow-Origin`. */
export function isMultiplexed(url: string): boolean {
  const timings: Partial<Performance> = performance;
  const last: Partial<PerformanceResourceTiming> | undefined = timings.getEntriesByName?.(url).at(-1);
  return /^h[23]/.test(last?.nextHopProtocol ?? '');
}

export interface PageListener {
  /** The device has a network again, perhaps another one. */
  online(): void;
  /** The user sees the page again. */
  shown(): void;
}

/** Returns a function that ends the listening. */
export function watchPage(listener: PageListener): () => void {
  const events = [
    [scope, 'online', () => listener.online()],
    [scope, 'pageshow', () => listener.shown()],
    [scope.document, 'visibilitychange', () => (isHidden() ? undefined : listener.shown())],
  ] as const;
  events.forEach(([target, name, handler]) => target?.addEventListener?.(name, handler));
  return () => events.forEach(([target, name, handler]) => target?.removeEventListener?.(name, handler));
}
