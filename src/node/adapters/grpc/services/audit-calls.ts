/** An interceptor that audits reads of logs, changes of state, and denied calls. */

import {
  ServerInterceptingCall,
  type ServerInterceptingCallInterface,
  type ServerInterceptor,
  status,
} from "@grpc/grpc-js";
import { definedOnly } from "../../../../base/defined-only.js";
import { codeDigest, jobIdOf } from "../../../../job/request.js";
import type { Log } from "../../../../ports/log.js";
import { callName } from "../../../../transport/grpc/call-name.js";
import { type AuditEntry, type AuditLog, refusedEntry } from "../../../data-dir/audit-log.js";
import { redactQuery } from "../../../redact-query.js";
import type { Callers } from "../../../security/callers.js";
import { AUDITED } from "../../../security/rights.js";

/** The only message fields that are logged. Other fields may contain secrets. */
interface AuditedFields {
  readonly jobId?: string;
  /** In a call of the `Alerts` or `Dashboards` service: the item, or the changes that a file caused. */
  readonly name?: string;
  readonly changes?: readonly { readonly name: string; readonly action: string }[];
  /** In the response of {@link TEST_RECEIVER}. Only its presence is logged, because it quotes the receiver. */
  readonly error?: string;
  readonly request?: {
    readonly sql?: string;
    readonly also?: readonly string[];
    readonly code?: { readonly rows: string; readonly bundle: string };
  };
  /** In a call of {@link SMALL_QUERY}. */
  readonly clientKey?: string;
  readonly snapshot?: Pick<AuditedFields, "request">;
  readonly part?: { readonly $case: string };
  readonly query?: {
    readonly search: string;
    readonly inputs: readonly string[];
    readonly sinceMs?: bigint;
    readonly untilMs?: bigint;
    readonly dryRun?: boolean;
  };
}

const MAX_NAME_CHARACTERS = 100;
const NAMES_CHANGES = /^\/logmr\.v1\.(?:Alerts|Dashboards)\//;
const TEST_RECEIVER = "/logmr.v1.Alerts/TestReceiver";
/** A small query has the entries of the job that it replaces: one for its submission, and one if a result is sent. */
const SMALL_QUERY = "/logmr.v1.Jobs/Query";
const [SUBMIT, GET_RESULT] = ["/logmr.v1.Jobs/Submit", "/logmr.v1.Jobs/GetResult"];

const timeOf = (ms: bigint | undefined): string | undefined =>
  ms === undefined ? undefined : (new Date(Number(ms)).toJSON() ?? `${ms}`);

export interface Audit {
  readonly file: AuditLog;
  readonly log: Log;
}

export function writeAudit({ file, log }: Audit, entry: AuditEntry): void {
  try {
    file.write(entry);
  } catch (error) {
    const { sql, search: _, ...rest } = entry;
    log.error({ ...rest, sql: sql && redactQuery(sql).sql, reason: String(error) }, "Cannot write the audit log");
  }
}

const isRefusal = (outcome: status): boolean =>
  outcome === status.PERMISSION_DENIED || outcome === status.UNAUTHENTICATED;

/** A node's calls serve a user's request, which the node that received it has logged. */
function auditingRefusals(
  audit: Audit,
  path: string,
  call: ServerInterceptingCallInterface,
  name: string | null = null,
): ServerInterceptingCall {
  return new ServerInterceptingCall(call, {
    sendStatus: (sent, next) => {
      if (isRefusal(sent.code))
        writeAudit(audit, { ...refusedEntry(callName(path), call.getPeer(), status[sent.code]), name });
      next(sent);
    },
  });
}

/** `isLocal` is true for the server on the admin socket. */
export function auditing(audit: Audit, callers: Callers, isLocal: boolean): ServerInterceptor {
  return ({ path }, call) => {
    const caller = callers.callerOf(call.getAuthContext().sslPeerCertificate);
    if ("kind" in caller && caller.kind === "node") return auditingRefusals(audit, path, call);
    if ("kind" in caller && caller.kind === "restricted")
      return auditingRefusals(audit, path, call, `restricted node ${caller.name}`);
    const user = "kind" in caller && caller.kind === "user" ? caller : undefined;
    const from = isLocal ? null : call.getPeer();
    let job: string | null = null;
    let sql: string | null = null;
    let code: string | undefined;
    let isLogged = false;
    let isUndelivered = false;
    const changed: string[] = [];
    /** The kinds of parts that a small query has sent. */
    const parts = new Set<string>();
    const capture = ({
      jobId,
      snapshot,
      request = snapshot?.request,
      name,
      changes = [],
      ...small
    }: AuditedFields): void => {
      if (path === SMALL_QUERY && small.clientKey) job ??= jobIdOf(small.clientKey, user?.name);
      const part = path === SMALL_QUERY ? small.part?.$case : undefined;
      // No row is sent before its query is in the log.
      if (part === "result" && !parts.has(part)) record("OK", SUBMIT);
      if (part !== undefined) parts.add(part);
      if (NAMES_CHANGES.test(path) && AUDITED.has(path)) {
        if (name !== undefined) changed.push(name.slice(0, MAX_NAME_CHARACTERS));
        changed.push(...changes.flatMap((change) => (change.action === "unchanged" ? [] : change.name)));
      }
      job ??= jobId || null;
      code ??= request?.code && codeDigest(request.code);
      sql ??= request?.code?.rows ?? null;
      sql ??= request?.sql === undefined ? null : [request.sql, ...(request.also ?? [])].join("; ");
    };
    let tail: AuditedFields["query"];
    const record = (outcome: string, method = path): void => {
      const who = { name: user?.name ?? null, from };
      const what = {
        call: callName(method),
        job,
        sql: path === SMALL_QUERY && method === GET_RESULT ? null : sql,
        ...(code && { code }),
        ...(changed.length > 0 && { changed }),
        ...(tail && {
          search: tail.search,
          inputs: tail.inputs,
          ...definedOnly({ since: timeOf(tail.sinceMs), until: timeOf(tail.untilMs), dryRun: tail.dryRun }),
        }),
      };
      writeAudit(audit, { time: new Date().toISOString(), ...who, ...what, sources: user?.sources ?? null, outcome });
    };
    const end = (outcome: status): void => {
      if (isLogged || !(isRefusal(outcome) || AUDITED.has(path))) return;
      isLogged = true;
      if (path !== SMALL_QUERY) record(isUndelivered ? "NOT_DELIVERED" : status[outcome]);
      else if (parts.has("result")) record(status[outcome], GET_RESULT);
      else if (parts.has("opened") || !parts.has("needsJob")) record(status[outcome], SUBMIT);
    };
    return new ServerInterceptingCall(call, {
      start: (next) =>
        next({
          onReceiveMessage: (message: AuditedFields, pass) => {
            capture(message);
            // A tail or a removal may run for a long time, or until the node crashes.
            if (tail === undefined && message.query !== undefined) {
              tail = message.query;
              record("STARTED");
            }
            pass(message);
          },
          onCancel: () => end(status.CANCELLED),
        }),
      sendMessage: (message: AuditedFields, next) => {
        capture(message);
        isUndelivered = path === TEST_RECEIVER && message.error !== undefined;
        next(message);
      },
      sendStatus: (sent, next) => {
        end(sent.code ?? status.UNKNOWN);
        next(sent);
      },
    });
  };
}
