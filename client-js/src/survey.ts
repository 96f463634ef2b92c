import { Timer } from './async.js';
import type { Connection } from './connection.js';
import { isHidden } from './page.js';
import type { Candidate, GatewayList, Regions } from './regions.js';

const AWAY_MS = 15_000;
const HOME_MS = 300_000;

export interface SurveyListener {
  /** The gateway has named its region. */
  located(region: string): void;
  /** The regions are measured. Moves to the better gateway, if there is one. */
  measured(better: Candidate | undefined): Promise<void>;
}

/** Looks for a nearer region now and then, for as long as one connection is in use. A hidden page does not look. */
export class Survey {
  readonly #timer = new Timer();
  readonly #stopping = new AbortController();
  /** Surveys become rarer only gradually, because a busy moment can make a near region look far. */
  #pauseMs = AWAY_MS / 2;
  #due = true;

  constructor(
    private readonly connection: Connection,
    private readonly regions: Regions,
    private readonly listener: SurveyListener,
  ) {}

  /** Runs a survey if one is due and the page is visible. */
  resume(): void {
    if (this.#due && !isHidden()) {
      this.#due = false;
      // After a failure, the client stays where it is until the next survey.
      void this.#run().catch(() => AWAY_MS).then((pauseMs) => this.#schedule(pauseMs));
    }
  }

  stop(): void {
    this.#due = false;
    this.#stopping.abort();
    this.#timer.clear();
  }

  #isStopped(): boolean {
    return this.#stopping.signal.aborted;
  }

  #schedule(pauseMs: number): void {
    this.#pauseMs = pauseMs;
    if (!this.#isStopped()) {
      this.#timer.set(pauseMs * (0.5 + Math.random()), () => {
        this.#due = true;
        this.resume();
      });
    }
  }

  /** Returns the pause before the next one. */
  async #run(): Promise<number> {
    const { connection: { sdk, route }, regions, listener } = this;
    // It must not wait behind a backlog of publishes.
    const list = (await sdk.rpc('skein.gateways', {})).data as GatewayList;
    regions.update(list);
    if (!this.#isStopped()) {
      listener.located(list.region);
      await regions.measure(this.#stopping.signal);
    }
    if (!this.#isStopped()) {
      // A proxy may pass WebSockets and refuse the probe.
      regions.worked(route.url);
      const better = regions.betterThan(list.region);
      await listener.measured(better?.url === route.url ? undefined : better);
    }
    return regions.isAway(list.region) ? AWAY_MS : Math.min(HOME_MS, 2 * this.#pauseMs);
  }
}
