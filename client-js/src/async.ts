const TOKEN_TIMEOUT_MS = 10_000;

/** A promise that is settled from outside. It is no error if nobody awaits it. */
export class Deferred<T> {
  resolve!: (value: T) => void;
  reject!: (error: Error) => void;
  readonly promise = new Promise<T>((resolve, reject) => {
    this.resolve = resolve;
    this.reject = reject;
  });

  constructor() {
    this.promise.catch(() => undefined);
  }
}

/** One pending action; setting another replaces it. */
export class Timer {
  #handle?: ReturnType<typeof setTimeout>;

  set(delayMs: number, action: () => void): void {
    this.clear();
    this.#handle = setTimeout(action, Math.max(0, delayMs));
  }

  /** In Node.js, the pending action does not keep the process alive. */
  unref(): void {
    (this.#handle as { unref?: () => void } | undefined)?.unref?.();
  }

  clear(): void {
    clearTimeout(this.#handle);
  }
}

/** Runs a limited number of tasks at a time, in order. */
export class Semaphore {
  readonly #waiting: { permits: number; start: () => void }[] = [];

  constructor(private free: number) {}

  /** A task must not ask for more permits than there are in all. */
  async run<T>(task: () => Promise<T>, permits = 1): Promise<T> {
    if (this.#waiting.length > 0 || permits > this.free) {
      await new Promise<void>((start) => this.#waiting.push({ permits, start }));
    } else {
      this.free -= permits;
    }
    try {
      return await task();
    } finally {
      this.free += permits;
      for (let next = this.#waiting[0]; next && next.permits <= this.free; next = this.#waiting[0]) {
        this.free -= next.permits;
        this.#waiting.shift()?.start();
      }
    }
  }
}

/** Exponential backoff with jitter, from about 40 ms. */
export function backoffMs(failures: number, maxMs: number): number {
  return Math.min(maxMs, 50 * 2 ** failures) * (0.5 + Math.random() / 2);
}

/** The application's backend may be in a region that has gone silent. */
export async function fetchToken(source: () => Promise<string>): Promise<string> {
  const timeout = new Deferred<string>();
  const timer = new Timer();
  timer.set(TOKEN_TIMEOUT_MS, () => timeout.reject(new Error(`no token within ${TOKEN_TIMEOUT_MS} ms`)));
  try {
    return await Promise.race([source(), timeout.promise]);
  } finally {
    timer.clear();
  }
}

export function sleep(ms: number): Promise<void> {
  return new Promise((wake) => setTimeout(wake, ms));
}

/** Gives a task a signal that aborts after a time, or with `outer`. Older runtimes lack `AbortSignal.timeout`. */
export async function withTimeout<T>(ms: number, task: (signal: AbortSignal) => Promise<T>, outer?: AbortSignal) {
  const controller = new AbortController();
  const abort = () => controller.abort(new Error(`no response within ${ms} ms`));
  const timer = setTimeout(abort, outer?.aborted ? 0 : ms);
  outer?.addEventListener('abort', abort);
  try {
    return await task(controller.signal);
  } finally {
    clearTimeout(timer);
    outer?.removeEventListener('abort', abort);
  }
}

/** 128 random bits. `randomUUID` needs HTTPS, and React Native has no `crypto` without a polyfill. */
export function randomId(): string {
  const bytes = new Uint8Array(16);
  const { crypto } = globalThis as { crypto?: Partial<Crypto> };
  const random = crypto?.getRandomValues?.(bytes) ?? bytes.map(() => Math.random() * 256);
  return Array.from(random, (byte) => byte.toString(16).padStart(2, '0')).join('');
}
