import { backoffMs, Deferred, randomId, Timer } from './async.js';
import { type Change, toWireChange } from './changes.js';
import { ErrorCode, SkeinError, toError } from './errors.js';
import { type SendOptions, type Receipt, sizeOf, toReceipt, toWireOptions, type WireReceipt } from './messages.js';

/** Messages of one channel that are in flight together. */
const WINDOW = 64;
const WINDOW_BYTES = 64 * 1024;
const RETRY_MS_MAX = 2_000;
/** A quota saves up only 250 ms of its rate, so a longer pause loses some. The retries cover one message a second. */
const THROTTLED_RETRY_MS_MAX = 200;
const THROTTLED_RETRIES = 10;
/** For how long a request may be on its way after its message's deadline. */
const IN_TRANSIT_SECONDS = 60;
/** After so many markers, the interval is learnt again, because it may have changed. */
const PACED_MARKERS_MAX = 5;

/** A message as it is stored until its outcome is known. */
export interface StoredMessage {
  channel: string;
  data: unknown;
  change?: Change;
  options?: SendOptions;
  /** Empty for a read marker. */
  producer: string;
  sequence: number;
  deadlineMs: number;
}

export interface Entry {
  readonly message: StoredMessage;
  readonly receipt: Deferred<Receipt>;
  /** An attempt may have taken effect, so the message must keep its producer and sequence. */
  inDoubt: boolean;
  /** It is from an earlier page. This one may not have the subscription yet that permits it. */
  readonly restored?: boolean;
}

interface Attempt {
  readonly entry: Entry;
  readonly bytes: number;
  /** It was sent while an earlier message was unanswered, and may have overtaken that. */
  readonly pipelined: boolean;
  outcome?: Receipt | SkeinError;
}

export type Send = (request: object, isMarker: boolean) => Promise<WireReceipt>;

export interface LaneOwner {
  /** Undefined while nothing can be sent to the channel. */
  sender(channel: string): Send | undefined;
  isSubscribed(channel: string): boolean;
  /** Stores the entries. Called before a change has any effect outside. */
  save(): void;
  /** Whether another page may send them too: a duplicated tab, or the next page while this one is suspended. */
  readonly shared: boolean;
  /** For how long a message is sent again. */
  readonly timeoutMs: number;
}

/**
 * One channel's unanswered messages, in order. The shard takes each sequence once, and only after the one before it,
 * so a resend can neither duplicate nor overtake. A message that fails leaves a gap in the sequences, and those behind
 * it continue under a new producer. Read markers can be repeated without harm, so their lane has no producer.
 * If the namespace has a marker interval, they wait it out, and only the highest is sent.
 */
export class Lane {
  readonly entries: Entry[] = [];
  /** Of the last receipt. */
  lastSerial = 0;
  readonly #timer = new Timer();
  #producer = '';
  /** The deadline of the last message that the shard has taken. Later messages get a new producer. */
  #producerEndMs = 0;
  #sequence = 0;
  /** Of the first entries. */
  #attempts: Attempt[] = [];
  #backingOff = false;
  #window = WINDOW;
  #failures = 0;
  #lastError = 'not connected';
  /** The longest wait that a refused marker was given, which comes close to the namespace's interval. */
  #intervalMs = 0;
  #nextMarkerMs = 0;
  #pacedMarkers = 0;

  constructor(
    private readonly channel: string,
    private readonly owner: LaneOwner,
    private readonly numbered: boolean,
  ) {}

