import {
  type SubscribedContext, type Subscription as SdkSubscription, UnauthorizedError, type UnsubscribedContext,
} from 'centrifuge';
import { backoffMs, sleep, Timer } from './async.js';
import type { Connection } from './connection.js';
import { ErrorCode, notify, SkeinError } from './errors.js';
import { type Position, toMessage, toPosition } from './messages.js';
import { extendSubscribe, onAccepted, resumeAfter } from './sdk.js';
import { type SubscribeOptions, Subscriber, toMember } from './subscription.js';
import { combine, type Summary, type SummaryRequest } from './summary.js';
import type { TokenSource } from './token.js';

const SUBSCRIBERS_MAX = 1_024;
/** So many unwanted messages cost less than subscribing again. */
const SKIPPED_MAX = 16;
const RESUBSCRIBE_MS_MAX = 5_000;
/** A token can expire so much before its `ttl` is over: earlier gateways round that up, and it takes time to arrive. */
const EXPIRY_MARGIN_MS = 2_000;
/** The unsubscribe code for a user who has left the room or was removed. */
const REMOVED = 2197;

/**
 * The one subscription that a gateway allows for a channel, shared by the client's subscribers. It outlives
 * connections: on each new one, it resumes from the position of the subscriber that is furthest behind. It uses the
 * token of the newest subscriber that has one.
 */
export class Feed {
  position: Position | undefined;
  /** Whether the gateway counts the client as a subscriber now. */
  live = false;
  /** The subscribe has been sent with a position, and needs no token first. */
  #resumes = false;
  /** Replaced, never modified, because a callback may subscribe or close. */
  #subscribers: readonly Subscriber[] = [];
  /** They join once they have fetched a token, so that a failing token function does not stop the others. */
  readonly #waiting = new Set<Subscriber>();
  readonly #retry = new Timer();
  #connection?: Connection;
  #detach?: () => void;
  #added = 0;
  #starts = 0;
  #refusals = 0;
  #hasMembers = false;
  /** What the present subscribe has asked for. */
  #asked?: { summaries?: SummaryRequest };
  /** Whether the gateway has sent a summary since then. */
  #hasSummaries = false;
  #viewers?: number;
  /** Until when the gateway's present admission certainly holds. */
  #admittedUntilMs = 0;
  /** The channel's last serial when the feed resumed. A subscriber without a position wants only later messages. */
  #backlogEnd = 0;

  /** @param changed called when it resumes, becomes live or closes */
  constructor(
    private readonly channel: string,
    private readonly changed: () => void,
  ) {}

  get closed(): boolean {
    return this.#subscribers.length === 0;
  }

  /** Whether a publish may follow the subscribe at once. A subscriber without a position would take it for backlog. */
  get resuming(): boolean {
    return this.#resumes && [...this.#subscribers, ...this.#waiting].every(({ position }) => position);
  }

