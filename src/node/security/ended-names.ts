/**
 * Whose certificates have ended before their time. Each name has a count, which its next certificates carry: those with a lower
 * one have ended. Nodes tell each other the highest.
 */

import { existsSync, readFileSync } from "node:fs";
import { replaceFile } from "../../runtime/replace-file.js";

export type EndedCounts = Readonly<Record<string, number>>;

/** What the file has: counts are those of certificates by this issuer. */
interface Kept {
  readonly issuer: string;
  readonly counts: EndedCounts;
}

export class EndedNames {
  readonly #path: string;
  readonly #listeners: ((name: string) => void)[] = [];
  #issuer: string;
  #counts: ReadonlyMap<string, number>;

  /** `path`: of the file that keeps them. `issuer` names the cluster's latest one; a crash may have come before {@link begin}. */
  constructor(path: string, issuer: string) {
    this.#path = path;
    this.#issuer = issuer;
    const kept = existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as Kept) : undefined;
    this.#counts = new Map(kept?.issuer === issuer ? Object.entries(kept.counts) : []);
  }

  get counts(): EndedCounts {
    return Object.fromEntries(this.#counts);
  }

  /** 0 for a name that was never ended. */
  countOf(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  /** Ends all certificates of a name. Returns the count of its next ones. */
  end(name: string): number {
    const count = this.countOf(name) + 1;
    this.learn({ [name]: count });
    return count;
  }

  /** Takes what another node knows, where that is more. */
  learn(counts: EndedCounts): void {
    const news = Object.entries(counts).filter(([name, count]) => count > this.countOf(name));
    if (news.length === 0) return;
    this.#keep(new Map([...this.#counts, ...news]));
    for (const [name] of news) for (const listener of this.#listeners) listener(name);
  }

  /** A new issuer has ended all certificates, and what nodes said of them may have been a lie. */
  begin(issuer: string): void {
    this.#issuer = issuer;
    if (this.#counts.size > 0) this.#keep(new Map());
  }

  /** Calls `listener` with each name whose certificates end. */
  onEnded(listener: (name: string) => void): void {
    this.#listeners.push(listener);
  }

  #keep(counts: ReadonlyMap<string, number>): void {
    this.#counts = counts;
    const kept: Kept = { issuer: this.#issuer, counts: this.counts };
    replaceFile(this.#path, `${JSON.stringify(kept)}\n`, 0o600);
  }
}
