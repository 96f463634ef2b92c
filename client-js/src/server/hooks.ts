import type { ChangeKind } from '../messages.js';
import { type RequestHeaders, verified } from './webhooks.js';

/** A client's event, as it is sent. Fields that the event does not have are left out. */
export interface HookRequest {
  /** The connection's id. */
  client: string;
  transport: string;
  /** In every event but connect. Empty for a guest. */
  user?: string;
  channel?: string;
  /** Of an RPC. */
  method?: string;
  data?: unknown;
  b64data?: string;
  /** What the connect hook attached to the connection. */
  meta?: unknown;
  name?: string;
  version?: string;
  channels?: string[];
  ephemeral?: boolean;
  change?: {
    kind: ChangeKind | 'room'; target?: number; reaction?: string; moderator?: boolean; room?: Record<string, unknown>;
  };
  /** Of a publish: the same in every attempt. */
  message_id?: string;
  thread?: number;
  mentions?: string[];
  mentions_everybody?: boolean;
  traceparent?: string;
}

/** The details of an approval. A field that the event does not use makes the response invalid. */
export interface HookResult {
  user?: string;
  /** Seconds since 1970. */
  expire_at?: number;
  expired?: boolean;
  info?: unknown;
  data?: unknown;
  b64data?: string;
  meta?: unknown;
  channels?: string[];
  subs?: Record<string, HookResult>;
  skip_history?: boolean;
  tags?: Record<string, string>;
  idempotency_key?: string;
  key?: string;
}

export type HookResponse =
  | { result: HookResult }
  | { error: { code: number; message: string } }
  | { disconnect: { code: number; reason: string } };

/** Returns the event of a hook that has a `secret`. Throws as `verifyWebhook` does. */
export function verifyHook(secret: string, headers: RequestHeaders, body: string | Uint8Array): HookRequest {
  return verified(secret, headers, body) as HookRequest;
}
