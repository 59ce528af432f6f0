/** What clients and nodes both know about the OpenID Connect provider of a cluster. */

import { createHash, createPublicKey } from "node:crypto";
import { buffer } from "node:stream/consumers";
import type { ClientAuth, Configuration } from "openid-client";
import { isLoopback } from "../base/host-port.js";
import { messageOf } from "../base/message-of.js";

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
  /** One of {@link CLIENT_AUTH_METHODS}. If it is absent, the provider's metadata decides. */
  readonly clientAuth?: string | undefined;
  /** Whether requests follow `https_proxy` and `no_proxy`. */
  readonly usesProxy?: boolean | undefined;
  /** See start-stamp.ts. */
  readonly startStamp?: string | undefined;
}

/** The ways to send a client's secret, in order of preference. */
export const CLIENT_AUTH_METHODS: readonly string[] = ["client_secret_post", "client_secret_basic"];

export const isGoogle = (issuer: string): boolean => new URL(issuer).host === "accounts.google.com";

/** The path to which the provider redirects, below the console's URL or below `http://localhost:PORT/`. */
export const CALLBACK_PATH = "sso/callback";

/** Binds an ID token to the key that it certifies, so that a stolen token is useless. `publicKey` is in PEM. */
export const nonceOf = (publicKey: string, startStamp = ""): string =>
  createHash("sha256")
    .update(createPublicKey(publicKey).export({ type: "spki", format: "der" }))
    .update(startStamp)
    .digest("base64url");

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

/** A `fetch` for openid-client and jose that follows the proxy variables, which that of Node.js 20 cannot. */
export async function fetchThroughProxy(url: string, options: object): Promise<Response> {
  const { sendRequest } = await import("../sources/objects/send-request.js");
  const request = new Request(url, options);
  const { method } = request;
  const signal = (options as RequestInit).signal ?? request.signal;
  const headers = Object.fromEntries(request.headers);
  const response = await sendRequest(url, { method, headers, body: await request.text(), signal, usesProxy: true });
  const body = await buffer(response);
  return new Response(body.length === 0 ? null : body, {
    status: response.statusCode ?? 0,
    headers: Object.entries(response.headers).map(([name, value]): [string, string] => [name, String(value)]),
  });
}

/** Reads the provider's metadata (OpenID Connect Discovery 1.0). Throws a {@link ProviderError}. */
export async function discover(
  { issuer, usesProxy }: Provider,
  clientId: string,
  timeoutSeconds: number,
  authentication?: ClientAuth,
): Promise<Configuration> {
  const { allowInsecureRequests, customFetch, discovery, None } = await import("openid-client");
  const url = new URL(issuer);
  const options = {
    timeout: timeoutSeconds,
    execute: url.protocol === "http:" ? [allowInsecureRequests] : [],
    ...(usesProxy && { [customFetch]: fetchThroughProxy }),
  };
  try {
    return await discovery(url, clientId, undefined, authentication ?? None(), options);
  } catch (cause) {
    throw new ProviderError(issuer, cause);
  }
}