  add(data: unknown, change?: Change, options?: SendOptions): Promise<Receipt> {
    if (this.entries.every(({ restored = false }) => restored) && Date.now() >= this.#producerEndMs) {
      this.#renumber(this.entries.length);
    }
    const receipt = new Deferred<Receipt>();
    const deadlineMs = Math.max(Date.now(), this.#nextMarkerMs) + this.owner.timeoutMs;
    const message = { channel: this.channel, data, change, options, deadlineMs, ...this.#nextNumber() };
    this.entries.push({ message, receipt, inDoubt: false });
    this.#mergeMarkers();
    this.owner.save();
    if (!this.#backingOff) {
      this.resume();
    }
    return receipt.promise;
  }

  /** Takes a message of an earlier page. New ones never share its producer, because a duplicated tab has it too. */
  restore(message: StoredMessage): void {
    this.entries.push({ message, receipt: new Deferred(), inDoubt: true, restored: true });
    this.#timer.set(0, () => this.resume());
  }

  /** Sends what can be sent now. */
  resume(): void {
    this.#backingOff = false;
    this.#timer.clear();
    while (this.#attempts.length === 0 && this.entries[0] && this.entries[0].message.deadlineMs <= Date.now()) {
      this.doubtIfShared();
      this.#failFirst(new SkeinError(ErrorCode.timeout, `publish timed out: ${this.#lastError}`));
    }
    const first = this.entries[0]?.message;
    const send = this.owner.sender(this.channel);
    if (first && this.#nextMarkerMs > Date.now()) {
      this.#timer.set(this.#nextMarkerMs - Date.now(), () => this.resume());
    } else if (first && send) {
      this.#fillWindow(first, send);
    } else if (first && this.#attempts.length === 0) {
      this.#timer.set(first.deadlineMs - Date.now(), () => this.resume());
    }
  }

  doubtIfShared(): void {
    this.entries.forEach((entry) => (entry.inDoubt ||= this.owner.shared));
  }

  close(error: SkeinError): void {
    this.#timer.clear();
    this.doubtIfShared();
    this.#abandonAttempts();
    this.entries.splice(0).forEach((entry) => fail(entry, error));
  }

  #fillWindow(first: StoredMessage, send: Send): void {
    let bytes = this.#attempts.reduce((sum, attempt) => sum + attempt.bytes, 0);
    for (const entry of this.entries.slice(this.#attempts.length, this.#intervalMs > 0 ? 1 : this.#window)) {
      const { channel, data, options, producer, sequence } = entry.message;
      if (producer !== first.producer || bytes >= WINDOW_BYTES) {
        return;
      }
      const change = entry.message.change && toWireChange(entry.message.change);
      const attempt: Attempt = { entry, bytes: sizeOf(data), pipelined: entry.message !== first };
      bytes += attempt.bytes;
      this.#attempts.push(attempt);
      const number = this.numbered && { producer, sequence, confirmed: first.sequence - 1 };
      const traced = options?.traceparent === undefined ? {} : { traceparent: options.traceparent };
      void send({ channel, data, change, ...(options && toWireOptions(options)), ...traced, ...number }, !this.numbered)
        .then(toReceipt, toError)
        .then((outcome) => this.#answered(attempt, outcome));
    }
  }

  /** Outcomes take effect in the order of their messages. */
  #answered(attempt: Attempt, result: Receipt | SkeinError): void {
    attempt.outcome = result;
    if (attempt !== this.#attempts[0]) {
      return;
    }
    for (let outcome: Attempt['outcome'] = result; outcome; outcome = this.#attempts.at(0)?.outcome) {
      if (!(outcome instanceof SkeinError)) {
        this.#shiftTaken()?.receipt.resolve(outcome);
        this.lastSerial = Math.max(outcome.serial, outcome.duplicate || !outcome.serial ? this.lastSerial : 0);
      } else if (usesSequence(outcome)) {
        this.#shiftTaken()?.receipt.reject(outcome);
      } else {
        this.#refused(outcome);
        return;
      }
      this.#attempts.shift();
      this.#window = Math.min(WINDOW, this.#window + 1);
      this.#failures = 0;
      this.#intervalMs = this.#pacedMarkers++ < PACED_MARKERS_MAX ? this.#intervalMs : 0;
      this.#delayMarkers(this.#intervalMs);
    }
    this.owner.save();
    this.resume();
  }

  #shiftTaken(): Entry | undefined {
    const entry = this.entries.shift();
    if (entry?.message.producer === this.#producer) {
      this.#producerEndMs = entry.message.deadlineMs;
    }
    return entry;
  }

  #abandonAttempts(): void {
    for (const { entry, outcome } of this.#attempts.splice(0)) {
      entry.inDoubt ||= !(outcome instanceof SkeinError) || outcome.outcomeUnknown || usesSequence(outcome);
    }
  }

