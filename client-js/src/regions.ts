import { withTimeout } from './async.js';
import { check } from './errors.js';

const PROBE_TIMEOUT_MS = 3_000;
/** The first request also pays for the TCP and TLS handshakes. */
const PROBES = 3;

/** The result of `skein.gateways`. */
export interface GatewayList {
  region: string;
  regions?: { name: string; health: string; gateways?: string[] }[];
}

export interface Candidate {
  url: string;
  region?: string;
  rttMs?: number;
}

interface Region {
  name: string;
  healthy: boolean;
  urls: string[];
  /** Kept while the region is down, so that the client knows where it would rather be. */
  rttMs?: number;
}

export type Probe = (url: string, init: RequestInit) => Promise<Pick<Response, 'ok' | 'text'>>;

/** What a client knows about the regions: their gateways, health and distance. */
export class Regions {
  readonly #seeds: string[];
  readonly #scheme: string;
  #regions: Region[] = [];
  /** True after a connection or a probe has worked, and false after a probe has failed. */
  #reachable = new Map<string, boolean>();

  constructor(
    seeds: readonly string[],
    private readonly probe: Probe,
    private readonly preferred?: string,
  ) {
    const expected = 'base URLs such as https://eu.chat.example.com';
    check(seeds.length > 0, 'gateways', 'none', expected);
    this.#seeds = seeds.map((url) => {
      check(/^https?:\/\/[^\s/?#]+[^\s?#]*$/.test(url), 'gateways', url, expected);
      return url.replace(/\/+$/, '');
    });
    this.#scheme = this.#seeds.some((url) => url.startsWith('https')) ? 'https' : 'http';
  }

  /**
   * One gateway of each region, nearest first; then the next one of each; then the configured ones. Addresses that have
   * worked go before all others, which may be private.
   */
  candidates(): Candidate[] {
    const ranked = this.#ranked().sort((one, other) => Number(other.healthy) - Number(one.healthy));
    const listed = ranked
      .flatMap(({ name, urls, rttMs }) => urls.map((url, turn) => ({ url, region: name, rttMs, turn })))
      .sort((one, other) => one.turn - other.turn);
    const all: Candidate[] = [...listed, ...this.#seeds.map((url) => ({ url }))];
    return all
      .filter(({ url }, index) => all.findIndex((each) => each.url === url) === index)
      .sort((one, other) => this.#doubt(one.url, one.region) - this.#doubt(other.url, other.region));
  }

  worked(url: string): void {
    this.#reachable.set(url, true);
  }

  /** Tries the gateway last within its region. */
  failed(url: string): void {
    for (const { urls } of this.#regions) {
      urls.sort((one, other) => Number(one === url) - Number(other === url));
    }
  }

  update(list: GatewayList): void {
    const earlier = this.#regions;
    this.#regions = (list.regions ?? []).map(({ name, health, gateways = [] }) => ({
      name,
      healthy: health === 'healthy',
      urls: gateways
        .map((address) => `${this.#scheme}://${address}`)
        .sort((one, other) => this.#doubt(one) - this.#doubt(other)),
      rttMs: earlier.find((region) => region.name === name)?.rttMs,
    }));
    // A gateway that has just started knows nothing of a region that is down.
    const missing = earlier.filter(({ name }) => !this.#regions.some((region) => region.name === name));
    this.#regions.push(...missing.map((region) => ({ ...region, healthy: false })));
    const known = new Set(this.candidates().map(({ url }) => url));
    this.#reachable = new Map([...this.#reachable].filter(([url]) => known.has(url)));
  }

  async measure(closing: AbortSignal): Promise<void> {
    const measuring = this.#regions.map(async (region) => {
      const url = region.healthy ? region.urls[0] : undefined;
      const rttMs = url ? await this.#roundTrip(url, closing) : undefined;
      if (url) {
        this.#reachable.set(url, rttMs !== undefined);
      }
      region.healthy = rttMs !== undefined;
      region.rttMs = rttMs ?? region.rttMs;
    });
    await Promise.all(measuring);
  }

  /** A gateway of a healthy region that is worth moving to. */
  betterThan(current: string): Candidate | undefined {
    const better = this.#nearerThan(current).find((region) => region.healthy);
    return better && this.candidates().find(({ region }) => region === better.name);
  }

  /** Whether a region that may be nearer exists, healthy or not. */
  isAway(current: string): boolean {
    const unmeasured = this.#regions.some(({ name, rttMs }) => name === current && rttMs === undefined);
    return unmeasured || this.#nearerThan(current).length > 0 || (this.preferred ?? current) !== current;
  }

  /** 0 if the address has worked, or is untried in a `region` that has; 1 if nothing is known; 2 if it has failed. */
  #doubt(url: string, region?: string): number {
    const reachable = this.#reachable.get(url);
    if (reachable !== undefined) {
      return reachable ? 0 : 2;
    }
    return this.#regions.find(({ name }) => name === region)?.urls.some((each) => this.#reachable.get(each)) ? 0 : 1;
  }

  #nearerThan(current: string): Region[] {
    const hereMs = this.#regions.find(({ name }) => name === current)?.rttMs ?? 0;
    // The margin keeps a client between two regions from moving back and forth.
    const isNearer = ({ name, rttMs }: Region) => name === this.preferred || (rttMs ?? 0) < 0.8 * hereMs - 5;
    return current === this.preferred ? [] : this.#ranked().filter(isNearer);
  }

  #ranked(): Region[] {
    const cost = ({ name, rttMs }: Region) => (name === this.preferred ? -1 : (rttMs ?? PROBE_TIMEOUT_MS));
    return [...this.#regions].sort((one, other) => cost(one) - cost(other));
  }

  async #roundTrip(url: string, closing: AbortSignal): Promise<number | undefined> {
    let leastMs: number | undefined;
    const probeAll = async (signal: AbortSignal) => {
      for (let i = 0; i < PROBES; i++) {
        const start = performance.now();
        const response = await this.probe(`${url}/health`, { cache: 'no-store', signal });
        await response.text();
        if (!response.ok) {
          return undefined;
        }
        leastMs = Math.min(leastMs ?? Infinity, performance.now() - start);
      }
      return leastMs;
    };
    // It fails if the gateway is unreachable, or too slow for further probes.
    return withTimeout(PROBE_TIMEOUT_MS, probeAll, closing).catch(() => leastMs);
  }
}
