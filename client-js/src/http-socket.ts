import { Timer } from './async.js';
import { type Greeting, PART } from './sdk.js';

/** Commands share a request up to this length. In UTF-8, that stays below the gateway's limit of 64 KiB. */
const BATCH_LENGTH_MAX = 16 * 1024;
/** Six tabs that share 100 kbit/s. */
export const UPLOAD_MS_PER_BYTE_MAX = 0.5;
const UPLOAD_PING_MS = 250;
/** A request that should have ended is lost once so many later pings have overtaken it, or after so long. */
const OVERTAKEN_MAX = 8;
const OVERDUE_MS_MAX = 15_000;
/** If the stream delivers so much in that time, the response may be waiting in a queue that the stream fills. */
const BACKLOG_BYTES_MIN = 16 * 1024;
/** The SDK ignores the response, because no command of its own has this id. */
const UPLOAD_PING = JSON.stringify({ id: 2 ** 31 - 1, rpc: { method: 'skein.ping', data: {} } });

interface Upload {
  overdue: boolean;
  overtaken: number;
}

export type Fetch = (url: string, init: RequestInit) => Promise<Partial<Response>>;

/**
 * Looks like a WebSocket to the SDK, but receives from one endless HTTP response and sends by POST requests. The SDK's
 * own HTTP transport lets commands overtake each other, hides a frame's progress, and escapes a frame so that one
 * within the size limit can exceed it.
 *
 * With `polls`, it receives the same bytes from a series of responses, for a proxy that passes only complete ones.
 */
export class HttpSocket {
  onopen?: () => void;
  onmessage?: (event: { data: string }) => void;
  onclose?: (event: object) => void;
  readonly #closing = new AbortController();
  readonly #uploadPing = new Timer();
  readonly #overdue = new Timer();
  /** `Connection` limits the unanswered commands, and so this queue. */
  readonly #queue: string[] = [];
  #address?: Greeting & { session?: string };
  #opened = false;
  #receivedBytes = 0;
  /** What has arrived of the next line. */
  #line = '';
  /** The request in flight. It has a TCP connection of its own, which can go silent while the stream works. */
  #upload?: Upload;

  constructor(
    private readonly url: string,
    private readonly fetch: Fetch,
    private readonly polls = false,
  ) {
    void Promise.resolve().then(() => this.onopen?.());
  }

  /** The first frame is the connect command. The SDK sends no other until that is answered. */
  send(frame: string): void {
    if (this.#opened) {
      this.#queue.push(frame);
    }
    (this.#opened ? this.#drain() : this.#receive(frame)).catch(() => this.close());
    this.#opened = true;
  }

  close(): void {
    if (!this.#closing.signal.aborted) {
      this.#closing.abort();
      this.#endUpload();
      // The SDK must first handle what has arrived, which may be the reason.
      setTimeout(() => this.onclose?.({}));
    }
  }

  async #receive(connect: string): Promise<void> {
    const decoder = new TextDecoder();
    const path = this.polls ? 'connection/http_poll' : 'connection/http_stream';
    await this.#read(await this.#post(path, 'application/json', connect), decoder);
    while (this.polls && this.#address && !this.#closing.signal.aborted) {
      await this.#read(await this.#postToSession(`${path}/next`, String(this.#receivedBytes)), decoder);
    }
    this.close();
  }

  async #read({ body }: Partial<Response>, decoder: TextDecoder): Promise<void> {
    const reader = body?.getReader();
    if (!reader) {
      throw new Error('fetch: no body (expected: a response that is a stream)');
    }
    for (let chunk = await reader.read(); chunk.value; chunk = await reader.read()) {
      this.#receivedBytes += chunk.value.length;
      this.#deliver(decoder.decode(chunk.value, { stream: true }));
    }
  }

  #deliver(text: string): void {
    const end = text.lastIndexOf('\n') + 1;
    const lines = end > 0 ? this.#line + text.slice(0, end) : '';
    this.#line = end > 0 ? text.slice(end) : this.#line + text;
    if (lines) {
      this.#address ??= (JSON.parse(lines.slice(0, lines.indexOf('\n'))) as { connect?: Greeting }).connect;
    }
    this.onmessage?.({ data: lines || PART });
  }

  /** One request at a time keeps the commands in order. */
  async #drain(): Promise<void> {
    while (!this.#upload && this.#queue.length > 0) {
      let length = 0;
      const excess = this.#queue.findIndex((frame, i) => (length += frame.length) > BATCH_LENGTH_MAX && i > 0);
      const batch = this.#queue.splice(0, excess < 0 ? this.#queue.length : excess).join('\n');
      this.#beginUpload(new TextEncoder().encode(batch).length);
      await this.#emulate(batch);
      this.#endUpload();
    }
  }

  #beginUpload(bytes: number): void {
    const upload: Upload = { overdue: false, overtaken: 0 };
    this.#upload = upload;
    this.#pingDuring(upload);
    this.#overdue.set(bytes * UPLOAD_MS_PER_BYTE_MAX, () => {
      upload.overdue = true;
      this.#closeLater();
    });
  }

  #closeLater(): void {
    const before = this.#receivedBytes;
    this.#overdue.set(OVERDUE_MS_MAX, () => {
      if (this.#receivedBytes - before < BACKLOG_BYTES_MIN) {
        this.close();
      } else {
        this.#closeLater();
      }
    });
  }

  #endUpload(): void {
    this.#upload = undefined;
    this.#uploadPing.clear();
    this.#overdue.clear();
  }

  /** The connection's own ping waits in the queue, so a slow upload would look like a silent gateway. */
  #pingDuring(upload: Upload): void {
    this.#uploadPing.set(UPLOAD_PING_MS, () => {
      this.#emulate(UPLOAD_PING).then(() => upload === this.#upload && this.#overtaken(upload), () => this.close());
    });
  }

  #overtaken(upload: Upload): void {
    if (upload.overdue && ++upload.overtaken >= OVERTAKEN_MAX) {
      this.close();
    } else {
      this.#pingDuring(upload);
    }
  }

  async #emulate(frame: string): Promise<void> {
    await this.#postToSession('emulation', frame);
  }

  #postToSession(path: string, data: string): Promise<Partial<Response>> {
    const { node = '', session = '' } = this.#address ?? {};
    return this.#post(path, 'application/octet-stream', protobuf([node, session, data]));
  }

  async #post(path: string, type: string, body: BodyInit): Promise<Partial<Response>> {
    const { signal } = this.#closing;
    const headers = { 'content-type': type };
    const response = await this.fetch(`${this.url}/${path}`, { method: 'POST', headers, body, signal });
    if (!response.ok) {
      throw new Error(`HTTP ${String(response.status)}`);
    }
    return response;
  }
}

/** An `EmulationRequest`: strings in the fields 1, 2 and 3. Unlike JSON, it carries a frame without escapes. */
function protobuf(fields: string[]): Uint8Array<ArrayBuffer> {
  return Uint8Array.from(fields.flatMap((text, i) => {
    const bytes = new TextEncoder().encode(text);
    return [((i + 1) << 3) | 2, ...varint(bytes.length), ...bytes];
  }));
}

function varint(value: number): number[] {
  return value < 0x80 ? [value] : [(value & 0x7f) | 0x80, ...varint(value >> 7)];
}
