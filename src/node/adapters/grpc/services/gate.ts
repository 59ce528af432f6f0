/**
 * The one place where gRPC calls are authorized. It is an interceptor, so it runs before any handler, cache or shortcut. When a call
 * starts, and again for each of its requests, the caller needs a valid certificate and a role in `rights.ts`. Each request must then
 * pass `request-rules.ts`. A node must also have the same semantics version.
 */

import {
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status,
} from "@grpc/grpc-js";
import type { JobStatus } from "../../../../job/status.js";
import { sourceNames } from "../../../../planner/finding/source-files.js";
import { readRefusal } from "../../../../planner/read-refusal.js";
import type { Cancel } from "../../../../ports/clock.js";
import { callName } from "../../../../transport/grpc/call-name.js";
import { type Refusal, refusal } from "../../../../wire/error-details.js";
import type { NodeService } from "../../../node-service.js";
import {
  type Callers,
  callersOf,
  NEW_ISSUER_TEXT,
  type PeerCertificate,
  REVOKED_TEXT,
} from "../../../security/callers.js";
import { enforceMasks } from "../../../security/enforce-masks.js";
import { type Access, accessesOf } from "../../../security/request-rules.js";
import { type Caller, isLocalOnly, type Permit, permitFor } from "../../../security/rights.js";
import type { Trust } from "../../../security/trust.js";
import { refuseOtherVersions } from "../peers/same-version.js";
import { type Audit, auditing } from "./audit-calls.js";
import { denied, invalid, isJobId, notFound, refusedCall, sqlRefusal, submitRefusal } from "./job-refusals.js";

/** The part of a call that both interceptors and handlers can access. */
interface Call {
  getAuthContext(): { readonly sslPeerCertificate?: PeerCertificate };
}

type AbortableCall = Pick<ServerInterceptingCallInterface, "sendStatus">;
type GatedNode = Pick<NodeService, "view" | "status">;
/** Called without a refusal if the request may proceed. */
type Decide = (refused?: Refusal) => void;

export class Gate {
  readonly #callers: Callers;
  /** In-flight calls by user name, so that a revocation can abort them. */
  readonly #open = new Map<string, Set<AbortableCall>>();
  #node: GatedNode | undefined;
  /** The node's credentials, also on the admin socket. */
  #trust: Trust | undefined;

  /** The audit interceptor comes first, so that it sees denied calls. */
  readonly interceptors: ServerInterceptor[];

