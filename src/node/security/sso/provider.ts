/** What clients and nodes both know about the OpenID Connect provider of a cluster. */

import { createPublicKey, hash } from "node:crypto";
import type { ClientAuth, Configuration } from "openid-client";
import { isLoopback } from "../../../base/host-port.js";
import { messageOf } from "../../../base/message-of.js";

/** A node tells this to anyone who asks, so it has no secret. The secret of an installed application is public. */
export interface Provider {
  readonly issuer: string;
  readonly scope: string;
  /** The client of the console. */
  readonly clientId: string;
  /** The client of `logmr login --sso`, and the local port to which the browser returns. */
  readonly cliClientId: string;
  readonly cliClientSecret: string;
  readonly cliPort: number;
}

/** The path to which the provider redirects, below the console's URL or below `http://localhost:PORT/`. */
export const CALLBACK_PATH = "sso/callback";

/** Binds an ID token to the key that it certifies, so that a stolen token is useless. `publicKey` is in PEM. */
export const nonceOf = (publicKey: string): string =>
  hash("sha256", createPublicKey(publicKey).export({ type: "spki", format: "der" }), "base64url");

/** Only loopback may use plain HTTP. */
export function isSafeUrl(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, hostname } = new URL(text);
  return protocol === "https:" || (protocol === "http:" && isLoopback(hostname.replace(/^\[|\]$/g, "")));
}

/** The provider is unreachable, or its response is unusable. */
export class ProviderError extends Error {
  override readonly name = "ProviderError";

  constructor(issuer: string, cause: unknown) {
    const reason = cause instanceof Error && cause.cause instanceof Error ? cause.cause : cause;
    super(`the identity provider ${issuer} is not available (${messageOf(reason)}); try again later`, { cause });
  }
}

/** Reads the provider's metadata (OpenID Connect Discovery 1.0). Throws a {@link ProviderError}. */
export async function discover(
  issuer: string,
  clientId: string,
  timeoutSeconds: number,
  authentication?: ClientAuth,
): Promise<Configuration> {
  const { allowInsecureRequests, discovery, None } = await import("openid-client");
  const url = new URL(issuer);
  const options = { timeout: timeoutSeconds, execute: url.protocol === "http:" ? [allowInsecureRequests] : [] };
  try {
    return await discovery(url, clientId, undefined, authentication ?? None(), options);
  } catch (cause) {
    throw new ProviderError(issuer, cause);
  }
}
