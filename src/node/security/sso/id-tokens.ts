/** Verifies ID tokens against the provider's keys (OpenID Connect Core 1.0, section 3.1.3.7). */

import type { errors, JWTPayload, JWTVerifyGetKey } from "jose";
import type { Configuration } from "openid-client";
import { discover, fetchThroughProxy, isSafeUrl, type Provider, ProviderError } from "../../../credentials/provider.js";

/** A token is presented right after it was issued. */
export const MAX_AGE_SECONDS = 300;
/** Entra ID sets `iat` this far back. */
export const BACKDATED_SECONDS = 300;
export const CLOCK_TOLERANCE_SECONDS = 30;
/** The handshake that waits for the requests has five seconds. */
const TIMEOUT_SECONDS = 2;
/** A token with an unknown key makes the node fetch the keys again, at most this often. */
const KEYS_COOLDOWN_MS = 1000;
const ALGORITHMS = [
  "RS256",
  "RS384",
  "RS512",
  "PS256",
  "PS384",
  "PS512",
  "ES256",
  "ES384",
  "ES512",
  "EdDSA",
  "Ed25519",
];

/** The token or its person is refused. The message is for that person. */
export class SignInError extends Error {
  override readonly name = "SignInError";
}

const WRONG_CLAIMS: Readonly<Record<string, string>> = {
  iss: "comes from another identity provider",
  aud: "was issued for another application",
  exp: "has expired; sign in again",
  iat: "was not issued in the last five minutes; sign in again, and check the node's clock",
  nbf: "is not valid yet; check the node's clock",
};

interface Keys {
  /** As the provider spells it, which may differ in a trailing slash. */
  readonly issuer: string;
  readonly configuration: Configuration;
  readonly keyOf: JWTVerifyGetKey;
}

export class IdTokens {
  readonly #provider: Provider;
  #keys: Promise<Keys> | undefined;

  constructor(provider: Provider) {
    this.#provider = provider;
  }

  /** Finds the provider's keys, unless they are known. Throws a {@link ProviderError}. */
  async discover(): Promise<Keys> {
    this.#keys ??= this.#discover();
    try {
      return await this.#keys;
    } catch (error) {
      this.#keys = undefined;
      throw error;
    }
  }

  /** Returns the claims. `isStamped` is true if the nonce has a start stamp. Throws a {@link SignInError} or a {@link ProviderError}. */
  async verify(idToken: string, nonce: string, isStamped: boolean): Promise<JWTPayload> {
    const { jwtVerify, errors } = await import("jose");
    const { issuer, keyOf } = await this.discover();
    const audience = [this.#provider.clientId, this.#provider.cliClientId];
    const maxTokenAge = MAX_AGE_SECONDS + (isStamped ? BACKDATED_SECONDS : 0);
    const times = { maxTokenAge, clockTolerance: CLOCK_TOLERANCE_SECONDS };
    const checks = { issuer, audience, algorithms: ALGORITHMS, requiredClaims: ["exp", "sub"], ...times };
    const { payload } = await jwtVerify(idToken, keyOf, checks).catch((cause: unknown) => {
      const problem = problemOf(cause, errors);
      throw problem === undefined ? new ProviderError(issuer, cause) : new SignInError(`the ID token ${problem}`);
    });
    if (payload.azp !== undefined && !audience.includes(String(payload.azp)))
      throw new SignInError(`the ID token ${WRONG_CLAIMS.aud}`);
    if (payload.nonce !== nonce) throw new SignInError("the ID token was issued for another sign-in");
    return payload;
  }

  /** Adds what the provider's UserInfo endpoint says about the same person. Throws a {@link ProviderError}. */
  async withUserInfo(claims: JWTPayload, accessToken: string): Promise<JWTPayload> {
    const { fetchUserInfo } = await import("openid-client");
    const { issuer, configuration } = await this.discover();
    if (configuration.serverMetadata().userinfo_endpoint === undefined) return claims;
    const info = await fetchUserInfo(configuration, accessToken, claims.sub ?? "").catch((cause: unknown) => {
      throw new ProviderError(issuer, cause);
    });
    // `email_verified` belongs to the address that it came with.
    const isOtherAddress = info.email !== undefined && info.email !== claims.email;
    return { ...claims, ...(isOtherAddress && { email_verified: false }), ...info };
  }

  async #discover(): Promise<Keys> {
    const { issuer, clientId, usesProxy } = this.#provider;
    const configuration = await discover(this.#provider, clientId, TIMEOUT_SECONDS);
    const metadata = configuration.serverMetadata();
    const { jwks_uri: url = "" } = metadata;
    if (!isSafeUrl(url)) throw new ProviderError(issuer, "its jwks_uri is not an HTTPS URL");
    const { createRemoteJWKSet, customFetch } = await import("jose");
    const options = {
      timeoutDuration: TIMEOUT_SECONDS * 1000,
      cooldownDuration: KEYS_COOLDOWN_MS,
      ...(usesProxy && { [customFetch]: fetchThroughProxy }),
    };
    return { issuer: metadata.issuer, configuration, keyOf: createRemoteJWKSet(new URL(url), options) };
  }
}

/** Completes a sentence about the token. Returns undefined if the keys could not be fetched. */
function problemOf(error: unknown, known: typeof errors): string | undefined {
  if (error instanceof known.JWTClaimValidationFailed || error instanceof known.JWTExpired)
    return (error.reason !== "missing" && WRONG_CLAIMS[error.claim]) || `lacks the claim ${error.claim}`;
  const unsigned = [known.JWSSignatureVerificationFailed, known.JWKSNoMatchingKey, known.JWKSMultipleMatchingKeys];
  if ([...unsigned, known.JOSEAlgNotAllowed].some((kind) => error instanceof kind))
    return "was not signed by the cluster's identity provider";
  const malformed = [known.JWSInvalid, known.JWTInvalid, known.JOSENotSupported];
  return malformed.some((kind) => error instanceof kind) ? "is malformed" : undefined;
}