  add(options: SubscribeOptions): Subscriber {
    if (this.#subscribers.length + this.#waiting.size === SUBSCRIBERS_MAX) {
      const text = `subscriptions of ${this.channel}: ${SUBSCRIBERS_MAX + 1} (expected: at most ${SUBSCRIBERS_MAX})`;
      throw new SkeinError(ErrorCode.limitExceeded, text);
    }
    const subscriber = new Subscriber(options, this.#added++, (leaving) => this.#remove(leaving));
    if (subscriber.tokens && !this.closed) {
      void this.#joinWithToken(subscriber, subscriber.tokens);
      this.#reserveForWaiting();
    } else {
      this.#join(subscriber);
    }
    return subscriber;
  }

  attach(connection: Connection | undefined): void {
    if (connection !== this.#connection) {
      this.#connection = connection;
      this.#restart();
    }
  }

  end(error: SkeinError): void {
    const ending = [...this.#subscribers, ...this.#waiting];
    this.#waiting.clear();
    this.#endAll(ending, error);
  }

  /**
   * Call it before a request, and its result after a denial. That tells whether the permission may have been missing
   * only because the subscription was starting, or its token was due for renewal.
   */
  watchAdmission(): () => boolean {
    const untilMs = this.live ? this.#admittedUntilMs : 0;
    const starts = this.#starts;
    const awaited = [...this.#waiting].some(({ suspensions }) => suspensions === 0);
    return () => !this.closed && (!this.live || starts !== this.#starts || Date.now() > untilMs || awaited);
  }

  get #tokenOwner(): Subscriber | undefined {
    return this.#subscribers.filter(({ tokens }) => tokens).at(-1);
  }

  /** Lets the others continue while the owner has no usable token. Returns false if there are none. */
  #suspend(owner: Subscriber | undefined): boolean {
    const hasOthers = owner?.tokens && owner === this.#tokenOwner && this.#subscribers.length > 1;
    if (hasOthers) {
      this.#subscribers = this.#subscribers.filter((each) => each !== owner);
      owner.tokens.refused(true);
      void this.#joinWithToken(owner, owner.tokens, backoffMs(owner.suspensions++, RESUBSCRIBE_MS_MAX));
      this.#restartWithNewToken();
    }
    return Boolean(hasOthers);
  }

  async #fetchToken(owner: Subscriber, tokens: TokenSource): Promise<string> {
    const spare = owner.spareToken;
    owner.spareToken = undefined;
    try {
      return nonEmpty(await tokens.fetch());
    } catch (failure) {
      if (failure instanceof UnauthorizedError) {
        throw failure;
      }
      if (spare) {
        return (tokens.token = spare);
      }
      this.#suspend(owner);
      throw failure;
    }
  }

  async #joinWithToken(subscriber: Subscriber, tokens: TokenSource, delayMs = 0): Promise<void> {
    this.#waiting.add(subscriber);
    await sleep(delayMs);
    while (this.#waiting.has(subscriber)) {
      const failure: unknown = await tokens.fetch().then(nonEmpty).then(() => undefined, (error: unknown) => error);
      if (failure instanceof UnauthorizedError) {
        subscriber.end(new SkeinError(ErrorCode.permissionDenied, 'unauthorized'));
      } else if (failure) {
        await sleep(backoffMs(subscriber.suspensions++, RESUBSCRIBE_MS_MAX));
      } else if (this.#waiting.delete(subscriber)) {
        subscriber.hasFreshToken = true;
        this.#join(subscriber);
      }
    }
  }