  #refused(error: SkeinError): void {
    const overtook = error.code === ErrorCode.outOfSequence && this.#attempts[0]?.pipelined === true;
    this.#abandonAttempts();
    const tooSoon = !this.numbered && error.code === ErrorCode.slowMode && error.retryAfterMs;
    if (tooSoon) {
      this.#pacedMarkers = 0;
      this.#delayMarkers(tooSoon);
      this.#mergeMarkers();
    }
    if (overtook || tooSoon) {
      this.owner.save();
      this.resume();
      return;
    }
    // Everything behind a refused message is sent again, and each attempt costs a hook request and quota.
    const mayBeFailover = error.code === ErrorCode.internal ? this.#failures === 0 : error.code < ErrorCode.internal;
    this.#window = mayBeFailover ? this.#window : 1;
    if (error.code === ErrorCode.outOfSequence && !this.entries[0]?.inDoubt) {
      // The shard has forgotten an idle producer.
      this.#renumber(0);
    } else if (!error.temporary && !this.#awaitsSubscription(error)) {
      this.#failFirst(error);
      this.resume();
      return;
    }
    this.owner.save();
    this.#lastError = error.message;
    this.#backingOff = true;
    const throttled = error.code === ErrorCode.tooManyRequests && this.#failures < THROTTLED_RETRIES;
    const delayMs = backoffMs(this.#failures++, throttled ? THROTTLED_RETRY_MS_MAX : RETRY_MS_MAX);
    this.#timer.set(Math.max(delayMs, error.retryAfterMs ?? 0), () => this.resume());
  }

  #delayMarkers(waitMs: number): void {
    if (waitMs > 0) {
      this.#intervalMs = Math.max(this.#intervalMs, waitMs);
      this.#nextMarkerMs = Date.now() + waitMs;
      this.entries.forEach(({ message }) => (message.deadlineMs = this.#nextMarkerMs + this.owner.timeoutMs));
    }
  }

  /** Of the unsent markers of one epoch, the highest stays, and gives the others its outcome. */
  #mergeMarkers(): void {
    for (let i = this.entries.length - 1; this.#intervalMs > 0 && i > this.#attempts.length; i--) {
      const pair = this.entries.slice(i - 1, i + 1);
      const [low, high] = pair.sort((a, b) => (a.message.change?.target ?? 0) - (b.message.change?.target ?? 0));
      if (low && high && low.message.change?.epoch === high.message.change?.epoch) {
        high.receipt.promise.then(
          (receipt) => low.receipt.resolve(receipt),
          (error: unknown) => this.#unmerge(low, toError(error)),
        );
        this.entries.splice(i - 1, 2, high);
      }
    }
  }

  /** A marker is not to blame if a higher one has no target. */
  #unmerge(entry: Entry, error: SkeinError): void {
    if (error.code === ErrorCode.targetNotFound) {
      entry.message.deadlineMs = Math.max(Date.now(), this.#nextMarkerMs) + this.owner.timeoutMs;
      this.entries.push(entry);
      this.#mergeMarkers();
      this.owner.save();
      this.resume();
    } else {
      entry.receipt.reject(error);
    }
  }

  #awaitsSubscription({ code }: SkeinError): boolean {
    const restored = this.entries[0]?.restored === true;
    return code === ErrorCode.permissionDenied && restored && !this.owner.isSubscribed(this.channel);
  }

  #failFirst(error: SkeinError): void {
    const first = this.entries.shift();
    if (first) {
      // If its sequence was certainly never used, neither were those behind it.
      this.#renumber(first.inDoubt ? this.entries.map(({ inDoubt }) => inDoubt).lastIndexOf(true) + 1 : 0);
      this.owner.save();
      fail(first, error);
    }
  }

  #renumber(from: number): void {
    // A message joins a producer for up to one timeout after the last one that was taken, and is retried for another.
    const keepSeconds = Math.ceil(this.owner.timeoutMs / 500) + IN_TRANSIT_SECONDS;
    this.#producer = this.numbered ? `${randomId()};keep=${keepSeconds}` : '';
    this.#sequence = 0;
    for (const entry of this.entries.slice(from)) {
      Object.assign(entry.message, this.#nextNumber());
      entry.inDoubt = false;
    }
  }

  #nextNumber(): Pick<StoredMessage, 'producer' | 'sequence'> {
    return { producer: this.#producer, sequence: ++this.#sequence };
  }
}

/** The shard itself has refused a change, and remembers that like a receipt. */
function usesSequence({ code }: SkeinError): boolean {
  return code >= ErrorCode.targetNotFound && code <= ErrorCode.tooManyChanges;
}

function fail(entry: Entry, { code, message, retryAfterMs }: SkeinError): void {
  entry.receipt.reject(new SkeinError(code, message, { outcomeUnknown: entry.inDoubt, retryAfterMs }));
}
