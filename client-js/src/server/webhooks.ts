import { Webhook, WebhookVerificationError } from 'standardwebhooks';
import { check, ErrorCode, SkeinError } from '../errors.js';
import type { ChangeKind, MessageOptions } from '../messages.js';
import { type RoomChange, toRoomChange } from '../room-change.js';

interface WebhookItem {
  /** The same on every attempt. Deduplicate by it. */
  id: string;
  channel: string;
  epochString: string;
}

export interface WebhookMessage extends WebhookItem, MessageOptions {
  type: 'message';
  serial: number;
  time: string;
  /** It was published with a time in the past, so it should notify nobody. */
  imported?: boolean;
  /** The payload; null if it is not UTF-8. */
  text: string | null;
  base64?: string;
  key?: string;
  change?: {
    kind: ChangeKind | 'room'; target: number; reaction: string | null; moderator: boolean; room?: RoomChange;
  };
  headers: Record<string, string | null>;
  author?: { user: string; client: string; info: string | null; channelInfo: string | null };
}

export interface WebhookGap extends WebhookItem {
  type: 'gap';
  firstSerial: number;
  lastSerial: number;
  cause: string;
}

export interface WebhookBatch {
  group: string;
  messages: (WebhookMessage | WebhookGap)[];
}

const SIGNED_HEADERS = ['webhook-id', 'webhook-timestamp', 'webhook-signature'];

export type RequestHeaders = Headers | Record<string, string | string[] | undefined>;

/** Returns the JSON of a request. Throws unless its signature is valid and at most five minutes old. */
export function verified(secret: string, headers: RequestHeaders, body: string | Uint8Array): unknown {
  check(typeof body === 'string' || body instanceof Uint8Array, 'body', typeof body, 'the bytes as they were received');
  const value = (name: string) => String((headers instanceof Headers ? headers.get(name) : headers[name]) ?? '');
  const text = typeof body === 'string' ? body : new TextDecoder().decode(body);
  try {
    const signed = Object.fromEntries(SIGNED_HEADERS.map((name) => [name, value(name)]));
    return new Webhook(secret.trim()).verify(text, signed);
  } catch (failure) {
    throw failure instanceof WebhookVerificationError
      ? new SkeinError(ErrorCode.unauthorized, `webhook: ${failure.message}`)
      : failure;
  }
}

/** Returns the content of a request. Throws unless its signature is valid and at most five minutes old. */
export function verifyWebhook(secret: string, headers: RequestHeaders, body: string | Uint8Array): WebhookBatch {
  const batch = (verified(secret, headers, body) as { data: WebhookBatch }).data;
  for (const item of batch.messages) {
    if (item.type === 'message' && item.change?.room) {
      item.change.room = toRoomChange(item.change.room);
    }
  }
  return batch;
}
