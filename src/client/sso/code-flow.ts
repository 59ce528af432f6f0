/**
 * Signs a person in with OpenID Connect's authorization code flow and PKCE, and has a node exchange the ID token for a
 * certificate. The console and `logmr login --sso` both use it.
 */

import type { ClientAuth } from "openid-client";
import { safeText } from "../../base/safe-text.js";
import { type Credential, newUserKey } from "../../credentials/certificates.js";
import {
  CLIENT_AUTH_METHODS,
  discover,
  isGoogle,
  nonceOf,
  type Provider,
  ProviderError,
} from "../../credentials/provider.js";
import { tokenProblem } from "../../transport/grpc/node-problem.js";
import { CommandError, EXIT } from "../exit-codes.js";

const TIMEOUT_SECONDS = 10;

/** Loaded on demand, because most consoles never need libp2p. */
const handshakes = () => import("../../transport/libp2p/redeem-token.js");

export interface SsoCluster {
  /** Peer-to-peer addresses, which are tried in order. */
  readonly addresses: readonly string[];
  /** Identifies the cluster's issuer. */
  readonly fingerprint: string;
}

export interface SsoClient {
  readonly id: string;
  /** Empty for a public client. */
  readonly secret: string;
  readonly redirectUri: string;
}

export interface SignInStarted {
  /** The provider's page, which the person must open. */
  readonly url: string;
  readonly state: string;
  /** `query` is that of the request to the redirect URI. Throws a {@link CommandError}. */
  finish(query: URLSearchParams): Promise<{ readonly credential: Credential; readonly grpc: string }>;
}

/** Throws a {@link CommandError}. */
export const providerOf = (cluster: SsoCluster): Promise<Provider> =>
  atAnyNode(cluster, async (address) => (await handshakes()).askForProvider(address, cluster.fingerprint));

/** With `asksForAccount`, the provider asks for a password even if it knows the person. Throws a {@link CommandError}. */
export async function startSignIn(
  cluster: SsoCluster,
  provider: Provider,
  client: SsoClient,
  asksForAccount = false,
): Promise<SignInStarted> {
  const { issuer, scope, clientAuth, startStamp } = provider;
  const oidc = await import("openid-client");
  const failed = (cause: unknown): never => {
    // The token endpoint challenges a client whose basic authentication has failed.
    if (cause instanceof oidc.WWWAuthenticateChallengeError)
      throw signInFailure(issuer, cause, { error: "invalid_client" });
    const isRefusal = cause instanceof oidc.AuthorizationResponseError || cause instanceof oidc.ResponseBodyError;
    throw signInFailure(issuer, cause, isRefusal ? cause : undefined);
  };
  const sendSecret: ClientAuth = (server, ...request) => {
    const offered = server.token_endpoint_auth_methods_supported;
    const method = clientAuth ?? CLIENT_AUTH_METHODS.find((known) => offered?.includes(known));
    const authenticate = method === "client_secret_basic" ? oidc.ClientSecretBasic : oidc.ClientSecretPost;
    return authenticate(client.secret)(server, ...request);
  };
  const authentication = client.secret === "" ? undefined : sendSecret;
  const configuration = await discover(provider, client.id, TIMEOUT_SECONDS, authentication).catch(failed);
  const { key, publicKey } = newUserKey();
  const [state, nonce, verifier] = [oidc.randomState(), nonceOf(publicKey, startStamp), oidc.randomPKCECodeVerifier()];
  const url = oidc.buildAuthorizationUrl(configuration, {
    ...{ redirect_uri: client.redirectUri, scope, state, nonce },
    ...{ code_challenge: await oidc.calculatePKCECodeChallenge(verifier), code_challenge_method: "S256" },
    // Google supports only the first value, and Keycloak only the second.
    ...(asksForAccount && { prompt: isGoogle(issuer) ? "select_account" : "login" }),
  });
  return {
    url: url.href,
    state,
    async finish(query) {
      const checks = { pkceCodeVerifier: verifier, expectedState: state, expectedNonce: nonce };
      const callback = new URL(`?${query}`, client.redirectUri);
      const { id_token: idToken = "", access_token: accessToken } = await oidc
        .authorizationCodeGrant(configuration, callback, checks)
        .catch(failed);
      const tokens = { kind: "id-token", idToken, accessToken, publicKey, startStamp } as const;
      const present = async (address: string) =>
        (await handshakes()).presentIdToken(address, cluster.fingerprint, tokens);
      const { certificate, issuer: authority, grpc } = await atAnyNode(cluster, present);
      return { credential: { key, certificate, issuer: authority }, grpc };
    },
  };
}

function signInFailure(
  issuer: string,
  cause: unknown,
  refusal: { readonly error: string; readonly error_description?: string | undefined } | undefined,
): CommandError {
  if (refusal !== undefined) {
    const reason = safeText([refusal.error, refusal.error_description ?? []].flat().join(": "));
    const advice =
      refusal.error === "invalid_client" ? "; an administrator must check the client's secret and client_auth" : "";
    return new CommandError(EXIT.unreachable, `the identity provider refused the sign-in (${reason})${advice}`, cause);
  }
  const { message } = cause instanceof ProviderError ? cause : new ProviderError(issuer, cause);
  return new CommandError(EXIT.unreachable, message, cause);
}

/** A node's refusal is final. Only a node that does not respond is passed over. */
export async function atAnyNode<Answer>(
  { addresses }: Pick<SsoCluster, "addresses">,
  ask: (address: string) => Promise<Answer>,
): Promise<Answer> {
  const problems: string[] = [];
  for (const address of addresses) {
    try {
      return await ask(address);
    } catch (error) {
      // The class is in another bundle.
      if (error instanceof Error && error.name === "AdmissionError")
        throw new CommandError(EXIT.unreachable, error.message, error);
      problems.push(`${address}: ${await tokenProblem(address, error)}`);
    }
  }
  throw new CommandError(EXIT.unreachable, `cannot sign in at ${problems.join("; ")}`);
}
