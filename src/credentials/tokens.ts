/**
 * Tokens let nodes join and users sign in. A token exists only in the memory of the node that created it, so its usage
 * limit holds even during a network partition, and it becomes invalid when that node stops. Other nodes forward it
 * there (`token-relay.ts`). For tokens that outlive their node, see `reusable-tokens.ts`.
 */

import { hash, randomBytes } from "node:crypto";
import { parseHostPort } from "../base/host-port.js";
import type { NodeId } from "../base/ids.js";
import type { UserPrincipal } from "./certificates.js";
import { issuerHash } from "./cluster-file.js";
import type { Message } from "./messages.js";

/** The permissions that a user token grants. */
export interface UserGrant extends Pick<UserPrincipal, "name" | "roles" | "sources" | "maxJobs" | "mask"> {
  readonly validMs: number;
  /** How long after the sign-in the certificate may renew itself. */
  readonly renewForMs?: number;
  readonly isFromSso?: true;
}

/** Whom a token admits. Only a `node` receives the issuer's key. */
export type Grant =
  | { readonly admits: "node" }
  | { readonly admits: "restricted"; readonly sources: readonly string[] }
  | { readonly admits: "user"; readonly user: UserGrant };

export interface NewToken {
  readonly uses: number;
  readonly redeemMs: number;
  readonly grant: Grant;
}

/** The peer that redeems a token, with its remote address. */
export interface Redeemer {
  readonly peer: NodeId;
  readonly name: string;
  readonly address: string;
}

export type Redemption =
  | Pick<Message<"join" | "sign-in">, "kind" | "secret">
  | Pick<Message<"join-restricted">, "kind" | "secret" | "sources">;

/** A decoded token. `issuer` lets the applicant authenticate the cluster before it reveals the secret. */
export interface Token {
  readonly secret: string;
  /** See {@link fingerprintOf}. */
  readonly issuer: string;
}

const PREFIX = "logmr-join-";
export const RESTRICTED_PREFIX = "logmr-restricted-";
const SECRET_BYTES = 16;
const HEX_DIGITS = 2 * SECRET_BYTES;

/** Returns undefined if the text is not a valid token. */
export function decodeToken(text: string): Token | undefined {
  const hex = Buffer.from(text.startsWith(PREFIX) ? text.slice(PREFIX.length) : "", "base64url").toString("hex");
  if (hex.length !== 2 * HEX_DIGITS) return undefined;
  return { secret: hex.slice(0, HEX_DIGITS), issuer: hex.slice(HEX_DIGITS) };
}

export interface RestrictedToken extends Token {
  readonly sources: readonly string[];
}

/** Like {@link decodeToken}. The sources let a node check its settings before it uses up the token. */
export function decodeRestrictedToken(text: string): RestrictedToken | undefined {
  const bytes = Buffer.from(
    text.startsWith(RESTRICTED_PREFIX) ? text.slice(RESTRICTED_PREFIX.length) : "",
    "base64url",
  );
  const token = decodeToken(PREFIX + bytes.toString("base64url", 0, 2 * SECRET_BYTES));
  const sources = bytes.toString("utf8", 2 * SECRET_BYTES);
  return token && sources !== "" ? { ...token, sources: sources.split(",") } : undefined;
}

/** `secret` is 32 hex digits, and `issuer` is the certificate that the token is bound to. With `sources`, the token is restricted. */
export function encodeToken(secret: string, issuer: string, sources?: readonly string[]): string {
  const bytes = Buffer.concat([Buffer.from(secret + fingerprintOf(issuer), "hex"), Buffer.from(sources?.join() ?? "")]);
  return (sources === undefined ? PREFIX : RESTRICTED_PREFIX) + bytes.toString("base64url");
}

/** Identifies a cluster's issuer in 32 hex digits. */
export const fingerprintOf = (issuer: string): string => issuerHash(issuer).slice(0, HEX_DIGITS);

/** A secret starts with these four hex digits, so that other nodes can find its creator. */
export const creatorTag = (creator: NodeId): string => hash("sha256", creator, "hex").slice(0, 4);

export const UNKNOWN_TOKEN =
  "unknown token: it has expired or was revoked, or the node that created it was restarted or is unreachable. " +
  "Create one with: logmr cluster token";

export const NOT_A_SIGN_IN_TOKEN = "this is a node token; create a sign-in token with: logmr cluster token --user NAME";

interface Entry extends NewToken {
  readonly expiresAtMs: number;
  readonly usedBy: Map<NodeId, { readonly name: string; readonly address: string; readonly at: Date }>;
}

export class TokenRegistry {
  readonly #entries = new Map<string, Entry>();
  readonly #tag: string;
  readonly #nowMs: () => number;

  /** `nowMs` must be monotonic. */
  constructor(self: NodeId, nowMs: () => number) {
    this.#tag = creatorTag(self);
    this.#nowMs = nowMs;
  }

  /** Creates a token that is bound to `issuer`, and returns its text. */
  make(issuer: string, token: NewToken): string {
    this.#removeExpired();
    const secret = (this.#tag + randomBytes(SECRET_BYTES).toString("hex")).slice(0, HEX_DIGITS);
    this.#entries.set(secret, { ...token, expiresAtMs: this.#nowMs() + token.redeemMs, usedBy: new Map() });
    return encodeToken(secret, issuer, token.grant.admits === "restricted" ? token.grant.sources : undefined);
  }

  /**
   * Returns the token's grant, or the reason for refusing it. A peer may redeem a token repeatedly, because the
   * response may have been lost.
   */
  redeem({ kind, secret }: Pick<Redemption, "kind" | "secret">, by: Redeemer): Grant | string {
    this.#removeExpired();
    const entry = this.#entries.get(secret);
    if (entry === undefined) return UNKNOWN_TOKEN;
    const { grant } = entry;
    if (kind === "join" && grant.admits === "user") {
      return `this is a sign-in token for ${grant.user.name}; create a node token with: logmr cluster token`;
    }
    if (kind === "sign-in" && grant.admits !== "user") return NOT_A_SIGN_IN_TOKEN;
    if ((kind === "join-restricted") !== (grant.admits === "restricted"))
      return "the token was altered, and is not of this kind";
    if (!entry.usedBy.has(by.peer) && entry.usedBy.size >= entry.uses) return usedText(entry);
    entry.usedBy.set(by.peer, { name: by.name, address: by.address, at: new Date() });
    return grant;
  }

  /** Invalidates the tokens of one user or, without a name, all tokens. */
  revoke(name?: string): void {
    for (const [secret, { grant }] of this.#entries) {
      if (name === undefined || (grant.admits === "user" && grant.user.name === name)) this.#entries.delete(secret);
    }
  }

  #removeExpired(): void {
    for (const [secret, { expiresAtMs }] of this.#entries)
      if (expiresAtMs <= this.#nowMs()) this.#entries.delete(secret);
  }
}

function usedText({ usedBy, grant }: Entry): string {
  const user = grant.admits === "user" ? grant.user : undefined;
  const uses = [...usedBy.values()];
  const [first, another] = uses;
  const texts = uses.map(({ name, address, at }) => {
    return `${name} (${parseHostPort(address).host}) at ${at.toISOString().slice(11, 16)}`;
  });
  const machine = another === undefined ? first?.name : "NODE";
  const removal = grant.admits === "restricted" ? "members retire" : "cluster remove";
  const remedy = user === undefined ? `${removal} ${machine}` : `cluster revoke ${user.name}`;
  return `the token was already used by ${texts.join(", ")} UTC. If you do not recognize this, run: logmr ${remedy}`;
}
