/** Tells callers apart by the certificates that TLS has checked. */

import { X509Certificate } from "node:crypto";
import { holderOf } from "./certificates.js";
import type { Caller } from "./rights.js";
import type { Trust } from "./trust.js";

/** As Node's TLS gives it. */
export interface PeerCertificate {
  readonly raw: Buffer;
  readonly fingerprint256: string;
}

/** Why a caller is nobody, in words for people. */
export interface Unknown {
  readonly problem: string;
}

interface ReadCertificate {
  readonly holder: Caller | undefined;
  /** Milliseconds since 1970 UTC. */
  readonly endsMs: number;
}

const LOCAL: Caller = { kind: "local" };

/** Certificates that are kept read: more than people who ask at a time. */
const MAX_READ = 1_000;

/** Whoever has a certificate is told so long before its end. */
export const ENDS_SOON_MS = 14 * 24 * 3_600_000;

const known = new WeakMap<Trust, Callers>();

/** One for all listeners of a node. */
export function callersOf(trust: Trust | undefined): Callers {
  const callers = (trust && known.get(trust)) ?? new Callers(trust);
  if (trust !== undefined) known.set(trust, callers);
  return callers;
}

export class Callers {
  readonly #trust: Trust | undefined;
  readonly #read = new Map<string, ReadCertificate>();

  /** Without `trust` everybody is the node's own user. */
  constructor(trust: Trust | undefined) {
    this.#trust = trust;
  }

  callerOf(certificate: PeerCertificate | undefined): Caller | Unknown {
    if (this.#trust === undefined) return LOCAL;
    if (certificate === undefined) return { problem: "this needs a certificate: logmr login gives one" };
    const { holder, endsMs } = this.#readOnce(certificate);
    if (holder === undefined) return { problem: "the certificate names nobody" };
    if (holder.kind !== "user") return holder;
    this.#trust.users.record(holder.name);
    if (holder.count < this.#trust.ended.countOf(holder.name)) return ended("revoked");
    return endsMs < Date.now() ? ended(new Date(endsMs).toISOString().slice(0, 10)) : holder;
  }

  /** When the certificates end that people and programs have shown here: the latest of each name, in milliseconds since 1970 UTC. */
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

export const endedText = (why: string): string => `your certificate has ended (${why}): sign in again`;

const ended = (why: string): Unknown => ({ problem: endedText(why) });
