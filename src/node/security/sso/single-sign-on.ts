/**
 * A node's part of single sign-on: it keeps the cluster's settings, and exchanges an ID token for a grant. Nodes send the
 * settings when they change and whenever two nodes connect, and the highest version wins.
 */

import { existsSync, readFileSync } from "node:fs";
import { messageOf } from "../../../base/message-of.js";
import { issuerHash } from "../../../credentials/cluster-file.js";
import type { Message } from "../../../credentials/messages.js";
import { nonceOf, type Provider, ProviderError } from "../../../credentials/provider.js";
import type { UserGrant } from "../../../credentials/tokens.js";
import type { SsoSettings } from "../../../generated/logmr/v1/admin.js";
import type { PeerNetwork } from "../../../ports/peer-network.js";
import { replaceFile } from "../../../runtime/replace-file.js";
import { CONTROL_TAGS } from "../../control-tags.js";
import type { AuditEntry } from "../../data-dir/audit-log.js";
import { SideChannel } from "../../side-channel.js";
import type { Trust } from "../trust.js";
import { BACKDATED_SECONDS, CLOCK_TOLERANCE_SECONDS, IdTokens, MAX_AGE_SECONDS, SignInError } from "./id-tokens.js";
import { grantFor, hasAllClaims, nameOf } from "./map-claims.js";
import { startStampOf, startTimeOf } from "./start-stamp.js";

type SsoTrust = Pick<Trust, "file" | "revocationList" | "users" | "ssoPath">;

/** The content of `sso.json`. */
interface SsoState {
  readonly version: number;
  /** The hash of the cluster's issuer. A new issuer turns single sign-on off, because a removed node may have changed it. */
  readonly issuer: string;
  readonly settings: SsoSettings | null;
}

interface SsoMessage {
  readonly state?: SsoState;
  /** The nonce of an ID token that was just used. */
  readonly used?: string;
}

export const SSO_IS_OFF = "single sign-on is not set up; an administrator must run logmr cluster sso apply";
/** After this time, a token is refused for its age. */
const REMEMBERED_MS = (MAX_AGE_SECONDS + BACKDATED_SECONDS + 2 * CLOCK_TOLERANCE_SECONDS) * 1000;

function providerOf(settings: SsoSettings): Provider {
  const { issuer, scopes, clientId, cliClientId, cliClientSecret, cliPort, clientAuth, usesProxy } = settings;
  return { issuer, scope: scopes.join(" "), clientId, cliClientId, cliClientSecret, cliPort, clientAuth, usesProxy };
}

export class SingleSignOn {
  readonly #trust: SsoTrust;
  readonly #audit: (entry: AuditEntry) => void;
  /** When each nonce was used, oldest first. */
  readonly #used = new Map<string, number>();
  #state: SsoState;
  #idTokens: IdTokens | undefined;
  #channel: SideChannel<SsoMessage> | undefined;

  constructor(trust: SsoTrust, audit: (entry: AuditEntry) => void) {
    this.#trust = trust;
    const path = trust.ssoPath;
    this.#audit = audit;
    this.#state = existsSync(path)
      ? JSON.parse(readFileSync(path, "utf8"))
      : { version: 0, issuer: "", settings: null };
  }