  /** The client may publish while they wait for their tokens, and they must get those messages. */
  #reserveForWaiting(): void {
    const start = this.live ? this.position : undefined;
    this.#waiting.forEach((subscriber) => start && subscriber.reserve(start, this.#backlogEnd));
  }

  #join(subscriber: Subscriber): void {
    const needsMore = subscriber.wantsMembers && !this.#hasMembers;
    this.#subscribers = [...this.#subscribers, subscriber].sort((one, other) => one.order - other.order);
    this.#hasMembers ||= subscriber.wantsMembers;
    const start = this.live ? this.position : undefined;
    if (subscriber === this.#tokenOwner) {
      this.#restart();
    } else if (needsMore || this.#needsOtherSummaries() || (start && !subscriber.canFollow(start))) {
      if (start) {
        subscriber.reserve(start, this.#backlogEnd);
      }
      this.#restartWithNewToken();
    } else if (start) {
      subscriber.follow(start, this.#backlogEnd);
      subscriber.summarise({ outdated: this.#hasSummaries, viewers: this.#viewers });
    }
  }

  get #summaries(): SummaryRequest | undefined {
    return combine(this.#subscribers.map(({ options }) => options.summaries));
  }

  /** Summaries that nobody wants any more cost too little to subscribe again. */
  #needsOtherSummaries(): boolean {
    const [asked, wanted] = [this.#asked?.summaries, this.#summaries];
    const isPlain = !asked || (asked.every_change && asked.behind_max === 0 && !asked.count_viewers);
    return this.#asked !== undefined && (wanted ? JSON.stringify(asked) !== JSON.stringify(wanted) : !isPlain);
  }

  #remove(leaving: Subscriber): void {
    if (this.#waiting.delete(leaving) && !this.#detach) {
      // The others may have been waiting for its token.
      this.#restart();
    }
    if (!this.#subscribers.includes(leaving)) {
      return;
    }
    const hadToken = leaving === this.#tokenOwner;
    this.#subscribers = this.#subscribers.filter((each) => each !== leaving);
    if (this.closed) {
      this.#empty();
    } else if (hadToken || this.#replaysForNobody() || this.#needsOtherSummaries()) {
      this.#restartWithNewToken();
    }
  }

  #replaysForNobody(): boolean {
    const serial = this.position?.serial ?? Infinity;
    return this.#subscribers.every(({ position }) => position && position.serial > serial + SKIPPED_MAX);
  }

  /** A subscriber that waits for its token takes the feed over. */
  #empty(): void {
    const [next] = this.#waiting;
    this.#subscribers = [];
    if (next) {
      this.#waiting.delete(next);
      this.#join(next);
    } else {
      this.attach(undefined);
      this.changed();
    }
  }

  #endAll(ending: readonly Subscriber[], error: SkeinError): void {
    this.#empty();
    ending.forEach((subscriber) => subscriber.end(error));
  }

  #stop(): void {
    this.#retry.clear();
    this.#detach?.();
    this.#detach = this.#asked = this.#viewers = undefined;
    this.live = this.#resumes = this.#hasSummaries = false;
    this.#starts++;
  }

  /** The backend may just have unsubscribed the user. A restart hides that, and the kept token would undo it. */
  #restartWithNewToken(): void {
    const owner = this.#tokenOwner;
    if (owner?.tokens?.token) {
      owner.spareToken = owner.tokens.token;
      owner.tokens.refused(true);
    }
    this.#restart();
  }

  #restart(): void {
    this.#stop();
    const connection = this.#connection;
    const starts = this.#starts;
    void connection?.subscribes.run(async () => (starts === this.#starts ? this.#start(connection) : undefined));
  }

  /** Resolves at the first response. The SDK retries temporary errors by itself. */
  async #start(connection: Connection): Promise<void> {
    const owner = this.#tokenOwner;
    const tokens = owner?.tokens;
    const kept = tokens?.token;
    const since = this.#subscribers.flatMap(({ position }) => position ?? []).sort((a, b) => a.serial - b.serial)[0];
    const source = connection.sdk.newSubscription(this.channel, {
      recoverable: true,
      since: since && { offset: since.serial, epoch: since.epoch },
      token: kept ?? '',
      getToken: owner && tokens && (() => this.#fetchToken(owner, tokens)),
      joinLeave: this.#hasMembers,
      minResubscribeDelay: 100,
      maxResubscribeDelay: RESUBSCRIBE_MS_MAX,
    });
    this.#asked = { summaries: this.#summaries };
    extendSubscribe(source, { skein_summaries: this.#asked.summaries });
    this.position = since;
    this.#listen(source, connection);
    source.on('unsubscribed', (result) => this.#unsubscribed(result, !this.live && tokens?.token === kept));
    const response = new Promise<unknown>((answered) => {
      source.on('subscribed', answered).on('error', answered);
      this.#detach = () => {
        source.removeAllListeners().on('error', answered);
        connection.sdk.removeSubscription(source);
        answered(undefined);
      };
    });
    source.subscribe();
    this.#resumes = since !== undefined && (!tokens || Boolean(kept));
    this.changed();
    await connection.heartbeat.watch(response);
  }

  #listen(source: SdkSubscription, connection: Connection): void {
    onAccepted(source, ({ ttl = Infinity, skein_last_offset: backlogEnd }) => {
      this.#admittedUntilMs = Date.now() + 1_000 * ttl - EXPIRY_MARGIN_MS;
      this.#backlogEnd = this.live ? this.#backlogEnd : (backlogEnd ?? 0);
    });
    source.on('subscribed', (result) => this.#subscribed(result));
    source.on('subscribing', () => (this.live = this.#resumes = false));
    source.on('error', ({ type, error }) => {
      this.#resumes = false;
      if (type === 'configuration') {
        // The connection's token has expired. The SDK blames the subscription, and would end it.
        connection.close();
      } else if (error.code === ErrorCode.tokenExpired) {
        this.#suspend(this.#tokenOwner);
      }
    });
    source.on('join', ({ info }) => this.#subscribers.forEach((each) => notify(each.options.onJoin, toMember(info))));
    source.on('leave', ({ info }) => this.#subscribers.forEach((each) => notify(each.options.onLeave, toMember(info))));
    source.on('publication', (publication) => {
      const { skein_summary: summary } = publication as { skein_summary?: Summary };
      if (summary) {
        this.#summarised(source, summary);
        return;
      }
      const message = toMessage(publication);
      if (this.position && !message.ephemeral) {
        this.position = { epoch: this.position.epoch, serial: message.serial };
      }
      this.#subscribers.forEach((subscriber) => subscriber.deliver(message));
    });
  }

  /** A summary has no serial that the SDK knows of, but the gateway must judge the feed's position when it resumes. */
  #summarised(source: SdkSubscription, summary: Summary): void {
    this.#hasSummaries = true;
    this.#viewers = summary.viewers ?? this.#viewers;
    if (this.position) {
      this.position = { epoch: this.position.epoch, serial: Math.max(this.position.serial, summary.offset ?? 0) };
      resumeAfter(source, this.position.serial);
    }
    this.#subscribers.forEach((subscriber) => subscriber.summarise(summary));
  }

  /** The gateway has judged one position. Subscribers at others may have joined since the request, or be ahead. */
  #subscribed({ recovered, streamPosition }: SubscribedContext): void {
    const asked = this.position;
    const start = toPosition(streamPosition ?? {});
    const isJudged = ({ position }: Subscriber) =>
      asked && position?.epoch === asked.epoch && position.serial === asked.serial;
    const others = this.#subscribers.filter((each) => !isJudged(each));
    this.#subscribers.filter((each) => !recovered && isJudged(each)).forEach((each) => each.lose());
    if (others.some(({ position }) => position && position.serial < start.serial)) {
      this.#restart();
      return;
    }
    others.filter((each) => !each.canFollow(start)).forEach((each) => each.lose());
    this.position = start;
    this.live = true;
    this.#refusals = 0;
    this.#reserveForWaiting();
    this.#subscribers.forEach((subscriber) => subscriber.admitted());
    this.changed();
    this.#subscribers.forEach((subscriber) => subscriber.follow(start, this.#backlogEnd));
  }

  /** @param kept whether the subscribe was refused, with a token that was fetched for an earlier one */
  #unsubscribed({ code, reason }: UnsubscribedContext, kept: boolean): void {
    const isAboutToken = code === ErrorCode.permissionDenied || code === ErrorCode.expired;
    const owner = this.#tokenOwner;
    const known = code === REMOVED ? ErrorCode.notParticipant : code;
    const error = new SkeinError(code < ErrorCode.internal ? ErrorCode.permissionDenied : known, reason);
    if (isAboutToken && owner?.tokens?.refused(kept && !owner.hasFreshToken)) {
      if (!this.#suspend(owner)) {
        this.#stop();
        this.#retry.set(backoffMs(this.#refusals++, RESUBSCRIBE_MS_MAX), () => this.#restart());
      }
    } else if (owner && (isAboutToken || code < ErrorCode.internal)) {
      // The others may need no token, or have their own.
      owner.end(error);
    } else if (isAboutToken && this.#waiting.size > 0) {
      // They rely on the token of a subscriber that waits for one. Its return restarts the feed.
      this.#stop();
    } else {
      this.#endAll(this.#subscribers, error);
    }
  }
}

/** The SDK would take an empty token for an `UnauthorizedError`. */
function nonEmpty(token: string): string {
  if (token === '') {
    throw new Error('token: empty (expected: a JWT)');
  }
  return token;
}
