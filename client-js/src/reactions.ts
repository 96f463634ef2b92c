import type { Reaction } from './changes.js';

/** Twice what a message can have at once. */
const KEPT_MAX = 128;

interface Tally extends Reaction {
  /** The count reflects everybody's changes up to this serial. */
  counted: number;
  /** The count and the flag also reflect the user's own changes up to this one. */
  ownCounted: number;
}

/** One message's reactions, from a page and from what follows it: totals, single reactions and receipts, in any mix. */
export class Reactions {
  readonly #tallies = new Map<string, Tally>();

  /** @param base the position of the page */
  constructor(page: readonly Reaction[], private readonly base: number) {
    page.forEach((total) => Object.assign(this.#tally(total.reaction), total));
  }

  /** Sorted by name. */
  get list(): Reaction[] {
    return [...this.#tallies.values()]
      .filter(({ count }) => count > 0)
      .map(({ reaction, count, own }) => ({ reaction, count, own }))
      .sort((a, b) => (a.reaction < b.reaction ? -1 : 1));
  }

  /** A total that lacks an own change is ignored, because that change causes another one. */
  setTotal(reaction: string, count: number, serial: number): void {
    const tally = this.#tally(reaction);
    if (serial > tally.counted && serial >= tally.ownCounted) {
      Object.assign(tally, { count, counted: serial });
    }
  }

  /** The shard stores only reactions that change a total, so adding and subtracting is enough. */
  count(reaction: string, added: boolean, serial: number): void {
    const tally = this.#tally(reaction);
    if (serial > tally.counted) {
      Object.assign(tally, { count: tally.count + (added ? 1 : -1), counted: serial });
    }
  }

  /** It may arrive twice, and ahead of other users' changes. */
  countOwn(reaction: string, added: boolean, serial: number): void {
    const tally = this.#tally(reaction);
    if (serial > tally.ownCounted) {
      tally.count += serial > tally.counted ? Number(added) - Number(tally.own) : 0;
      Object.assign(tally, { own: added, ownCounted: serial });
    }
  }

  #tally(reaction: string): Tally {
    let tally = this.#tallies.get(reaction);
    if (!tally) {
      if (this.#tallies.size >= KEPT_MAX) {
        this.#tallies.forEach(({ count, own }, name) => count === 0 && !own && this.#tallies.delete(name));
      }
      tally = { reaction, count: 0, own: false, counted: this.base, ownCounted: this.base };
      this.#tallies.set(reaction, tally);
    }
    return tally;
  }
}
