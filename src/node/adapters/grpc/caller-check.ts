/** Whether a caller may use a method: asked before anything else of a call is looked at. */

import {
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status,
} from "@grpc/grpc-js";
import { type Callers, callersOf, endedText, type PeerCertificate } from "../../security/callers.js";
import { type Caller, type Permit, permitFor } from "../../security/rights.js";
import type { Trust } from "../../security/trust.js";
import { type Audit, auditing } from "./audit-calls.js";
import { callName } from "./call-name.js";
import { type Refusal, refusal } from "./error-details.js";

/** A call, as interceptors and handlers have it. */
interface Call {
  getAuthContext(): { readonly sslPeerCertificate?: PeerCertificate };
}

type EndableCall = Pick<ServerInterceptingCallInterface, "sendStatus">;

export class CallerCheck {
  readonly #callers: Callers;
  /** Calls of people that go on, by name. */
  readonly #open = new Map<string, Set<EndableCall>>();

  /** For a server; the first one sees all that the others do. */
  readonly interceptors: ServerInterceptor[];

  /** Without `trust` everybody is the node's own user, as on the node's own socket (`isLocal`). */
  constructor(trust: Trust | undefined, audit?: Audit, isLocal = false) {
    this.#callers = callersOf(trust);
    this.interceptors = [
      ...(audit === undefined ? [] : [auditing(audit, this.#callers, isLocal)]),
      (method, call) => this.#intercept(method.path, call),
    ];
    trust?.ended.onEnded((name) => {
      for (const call of this.#open.get(name) ?? []) call.sendStatus(unauthenticated(endedText("revoked")));
    });
  }

  /** For handlers: the interceptor lets nobody else come so far. Throws an Error for others. */
  permit(call: Call & { getPath(): string }): Permit {
    const permit = this.#permitOf(call, call.getPath());
    if ("details" in permit) throw new Error(permit.details);
    return permit;
  }

  #intercept(path: string, call: ServerInterceptingCallInterface): ServerInterceptingCall {
    const permit = this.#permitOf(call, path);
    if (!("details" in permit)) return this.#followed(call, permit.submitter?.name);
    return new ServerInterceptingCall(call, {
      start: (next) => next({ onReceiveMetadata: () => call.sendStatus(permit) }),
    });
  }

  #followed(call: ServerInterceptingCallInterface, name: string | undefined): ServerInterceptingCall {
    if (name === undefined) return new ServerInterceptingCall(call);
    const calls = this.#open.get(name) ?? new Set();
    this.#open.set(name, calls.add(call));
    const forget = (): void => {
      calls.delete(call);
      if (calls.size === 0) this.#open.delete(name);
    };
    return new ServerInterceptingCall(call, {
      start: (next) => next({ onCancel: forget }),
      sendStatus: (sent, next) => {
        forget();
        next(sent);
      },
    });
  }

  #permitOf(call: Call, path: string): Permit | Refusal {
    const caller = this.#callers.callerOf(call.getAuthContext().sslPeerCertificate);
    if ("problem" in caller) return unauthenticated(caller.problem);
    return permitFor(caller, path) ?? forbidden(caller, path);
  }
}

const unauthenticated = (problem: string): Refusal =>
  refusal(status.UNAUTHENTICATED, problem, { reason: "CERTIFICATE_ENDED" });

function forbidden(caller: Caller, path: string): Refusal {
  const who = caller.kind === "user" ? `${caller.name} (${caller.roles.join(", ")})` : `a ${caller.kind} caller`;
  return refusal(status.PERMISSION_DENIED, `${who} may not call ${callName(path)}`, { reason: "FORBIDDEN" });
}