  /** Without `trust`, every caller is treated as the node's own user. `isLocal` is true for the admin socket. */
  constructor(trust: Trust | undefined, audit?: Audit, isLocal = false) {
    this.#callers = callersOf(trust);
    this.interceptors = [
      ...(audit === undefined ? [] : [auditing(audit, this.#callers, isLocal)]),
      (method, call) => this.#intercept(method.path, call),
      refuseOtherVersions,
    ];
    trust?.revocationList.onRevoked((name) => this.#abort(name, REVOKED_TEXT));
    trust?.onRenewed(() => {
      for (const name of [...this.#open.keys()]) this.#abort(name, NEW_ISSUER_TEXT);
    });
  }

  /** Supplies the node whose sources and jobs the requests name. Until then, such requests are refused. */
  guard(node: GatedNode, trust?: Trust): void {
    this.#trust = trust;
    this.#node = node;
  }

  /** Returns the permissions for a handler. Throws for an unauthorized call, which the interceptor has already denied. */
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

  #abort(name: string, problem: string): void {
    for (const call of this.#open.get(name) ?? []) call.sendStatus(unauthenticated(problem));
  }

  #intercept(path: string, call: ServerInterceptingCallInterface): ServerInterceptingCall {
    const permit = this.#permitOf(call, path);
    if ("details" in permit) return refusedCall(call, permit);
    const untrack = this.#track(call, permit.submitter?.name);
    let jobId: string | undefined;
    let stopLookup: Cancel | undefined;
    const end = (): void => {
      untrack();
      stopLookup?.();
    };
    /** A unary handler starts when its caller half-closes, which may be long after the request. */
    const withPermit = (proceed: (current: Permit) => void): void => {
      const current = this.#permitOf(call, path);
      if ("details" in current) call.sendStatus(current);
      else proceed(current);
    };
    return new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMessage: (request: object, pass) =>
            withPermit((current) => {
              // Nodes and the node's own user may read everything.
              const accesses = current.submitter === undefined ? [] : accessesOf(path, request);
              const [refused = this.#applyMasks(path, request, current)] = accesses.flatMap(
                (access) => this.#refusalFor(access, current) ?? [],
              );
              jobId ??= accesses.find((access) => access.kind === "job")?.id;
              if (refused === undefined) pass(request);
              else call.sendStatus(refused);
            }),
          onReceiveHalfClose: (pass) =>
            withPermit((current) => {
              stopLookup = this.#lookUp(jobId, current, (refused) => (refused ? call.sendStatus(refused) : pass()));
            }),
          onCancel: end,
        }),
      sendStatus: (sent, next) => {
        end();
        next(sent);
      },
    });
  }

  /** Returns the function that removes the call again. */
  #track(call: AbortableCall, name: string | undefined): () => void {
    if (name === undefined) return () => undefined;
    const calls = this.#open.get(name) ?? new Set();
    this.#open.set(name, calls.add(call));
    return () => {
      // This runs for the status and again for the close. By then, the user may have a new set.
      if (calls.delete(call) && calls.size === 0) this.#open.delete(name);
    };
  }

  /** Checks the job that a request names, if any. Calls `decide` once, unless the lookup is canceled. */
  #lookUp(id: string | undefined, permit: Permit, decide: Decide): Cancel | undefined {
    if (id === undefined || permit.allowsAllJobs) return void decide();
    if (!isJobId(id)) return void decide(notFound(id));
    return this.#node?.status(id, (found, silent) =>
      decide(found ? jobRefusal(permit, found) : notFound(id, silent, this.#node?.view())),
    );
  }

  #refusalFor(access: Access, { submitter, allowsCode }: Permit): Refusal | undefined {
    if (access.kind === "unruled") return denied(`no rule permits ${access.name}`);
    if (this.#node === undefined) return refusal(status.UNAVAILABLE, "the node is starting", { reason: "NOT_JOINED" });
    if (access.kind === "job") return undefined;
    if (access.kind === "code") {
      const problem = "may not run user code; that needs the role code, which admin does not include";
      return allowsCode ? undefined : denied(`${submitter?.name} ${problem}`);
    }
    const tooLong = sqlRefusal([access.query.sql]);
    if (tooLong !== undefined) return tooLong;
    const node = this.#node;
    const refused = readRefusal({ ...access.query, submitter }, () => sourceNames(node.view()));
    return refused && submitRefusal(refused);
  }

  #applyMasks(path: string, request: object, { mask: enforced }: Permit): Refusal | undefined {
    const refused = enforceMasks(path, request, { enforced, trust: this.#trust });
    if (refused === undefined) return undefined;
    return refused.code === "invalid" ? invalid(refused.message) : denied(refused.message);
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
  const remedy = isLocalOnly(path) ? "; run the command on the machine of a full node, without --node" : "";
  return denied(`${who} does not have permission to call ${callName(path)}${remedy}`);
}

/**
 * Returns undefined if the caller may see a job with this status. A handler must ask again for each status that it sends, because a
 * small query can continue as a job that reads more sources through symlinks.
 */
export function jobRefusal(permit: Permit, job: JobStatus): Refusal | undefined {
  if (permit.allowsJob(job)) return undefined;
  const [{ submitter }, { id }] = [permit, job];
  const details = `${submitter?.name ?? "this caller"} does not have permission to access job ${id}`;
  return refusal(status.PERMISSION_DENIED, details, { reason: "FORBIDDEN", metadata: { job_id: id } });
}
