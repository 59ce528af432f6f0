/**
 * Tokens let machines join and people sign in. Only the node that made a token redeems it, from memory: so it is never used
 * more often than allowed, whatever the network does, and ends with its node. Times are monotonic.
 */

import { randomBytes } from "node:crypto";
import { parseHostPort } from "../../base/host-port.js";
import type { NodeId } from "../../base/ids.js";
import type { UserHolder } from "./certificates.js";
import { issuerHash } from "./cluster-file.js";
import type { Message } from "./messages.js";

/** What a person's token gives. */
export interface UserGrant extends Pick<UserHolder, "name" | "roles" | "sources" | "maxJobs"> {
  readonly validMs: number;
}

export interface NewToken {
  readonly uses: number;
  readonly redeemMs: number;
  /** Undefined for machines. */
  readonly user?: UserGrant;
}

/** Who redeems a token. `address`: where the others see it. */
export interface Redeemer {
  readonly peer: NodeId;
  readonly name: string;
  readonly address: string;
}

/** What a token says: a secret for its maker, and by which issuer the maker is known. */
export interface Token {
  readonly secret: string;
  /** The first half of {@link issuerHash}. */
  readonly issuer: string;
}

const PREFIX = "logmr-join-";
const SECRET_BYTES = 16;
const HEX_DIGITS = 2 * SECRET_BYTES;

/** Undefined for a text that is no token. */
export function decodeToken(text: string): Token | undefined {
  const hex = Buffer.from(text.startsWith(PREFIX) ? text.slice(PREFIX.length) : "", "base64url").toString("hex");
  if (hex.length !== 2 * HEX_DIGITS) return undefined;
  return { secret: hex.slice(0, HEX_DIGITS), issuer: hex.slice(HEX_DIGITS) };
}

export const isTokenOf = (token: Token, issuer: string): boolean => issuerHash(issuer).startsWith(token.issuer);

interface Entry extends NewToken {
  readonly endsAtMs: number;
  readonly usedBy: Map<NodeId, { readonly name: string; readonly address: string; readonly at: Date }>;
}

export class TokenBook {
  readonly #entries = new Map<string, Entry>();
  readonly #nowMs: () => number;

  /** `nowMs` never goes back. */
  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** The text of a new token that is known by this issuer. */
  make(issuer: string, token: NewToken): string {
    this.#forgetEnded();
    const secret = randomBytes(SECRET_BYTES).toString("hex");
    this.#entries.set(secret, { ...token, endsAtMs: this.#nowMs() + token.redeemMs, usedBy: new Map() });
    return PREFIX + Buffer.from(secret + issuerHash(issuer).slice(0, HEX_DIGITS), "hex").toString("base64url");
  }

  /**
   * What the token gives, or the reason why it gives nothing. Who has redeemed it may ask again, for the answer may have been
   * lost.
   */
  redeem({ kind, secret }: Message<"join" | "sign-in">, by: Redeemer): NewToken | string {
    this.#forgetEnded();
    const entry = this.#entries.get(secret);
    if (entry === undefined) {
      return (
        "no such token is known here: it has expired or was revoked, the node was restarted, or another one made it. Make one here: " +
        "logmr cluster token"
      );
    }
    if (kind === "join" && entry.user !== undefined) {
      return `the token is for ${entry.user.name} to sign in, with logmr login; for a machine: logmr cluster token`;
    }
    if (kind === "sign-in" && entry.user === undefined) {
      return "the token is for machines; for a person: logmr cluster token --user NAME";
    }
    if (!entry.usedBy.has(by.peer) && entry.usedBy.size >= entry.uses) return usedText(entry);
    entry.usedBy.set(by.peer, { name: by.name, address: by.address, at: new Date() });
    return entry;
  }

  /** Invalidates the tokens of one user or, without a name, all tokens. */
  revoke(name?: string): void {
    for (const [secret, { user }] of this.#entries) {
      if (name === undefined || user?.name === name) this.#entries.delete(secret);
    }
  }

  #forgetEnded(): void {
    for (const [secret, { endsAtMs }] of this.#entries) if (endsAtMs <= this.#nowMs()) this.#entries.delete(secret);
  }
}

function usedText({ usedBy, user }: Entry): string {
  const uses = [...usedBy.values()];
  const [first, another] = uses;
  const texts = uses.map(({ name, address, at }) => {
    return `${name} (${parseHostPort(address).host}) at ${at.toISOString().slice(11, 16)}`;
  });
  const machine = another === undefined ? first?.name : "NODE";
  const wayOut = user === undefined ? `remove ${machine}` : `revoke ${user.name}`;
  return `the token was used by ${texts.join(", ")} UTC. If that is not yours: logmr cluster ${wayOut}`;
}
