// Every use of the SDK's private members is in this file. They are why its version is pinned.
import { Centrifuge, type Options, type Subscription } from 'centrifuge';
import { ErrorCode } from './errors.js';

/** Begins a part of a frame that is not the last. With nothing behind it, it only shows that the gateway is there. */
export const PART = '+';
const LAST_PART = '=';

/** What the SDK drops of the connect result. A request for it would delay each failover. */
export interface Greeting {
  node?: string;
  skein?: { user?: string };
}

interface Call {
  callback: unknown;
  errback: (failure: { error: object }) => void;
  sinceMs?: number;
}

interface SdkInternals {
  _callbacks: Record<string, Call>;
  _registerCall: (id: number, callback: unknown, errback: Call['errback']) => void;
  _handleReply: (reply: { id: number; error?: object }, next: unknown) => void;
  _connectResponse: (result: Greeting) => void;
  _dataReceived: (data: string, transportId: number) => void;
  _waitServerPing: () => void;
  _getPublicationContext: (channel: string, publication: unknown) => unknown;
}

/** What the SDK drops of a subscription's results. */
interface Acceptance {
  /** For how many seconds it holds. */
  ttl?: number;
  skein_last_offset?: number;
}

type SubscriptionInternals = Record<'_setSubscribed' | '_refreshResponse', (result: Acceptance) => void>;

export interface SdkListener {
  greeted(greeting: Greeting): void;
  /** Bytes have arrived, perhaps not a whole frame. */
  received(): void;
}

/**
 * Unless `debug` is set, the SDK looks for that setting in `localStorage`, which makes Node.js print a warning. So
 * outside a page it is set, and the log is turned off instead.
 */
export function createSdk(url: string, options: Partial<Options>): Centrifuge {
  if (typeof document !== 'undefined') {
    return new Centrifuge(url, options);
  }
  class Quiet extends (Centrifuge as new (url: string, options: Partial<Options>) => object) {
    _debugEnabled = false;

    _debug(): void {
      // The SDK's constructor logs before the field above is set.
    }
  }
  return new Quiet(url, { ...options, debug: true }) as unknown as Centrifuge;
}

/**
 * Makes the SDK accept frames in parts, and keep all fields of publications and errors. Once it is connected, its
 * commands have no timers, because a response may need any time on a slow link: see {@link expireCalls}.
 */
export function adapt(client: Centrifuge, listener: SdkListener): void {
  const sdk = client as unknown as SdkInternals;
  const connected = sdk._connectResponse.bind(sdk);
  const received = sdk._dataReceived.bind(sdk);
  const handleReply = sdk._handleReply.bind(sdk);
  let parts = '';
  sdk._handleReply = (reply, next) => {
    const call = sdk._callbacks[reply.id];
    if (call && reply.error && 'retry_after_ms' in reply.error) {
      const { errback } = call;
      call.errback = (failure) => errback({ ...failure, error: { ...reply.error, ...failure.error } });
    }
    handleReply(reply, next);
  };
  sdk._getPublicationContext = (_channel, publication) => publication;
  sdk._connectResponse = (result) => {
    sdk._registerCall = (id, callback, errback) => {
      sdk._callbacks[id] = { callback, errback, sinceMs: performance.now() };
    };
    listener.greeted(result);
    connected(result);
  };
  sdk._dataReceived = (data, transportId) => {
    listener.received();
    if (data[0] === PART) {
      parts += data.slice(1);
      sdk._waitServerPing();
    } else {
      const frame = data[0] === LAST_PART ? parts + data.slice(1) : data;
      parts = '';
      received(frame, transportId);
    }
  };
}

/** Times out the unanswered commands that were sent before a time of `performance.now()`. */
export function expireCalls(client: Centrifuge, beforeMs: number): void {
  const calls = (client as unknown as SdkInternals)._callbacks;
  for (const [id, { sinceMs = Infinity, errback }] of Object.entries(calls)) {
    if (sinceMs < beforeMs) {
      Reflect.deleteProperty(calls, id);
      errback({ error: { code: ErrorCode.timeout, message: 'timeout' } });
    }
  }
}

/** Adds fields to each subscribe command of a subscription. */
export function extendSubscribe(source: Subscription, fields: object): void {
  const subscription = source as unknown as { _buildSubscribeCommand: (token: string) => { subscribe: object } };
  const build = subscription._buildSubscribeCommand.bind(subscription);
  subscription._buildSubscribeCommand = (token) => ({ subscribe: { ...build(token).subscribe, ...fields } });
}

/** Sets the serial after which the SDK resumes when it subscribes again by itself. */
export function resumeAfter(source: Subscription, serial: number): void {
  (source as unknown as { _offset: number })._offset = serial;
}

/** Reports that the gateway has accepted a subscription, at its start and at each renewal. */
export function onAccepted(source: Subscription, listener: (result: Acceptance) => void): void {
  const subscription = source as unknown as SubscriptionInternals;
  for (const name of ['_setSubscribed', '_refreshResponse'] as const) {
    const proceed = subscription[name].bind(subscription);
    subscription[name] = (result) => {
      listener(result);
      proceed(result);
    };
  }
}
