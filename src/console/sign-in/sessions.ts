/** The people who have signed in to this console. Their keys exist only in its memory. */

import { hash, randomBytes } from "node:crypto";
import { actAs } from "../../client/remote/acting.js";
import { signedInOf } from "../../client/remote/signed-in.js";
import type { Credential } from "../../credentials/certificates.js";
import { ClusterWatch } from "../../service/cluster-watch.js";
import { HttpError } from "../../service/failure.js";
import type { Scope } from "../../service/scope.js";

/** The oldest session of a person ends when there would be more. */
const MAX_PER_PERSON = 20;
/** The member list is not polled for a session that has sent no request for this long. */
const IDLE_MS = 30_000;

interface Session {
  readonly name: string;
  readonly credential: Credential;
  readonly expiresMs: number;
  readonly watch: ClusterWatch;
  /** Aborted when the session ends, which ends its requests. */
  readonly ended: AbortController;
  usedMs: number;
  /** Why the session has ended. It is kept until the certificate expires, so that every tab and request gets the reason. */
  endReason?: string | undefined;
  /** Set while the member list is polled. It resolves once the list is current. */
  watching?: Promise<void> | undefined;
}

const keyOf = (token: string): string => hash("sha256", token);

export class Sessions {
  /** By the digest of their token, oldest first. */
  readonly #sessions = new Map<string, Session>();

  /** `nodes` are gRPC addresses. Returns the session's bearer token. Throws a CommandError if no node responds. */
  async open(credential: Credential, nodes: readonly string[]): Promise<string> {
    const { name, expiresAt } = signedInOf(credential);
    const watch = new ClusterWatch(nodes.join());
    await actAs(credential, () => watch.start());
    for (const [key, session] of this.#sessions) if (Date.now() >= session.expiresMs) this.#end(key);
    const own = [...this.#sessions].filter(([, session]) => session.name === name);
    for (const [key] of own.slice(0, 1 - MAX_PER_PERSON)) this.#end(key);
    const token = randomBytes(24).toString("hex");
    const session = {
      name,
      credential,
      expiresMs: expiresAt.getTime(),
      watch,
      ended: new AbortController(),
      usedMs: 0,
    };
    this.#sessions.set(keyOf(token), session);
    return token;
  }

  /**
   * Returns the person's part of the scope, and a signal for the end of the session. Returns undefined for an unknown token,
   * and throws an {@link HttpError} if the certificate has expired or was revoked.
   */
  async use(token: string): Promise<(Pick<Scope, "person" | "cluster"> & { readonly ended: AbortSignal }) | undefined> {
    const session = this.#sessions.get(keyOf(token));
    if (session === undefined) return undefined;
    session.usedMs = Date.now();
    if (session.endReason === undefined) {
      session.watching ??= actAs(session.credential, () => startWatching(session));
      await session.watching;
    }
    if (!hasEnded(session))
      return { person: session.credential, cluster: session.watch.view, ended: session.ended.signal };
    session.endReason ??= session.watch.refusal ?? "your session has ended; sign in again";
    session.ended.abort();
    throw new HttpError({ status: 401, code: "session-ended", message: session.endReason });
  }

  close(token: string): void {
    this.#end(keyOf(token));
  }

  /** The peer-to-peer addresses of the members that the newest session has seen. */
  get peers(): readonly string[] {
    const members = [...this.#sessions.values()].at(-1)?.watch.view.members ?? [];
    return members.filter(({ state }) => state === "alive").map(({ listen }) => listen);
  }

  #end(key: string): void {
    this.#sessions.get(key)?.ended.abort();
    this.#sessions.delete(key);
  }
}

const hasEnded = ({ expiresMs, watch, ended }: Session): boolean =>
  ended.signal.aborted || watch.refusal !== undefined || Date.now() >= expiresMs;

function startWatching(session: Session): Promise<void> {
  return new Promise((resolve) => {
    const goesOn = (): boolean => {
      resolve();
      const isWanted = !hasEnded(session) && Date.now() - session.usedMs < IDLE_MS;
      if (!isWanted) session.watching = undefined;
      return isWanted;
    };
    void session.watch.watch(goesOn);
  });
}
