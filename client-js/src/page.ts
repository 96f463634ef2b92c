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

/**
 * Reports whether the next request to a URL uses HTTP/2 or later. Another origin tells that only with
 * `Timing-Allow-Origin`. Returns a function that ends the listening.
 */
export function watchProtocol(url: string, listener: (multiplexed: boolean) => void): () => void {
  const observer = typeof PerformanceObserver === 'undefined' ? undefined : new PerformanceObserver((entries) => {
    const request: Partial<PerformanceResourceTiming> | undefined = entries.getEntriesByName(url)[0];
    if (request) {
      observer?.disconnect();
      listener(/^h[23]/.test(request.nextHopProtocol ?? ''));
    }
  });
  observer?.observe({ entryTypes: ['resource'] });
  return () => observer?.disconnect();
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
