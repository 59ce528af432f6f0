/** Identifies callers by certificates that TLS has already verified. */

import { X509Certificate } from "node:crypto";
import { holderOf } from "./certificates.js";
import type { Caller } from "./rights.js";
import type { Trust } from "./trust.js";

/** A subset of Node's `tls.PeerCertificate`. */
export interface PeerCertificate {
  readonly raw: Buffer;
  readonly fingerprint256: string;
}

/** Why a caller could not be authenticated, as a message for the user. */
export interface Unknown {
  readonly problem: string;
}

interface ReadCertificate {
  readonly holder: Caller | undefined;
  /** Unix time in milliseconds. */
  readonly endsMs: number;
}

const LOCAL: Caller = { kind: "local" };

/** Size of the cache of parsed certificates; more than the expected number of concurrent users. */
const MAX_READ = 1_000;

/** Users are warned this long before their certificate expires. */
export const ENDS_SOON_MS = 14 * 24 * 3_600_000;

const known = new WeakMap<Trust, Callers>();

/** Returns the instance that all listeners of a node share. */
export function callersOf(trust: Trust | undefined): Callers {
  const callers = (trust && known.get(trust)) ?? new Callers(trust);
  if (trust !== undefined) known.set(trust, callers);
  return callers;
}

export class Callers {
  readonly #trust: Trust | undefined;
  readonly #read = new Map<string, ReadCertificate>();

  /** Without `trust`, every caller has the permissions of the node's own user. */
  constructor(trust: Trust | undefined) {
    this.#trust = trust;
  }

  callerOf(certificate: PeerCertificate | undefined): Caller | Unknown {
    if (this.#trust === undefined) return LOCAL;
    if (certificate === undefined) return { problem: "a certificate is required; get one with logmr login" };
    const { holder, endsMs } = this.#readOnce(certificate);
    if (holder === undefined) return { problem: "the certificate does not identify a user or node" };
    if (holder.kind !== "user") return holder;
    this.#trust.users.record(holder.name);
    if (holder.count < this.#trust.ended.countOf(holder.name)) return { problem: REVOKED_TEXT };
    return endsMs < Date.now() ? { problem: expiredText(new Date(endsMs)) } : holder;
  }

  /** The latest expiration time of the certificates that each user has presented here, as Unix time in milliseconds. */
  get ends(): ReadonlyMap<string, number> {
    const ends = new Map<string, number>();
    for (const { holder, endsMs } of this.#read.values()) {
      if (holder?.kind === "user") ends.set(holder.name, Math.max(endsMs, ends.get(holder.name) ?? 0));
    }
    return ends;
  }

  #readOnce({ raw, fingerprint256 }: PeerCertificate): ReadCertificate {
    const known = this.#read.get(fingerprint256);
    if (known !== undefined) return known;
    const certificate = new X509Certificate(raw);
    const read = { holder: holderOf(certificate), endsMs: Date.parse(certificate.validTo) };
    if (this.#read.size >= MAX_READ) this.#read.clear();
    this.#read.set(fingerprint256, read);
    return read;
  }
}

export const REVOKED_TEXT = "your certificate was revoked; sign in again";

export const expiredText = (date: Date): string => `your certificate expired on ${date.toISOString().slice(0, 10)}; sign in again`;
