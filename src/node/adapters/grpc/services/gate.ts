/** Authenticates and authorizes each gRPC call before its request is read. */

import {
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status,
} from "@grpc/grpc-js";
import { callName } from "../../../../transport/grpc/call-name.js";
import { type Refusal, refusal } from "../../../../wire/error-details.js";
import { type Callers, callersOf, type PeerCertificate, REVOKED_TEXT } from "../../../security/callers.js";
import { type Caller, type Permit, permitFor } from "../../../security/rights.js";
import type { Trust } from "../../../security/trust.js";
import { type Audit, auditing } from "./audit-calls.js";

/** The part of a call that both interceptors and handlers can access. */
interface Call {
  getAuthContext(): { readonly sslPeerCertificate?: PeerCertificate };
}

type AbortableCall = Pick<ServerInterceptingCallInterface, "sendStatus">;

export class CallerCheck {
  readonly #callers: Callers;
  /** In-flight calls by user name, so that a revocation can abort them. */
  readonly #open = new Map<string, Set<AbortableCall>>();

  /** The audit interceptor comes first, so that it sees denied calls. */
  readonly interceptors: ServerInterceptor[];

  /** Without `trust`, every caller is treated as the node's own user. `isLocal` is true for the admin socket. */
  constructor(trust: Trust | undefined, audit?: Audit, isLocal = false) {
    this.#callers = callersOf(trust);
    this.interceptors = [
      ...(audit === undefined ? [] : [auditing(audit, this.#callers, isLocal)]),
      (method, call) => this.#intercept(method.path, call),
    ];
    trust?.revocationList.onRevoked((name) => {
      for (const call of this.#open.get(name) ?? []) call.sendStatus(unauthenticated(REVOKED_TEXT));
    });
  }

  /**
   * Returns the permissions for a handler. Throws for an unauthorized call, which the interceptor has already denied.
   */
  permit(call: Call & { getPath(): string }): Permit {
    const permit = this.#permitOf(call, call.getPath());
    if ("details" in permit) throw new Error(permit.details);
    return permit;
  }

  /** Checks a long-running call again, because the caller's certificate may have expired since it began. */
  refusalOf(call: Call & { getPath(): string }): Refusal | undefined {
    const permit = this.#permitOf(call, call.getPath());
    return "details" in permit ? permit : undefined;
  }

  #intercept(path: string, call: ServerInterceptingCallInterface): ServerInterceptingCall {
    const permit = this.#permitOf(call, path);
    if (!("details" in permit)) return this.#track(call, permit.submitter?.name);
    return new ServerInterceptingCall(call, {
      start: (next) => next({ onReceiveMetadata: () => call.sendStatus(permit) }),
    });
  }

  #track(call: ServerInterceptingCallInterface, name: string | undefined): ServerInterceptingCall {
    if (name === undefined) return new ServerInterceptingCall(call);
    const calls = this.#open.get(name) ?? new Set();
    this.#open.set(name, calls.add(call));
    const untrack = (): void => {
      // This runs for the status and again for the close. By then, the user may have a new set.
      if (calls.delete(call) && calls.size === 0) this.#open.delete(name);
    };
    return new ServerInterceptingCall(call, {
      start: (next) => next({ onCancel: untrack }),
      sendStatus: (sent, next) => {
        untrack();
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
  return refusal(status.PERMISSION_DENIED, `${who} does not have permission to call ${callName(path)}`, {
    reason: "FORBIDDEN",
  });
}