  /** Starts replicating over `network`, and returns the network for all other users. */
  attach(network: PeerNetwork): PeerNetwork {
    this.#channel = new SideChannel(network, CONTROL_TAGS.sso, {
      onConnected: (peer) => this.#state.version > 0 && this.#channel?.send(peer, { state: this.#state }),
      onMessage: (_from, { state, used }) => {
        if (typeof used === "string") this.#markUsed(used);
        if (typeof state !== "object" || state === null) return;
        this.#merge(state as SsoState);
      },
    });
    return this.#channel.network;
  }

  get settings(): SsoSettings | undefined {
    return (this.#isCurrent(this.#state) && this.#state.settings) || undefined;
  }

  /** Replaces the settings on all nodes. Without settings, turns single sign-on off. */
  apply(settings: SsoSettings | undefined): void {
    const version = Math.max(Date.now(), this.#state.version + 1);
    this.#merge({ version, issuer: issuerHash(this.#trust.file.issuer), settings: settings ?? null });
  }

  /** Returns why this node cannot use the provider, if it cannot. */
  async problem(): Promise<string | undefined> {
    const { settings } = this;
    return (
      settings &&
      (await this.#idTokensOf(settings)
        .discover()
        .then(() => undefined, messageOf))
    );
  }

  /** A sign-in follows, so the provider's metadata is fetched meanwhile. */
  provider(): Provider | undefined {
    void this.problem();
    const startStamp = startStampOf(this.#trust.file.issuerKey, Date.now());
    return this.settings && { ...providerOf(this.settings), startStamp };
  }

  /** Returns the grant, or the reason for refusing it. `from` is the client's address. */
  async signIn(
    { idToken, accessToken, publicKey, startStamp }: Message<"id-token">,
    from: string,
  ): Promise<UserGrant | string> {
    const entry = { from, call: "Sso.SignIn", job: null, sql: null };
    let name: string | null = null;
    try {
      const { settings } = this;
      if (settings === undefined) throw new SignInError(SSO_IS_OFF);
      const nonce = nonceOf(publicKey, startStamp);
      const startedMs = startStamp === undefined ? 0 : startTimeOf(this.#trust.file.issuerKey, startStamp);
      if (startedMs === undefined) throw new SignInError("the sign-in did not start at this cluster; sign in again");
      const idTokens = this.#idTokensOf(settings);
      const verified = await idTokens.verify(idToken, nonce, startedMs > 0);
      const claims = hasAllClaims(verified, settings) ? verified : await idTokens.withUserInfo(verified, accessToken);
      name = nameOf(claims, settings);
      const grant = grantFor(name, claims, settings);
      if (Math.max((verified.iat ?? 0) * 1000, startedMs) <= this.#trust.revocationList.revokedAtMs(name))
        throw new SignInError(`${name} was revoked after the ID token was issued; sign in again`);
      if (this.#used.has(nonce)) throw new SignInError("the ID token has already been used; sign in again");
      this.#markUsed(nonce);
      this.#broadcast({ used: nonce });
      this.#trust.users.record(name);
      this.#audit({ time: new Date().toISOString(), name, ...entry, sources: grant.sources, outcome: "OK" });
      return grant;
    } catch (error) {
      if (!(error instanceof SignInError || error instanceof ProviderError)) throw error;
      const outcome = error instanceof SignInError ? "UNAUTHENTICATED" : "UNAVAILABLE";
      this.#audit({ time: new Date().toISOString(), name, ...entry, sources: null, outcome, reason: error.message });
      return error.message;
    }
  }

  #idTokensOf(settings: SsoSettings): IdTokens {
    this.#idTokens ??= new IdTokens(providerOf(settings));
    return this.#idTokens;
  }

  #isCurrent({ issuer }: SsoState): boolean {
    return issuer === issuerHash(this.#trust.file.issuer);
  }

  #merge(state: SsoState): void {
    const known = this.#state;
    const lead = state.version - known.version || Number(JSON.stringify(state) > JSON.stringify(known));
    if (!this.#isCurrent(state) || (lead <= 0 && this.#isCurrent(known))) return;
    this.#state = state;
    this.#idTokens = undefined;
    this.#broadcast({ state });
    replaceFile(this.#trust.ssoPath, `${JSON.stringify(state)}\n`, 0o600);
  }

  #broadcast(message: SsoMessage): void {
    for (const peer of this.#channel?.peers ?? []) this.#channel?.send(peer, message);
  }

  #markUsed(nonce: string): void {
    const nowMs = Date.now();
    for (const [old, usedMs] of this.#used) if (nowMs - usedMs > REMEMBERED_MS) this.#used.delete(old);
    this.#used.set(nonce, nowMs);
  }
}
