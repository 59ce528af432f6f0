/** An OpenID Connect provider on loopback. Its sign-in page has a link for each account. */

import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { exportJWK, generateKeyPair, type JWTPayload, SignJWT } from "jose";
import Provider from "oidc-provider";

export const CLIENT_SECRET = "the secret of the console";

const ACCOUNTS: Readonly<Record<string, object>> = {
  ada: { email: "Ada@example.com", email_verified: true, groups: ["all-staff", "shop"] },
  bob: { email: "bob@example.com", email_verified: true, groups: ["billing"] },
  intern: { email: "intern@example.com", email_verified: true, groups: ["all-staff"] },
};

export async function newSigningKey(kid: string) {
  const { privateKey } = await generateKeyPair("RS256", { extractable: true });
  return { kid, privateKey, jwk: { ...(await exportJWK(privateKey)), kid } };
}

/** Like Okta, it leaves the claims of scopes to its UserInfo endpoint. */
export async function startIdentityProvider(redirectUris: { readonly console: string; readonly cli: string }) {
  let serve = (_request: IncomingMessage, response: ServerResponse): void => void response.destroy();
  const server = createServer((request, response) => serve(request, response)).listen(0, "127.0.0.1");
  await once(server, "listening");
  const issuer = `http://127.0.0.1:${(server.address() as { port: number }).port}`;
  let key = await newSigningKey("first");
  const start = (): void => {
    const provider = new Provider(issuer, {
      clients: [
        { client_id: "console", client_secret: CLIENT_SECRET, redirect_uris: [redirectUris.console] },
        { client_id: "cli", token_endpoint_auth_method: "none", redirect_uris: [redirectUris.cli] },
      ],
      jwks: { keys: [key.jwk] },
      cookies: { keys: ["for tests"] },
      claims: { email: ["email", "email_verified"], profile: ["groups"] },
      features: { devInteractions: { enabled: false } },
      ttl: { AccessToken: 600, Grant: 600, IdToken: 600, Interaction: 600, Session: 600 },
      findAccount: (_context: unknown, sub: string) => ({ accountId: sub, claims: () => ({ sub, ...ACCOUNTS[sub] }) }),
    });
    const callback = provider.callback();
    serve = async (request, response) => {
      const { pathname, searchParams } = new URL(request.url ?? "", issuer);
      if (!pathname.startsWith("/interaction/")) return callback(request, response);
      const accountId = searchParams.get("account");
      if (accountId === null) {
        const links = Object.keys(ACCOUNTS).map((name) => `<a href="?account=${name}">${name}</a>`);
        return void response
          .setHeader("Content-Type", "text/html")
          .end(`<link rel="icon" href="data:,">${links.join(" ")}`);
      }
      const { params } = await provider.interactionDetails(request, response);
      const grant = new provider.Grant({ accountId, clientId: params.client_id });
      grant.addOIDCScope(params.scope);
      await provider.interactionFinished(request, response, {
        login: { accountId },
        consent: { grantId: await grant.save() },
      });
    };
  };
  start();
  return {
    issuer,
    /** Signs any claims, by default with the provider's key. */
    sign: (claims: JWTPayload, { kid, privateKey } = key): Promise<string> =>
      new SignJWT(claims).setProtectedHeader({ alg: "RS256", kid }).sign(privateKey),
    async rotateKey(): Promise<void> {
      key = await newSigningKey("second");
      start();
    },
    setDown(isDown: boolean): void {
      if (isDown) serve = (_request, response) => void response.destroy();
      else start();
    },
    close: (): void => server.close().closeAllConnections(),
  };
}

/** Follows redirects as a browser would, and picks an account. Returns the first URL for which `isLast` holds, unopened. */
export async function browse(start: string, account: string, isLast: (url: string) => boolean): Promise<string> {
  const cookies = new Map<string, string>();
  let url = start;
  while (!isLast(url)) {
    const headers = { Cookie: [...cookies].map((cookie) => cookie.join("=")).join("; ") };
    const response = await fetch(url.includes("/interaction/") ? `${url}?account=${account}` : url, {
      redirect: "manual",
      headers,
    });
    for (const cookie of response.headers.getSetCookie()) cookies.set(...(cookie.split(/[=;]/, 2) as [string, string]));
    const next = response.headers.get("Location");
    if (next === null) throw new Error(`${url} responded with ${response.status}: ${await response.text()}`);
    url = new URL(next, url).href;
  }
  return url;
}
