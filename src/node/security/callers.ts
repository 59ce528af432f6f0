/**
 * Identifies callers by their certificates. TLS has verified a certificate when its connection began, but the cluster's issuer may
 * have been replaced since.
 */

import { X509Certificate } from "node:crypto";
import { getOrCache, getOrCreate } from "../../base/get-or-create.js";
import { principalOf } from "../../credentials/certificates.js";
import { expiredText } from "../../credentials/expiry.js";
import type { Caller } from "./rights.js";
import type { Trust } from "./trust.js";

/** A subset of Node's `tls.PeerCertificate`. */
export interface PeerCertificate {
  readonly raw: Buffer;
  readonly fingerprint256: string;
}

/** Why a caller could not be authenticated, as a message for the user. */
export interface Unauthenticated {
  readonly problem: string;
}

interface ParsedCertificate {
  readonly principal: Caller | undefined;
  readonly isFromIssuer: boolean;
  /** Unix time in milliseconds. */
  readonly expiresAtMs: number;
}

const LOCAL: Caller = { kind: "local" };

/** Size of the cache of parsed certificates; more than the expected number of concurrent users. */
const MAX_CACHED = 1_000;

const known = new WeakMap<Trust, Callers>();

/** Returns the instance that all listeners of a node share. */
export function callersOf(trust: Trust | undefined): Callers {
  return trust === undefined ? new Callers(trust) : getOrCreate(known, trust, () => new Callers(trust));
}

export class Callers {
  readonly #trust: Trust | undefined;
  readonly #cache = new Map<string, ParsedCertificate>();
  /** The issuer against which the cached certificates were verified. */
  #issuer = "";

  /** Without `trust`, every caller has the permissions of the node's own user. */
  constructor(trust: Trust | undefined) {
    this.#trust = trust;
  }

  callerOf(certificate: PeerCertificate | undefined): Caller | Unauthenticated {
    if (this.#trust === undefined) return LOCAL;
    if (certificate === undefined) return { problem: "a certificate is required; get one with logmr login" };
    const { principal, isFromIssuer, expiresAtMs } = this.#parse(certificate, this.#trust.file.issuer);
    if (!isFromIssuer) return { problem: NEW_ISSUER_TEXT };
    if (principal === undefined) return { problem: "the certificate does not identify a user or node" };
    if (principal.kind !== "user") return principal;
    this.#trust.users.record(principal.name);
    if (principal.count < this.#trust.revocationList.countOf(principal.name)) return { problem: REVOKED_TEXT };
    return expiresAtMs < Date.now() ? { problem: expiredText(new Date(expiresAtMs)) } : principal;
  }

  /** When each user who has called this node will need a new token, as Unix time in milliseconds. */
  get expirations(): ReadonlyMap<string, number> {
    const expirations = new Map<string, number>();
    for (const { principal, expiresAtMs } of this.#cache.values()) {
      if (principal?.kind !== "user" || principal.renewal === "sso") continue;
      if (principal.count < (this.#trust?.revocationList.countOf(principal.name) ?? 0)) continue;
      const endMs = principal.renewal?.untilMs ?? expiresAtMs;
      expirations.set(principal.name, Math.max(endMs, expirations.get(principal.name) ?? 0));
    }
    return expirations;
  }

  #parse({ raw, fingerprint256 }: PeerCertificate, issuer: string): ParsedCertificate {
    if (issuer !== this.#issuer) this.#cache.clear();
    this.#issuer = issuer;
    return getOrCache(this.#cache, MAX_CACHED, fingerprint256, () => {
      const certificate = new X509Certificate(raw);
      const isFromIssuer = certificate.verify(new X509Certificate(issuer).publicKey);
      const principal = isFromIssuer ? principalOf(certificate) : undefined;
      return { principal, isFromIssuer, expiresAtMs: Date.parse(certificate.validTo) };
    });
  }
}

export const NEW_ISSUER_TEXT = "the cluster has a new issuer; sign in again";
export const REVOKED_TEXT = "your certificate was revoked; sign in again";
