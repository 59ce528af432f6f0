/**
 * The paths below `/sso/`, which need no token. The page opens `start` with a secret of its own. The provider redirects to
 * `callback`, which returns to the page with a code. At `finish`, the page trades both for the token of a session.
 */

import { randomBytes } from "node:crypto";
import { messageOf } from "../../base/message-of.js";
import { providerOf, type SignInStarted, type SsoCluster, startSignIn } from "../../client/sso/code-flow.js";
import { CALLBACK_PATH } from "../../credentials/provider.js";
import { HttpError } from "../../service/failure.js";
import { Sessions } from "./sessions.js";

export interface SsoOptions extends SsoCluster {
  /** The address that people open. It ends with a slash. */
  readonly url: string;
  /** The client's secret. Empty for a public client. */
  readonly secret: string;
  /** gRPC addresses to try after that of the node that issued a certificate. */
  readonly nodes: readonly string[];
}

type Outcome = { readonly token: string } | { readonly problem: string };

const SIGN_IN_MS = 10 * 60_000;
const MAX_PENDING = 10_000;
const MAX_SECRET_LENGTH = 100;
const EXPIRED = "this sign-in has expired, or was started in another browser; try again";

/** Values that can be taken once, within {@link SIGN_IN_MS}. */
class OneTime<Value> {
  readonly #entries = new Map<string, { readonly value: Value; readonly untilMs: number }>();

  put(key: string, value: Value): void {
    for (const [old, { untilMs }] of this.#entries) {
      if (untilMs > Date.now() && this.#entries.size < MAX_PENDING) break;
      this.#entries.delete(old);
    }
    this.#entries.set(key, { value, untilMs: Date.now() + SIGN_IN_MS });
  }

  take(key: string): Value | undefined {
    const entry = this.#entries.get(key);
    this.#entries.delete(key);
    return entry !== undefined && entry.untilMs > Date.now() ? entry.value : undefined;
  }
}

export class SignIn {
  readonly sessions = new Sessions();
  readonly #options: SsoOptions;
  /** By the state that the provider returns. */
  readonly #started = new OneTime<{ readonly signIn: SignInStarted; readonly secret: string }>();
  /** By the code that the page receives. */
  readonly #finished = new OneTime<{ readonly outcome: Outcome; readonly secret: string }>();
  #providerHost: string | undefined;

  constructor(options: SsoOptions) {
    this.#options = options;
  }

  /** The host of the provider, once a node has named it. */
  async providerHost(): Promise<string> {
    this.#providerHost ??= new URL((await providerOf(this.#cluster)).issuer).host;
    return this.#providerHost;
  }

  /** Returns the URL to redirect to. */
  async start(query: URLSearchParams): Promise<string> {
    const secret = (query.get("state") ?? "").slice(0, MAX_SECRET_LENGTH);
    try {
      const provider = await providerOf(this.#cluster);
      this.#providerHost = new URL(provider.issuer).host;
      const redirectUri = new URL(CALLBACK_PATH, this.#options.url).href;
      const client = { id: provider.clientId, secret: this.#options.secret, redirectUri };
      const signIn = await startSignIn(this.#cluster, provider, client, query.has("other"));
      this.#started.put(signIn.state, { signIn, secret });
      return signIn.url;
    } catch (error) {
      return this.#backToPage(secret, { problem: messageOf(error) });
    }
  }

  /** Returns the URL to redirect to. */
  async callback(query: URLSearchParams): Promise<string> {
    const started = this.#started.take(query.get("state") ?? "");
    if (started === undefined) return this.#backToPage("", { problem: EXPIRED });
    try {
      const { credential, grpc } = await started.signIn.finish(query);
      const token = await this.sessions.open(credential, [grpc, ...this.#options.nodes]);
      return this.#backToPage(started.secret, { token });
    } catch (error) {
      return this.#backToPage(started.secret, { problem: messageOf(error) });
    }
  }

  /** Returns the token. Throws an {@link HttpError} with the reason why the sign-in failed. */
  finish(code: string, state: string): string {
    const finished = this.#finished.take(code);
    const outcome = finished !== undefined && state !== "" && finished.secret === state ? finished.outcome : undefined;
    if (outcome !== undefined && "token" in outcome) return outcome.token;
    throw new HttpError({ status: 403, code: "sign-in-failed", message: outcome?.problem ?? EXPIRED });
  }

  get #cluster(): SsoCluster {
    const { addresses, fingerprint } = this.#options;
    return { addresses: [...new Set([...addresses, ...this.sessions.peers])], fingerprint };
  }

  #backToPage(secret: string, outcome: Outcome): string {
    const code = randomBytes(24).toString("hex");
    this.#finished.put(code, { outcome, secret });
    return `${this.#options.url}#sign-in=${code}`;
  }
}
