/**
 * The revocation list. Each user has a count, which is embedded in new certificates; certificates with a lower count
 * are revoked. Nodes merge their lists by taking the maximum.
 */

import { existsSync, readFileSync, statSync } from "node:fs";
import { replaceFile } from "../../runtime/replace-file.js";

export type RevocationCounts = Readonly<Record<string, number>>;

/** The stored form. The counts apply only to certificates from this issuer. */
interface StoredList {
  readonly issuer: string;
  readonly counts: RevocationCounts;
}

export class RevocationList {
  readonly #path: string;
  readonly #listeners: ((name: string) => void)[] = [];
  readonly #revokedAtMs = new Map<string, number>();
  /** When the list was last changed before this process started. */
  readonly #storedAtMs: number;
  #issuer: string;
  #counts: ReadonlyMap<string, number>;

  /**
   * `issuer` is the hash of the current issuer. Counts stored for another issuer are dropped, because the node may have
   * crashed before {@link reset}.
   */
  constructor(path: string, issuer: string) {
    this.#path = path;
    this.#issuer = issuer;
    const stored = existsSync(path) ? (JSON.parse(readFileSync(path, "utf8")) as StoredList) : undefined;
    this.#storedAtMs = stored === undefined ? 0 : statSync(path).mtimeMs;
    this.#counts = new Map(stored?.issuer === issuer ? Object.entries(stored.counts) : []);
  }

  get counts(): RevocationCounts {
    return Object.fromEntries(this.#counts);
  }

  /** Returns 0 for a user who was never revoked. */
  countOf(name: string): number {
    return this.#counts.get(name) ?? 0;
  }

  /** Returns a Unix time no earlier than when this node learned of a user's last revocation, or 0 if there was none. */
  revokedAtMs(name: string): number {
    return this.countOf(name) === 0 ? 0 : (this.#revokedAtMs.get(name) ?? this.#storedAtMs);
  }

  /** Revokes all certificates of a user, and returns the new count. */
  revoke(name: string): number {
    const count = this.countOf(name) + 1;
    this.merge({ [name]: count });
    return count;
  }

  /** Adopts the counts that are higher than the local ones. */
  merge(counts: RevocationCounts): void {
    const raised = Object.entries(counts).filter(([name, count]) => count > this.countOf(name));
    if (raised.length === 0) return;
    this.#save(new Map([...this.#counts, ...raised]));
    for (const [name] of raised) this.#revokedAtMs.set(name, Date.now());
    for (const [name] of raised) for (const listener of this.#listeners) listener(name);
  }

  /** Clears the list. A new issuer invalidates all certificates, and a compromised node may have sent false counts. */
  reset(issuer: string): void {
    this.#issuer = issuer;
    if (this.#counts.size > 0) this.#save(new Map());
  }

  /** Calls `listener` whenever a user's count rises. */
  onRevoked(listener: (name: string) => void): void {
    this.#listeners.push(listener);
  }

  #save(counts: ReadonlyMap<string, number>): void {
    this.#counts = counts;
    const stored: StoredList = { issuer: this.#issuer, counts: this.counts };
    replaceFile(this.#path, `${JSON.stringify(stored)}\n`, 0o600);
  }
}
