/**
 * The revocation list. Each user has a count, which is embedded in new certificates; certificates with a lower count
 * are revoked. Nodes merge their lists by taking the maximum.
 */

import { existsSync, readFileSync } from "node:fs";
import { replaceFile } from "../../runtime/replace-file.js";

export type EndedCounts = Readonly<Record<string, number>>;

/** The stored form. The counts apply only to certificates from this issuer. */
interface Kept {
  readonly issuer: string;
  readonly counts: EndedCounts;
}

export class EndedNames {
  readonly #path: string;
  readonly #listeners: ((name: string) => void)[] = [];
  #issuer: string;
  #counts: ReadonlyMap<string, number>;

  /**
   * `issuer` is the hash of the current issuer. Counts stored for another issuer are dropped, because the node may have
   * crashed before {@link reset}.
   */
  constructor(path: string, issuer: string) {
    this.#path = path;
    this.#issuer = issuer;
    const kept = existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as Kept) : undefined;
    this.#counts = new Map(kept?.issuer === issuer ? Object.entries(kept.counts) : []);
  }

  get counts(): EndedCounts {
    return Object.fromEntries(this.#counts);
  }

  /** Returns 0 for a user who was never revoked. */
  countOf(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  /** Revokes all certificates of a user, and returns the new count. */
  end(name: string): number {
    const count = this.countOf(name) + 1;
    this.learn({ [name]: count });
    return count;
  }

  /** Adopts the counts that are higher than the local ones. */
  learn(counts: EndedCounts): void {
    const news = Object.entries(counts).filter(([name, count]) => count > this.countOf(name));
    if (news.length === 0) return;
    this.#keep(new Map([...this.#counts, ...news]));
    for (const [name] of news) for (const listener of this.#listeners) listener(name);
  }

  /** Clears the list. A new issuer invalidates all certificates, and a compromised node may have sent false counts. */
  begin(issuer: string): void {
    this.#issuer = issuer;
    if (this.#counts.size > 0) this.#keep(new Map());
  }

  /** Calls `listener` whenever a user's count rises. */
  onEnded(listener: (name: string) => void): void {
    this.#listeners.push(listener);
  }

  #keep(counts: ReadonlyMap<string, number>): void {
    this.#counts = counts;
    const kept: Kept = { issuer: this.#issuer, counts: this.counts };
    replaceFile(this.#path, `${JSON.stringify(kept)}\n`, 0o600);
  }
}
