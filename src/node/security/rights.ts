/**
 * The authorization table: for each gRPC method and HTTP path, the roles that may use it and their scope. A call that
 * is not listed is denied.
 *
 * `request-rules.ts` says what each field of a request gives access to, and the gate enforces both tables.
 *
 * The submitter's name and permitted sources are part of a job's request, and each node checks them before it reads files
 * or cached data. That protects against bugs, not against a compromised node.
 */

import type { Principal, Role } from "../../credentials/certificates.js";
import type { RestrictedIdentity } from "../../credentials/restricted-identity.js";
import { type Mask, masksOf } from "../../job/masks.js";
import { includesPartOf, isWithinRights } from "../../job/source-rights.js";
import type { JobStatus } from "../../job/status.js";
import type { Sources, Submitter } from "../../job/submitter.js";

/** `local` is a caller on the admin socket or, on a node without credentials, any caller that it serves. */
export type Caller = { readonly kind: "local" } | Principal;

/** What a call may access: everything, the caller's permitted sources, or the caller's own jobs. */
type Scope = "all" | "own-sources" | "own-jobs";

/** A user gets the scopes of all their roles, and `code` has those of `submit`. `local` may use every listed call. */
type Row = Readonly<Partial<Record<Exclude<Role, "code"> | "node" | "restricted", Scope>>>;

const EVERYONE: Row = { metrics: "all", read: "all", submit: "all", admin: "all", node: "all" };
const USERS: Row = { read: "all", submit: "all", admin: "all" };
const BY_SOURCE: Row = { read: "own-sources", submit: "own-sources", admin: "all" };
const JOB_READERS: Row = { read: "own-sources", submit: "own-jobs", admin: "all" };
const SUBMITTERS: Row = { submit: "own-sources", admin: "all" };
const NODES: Row = { node: "all" };
const RESTRICTED: Row = { restricted: "own-sources" };
const LOCAL: Row = {};

export const RIGHTS: Readonly<Record<string, Row>> = {
  "/healthz": EVERYONE,
  "/readyz": EVERYONE,
  "/metrics": { ...BY_SOURCE, metrics: "own-sources", node: "all" },
  "/targets": EVERYONE,
  "/grpc.health.v1.Health/Check": EVERYONE,
  "/grpc.health.v1.Health/List": EVERYONE,
  "/grpc.health.v1.Health/Watch": EVERYONE,
  "/grpc.reflection.v1.ServerReflection/ServerReflectionInfo": USERS,
  "/grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo": USERS,
  "/logmr.v1.Cluster/ListMembers": BY_SOURCE,
  "/logmr.v1.Cluster/ListSources": BY_SOURCE,
  "/logmr.v1.Cluster/GetHealth": { ...BY_SOURCE, node: "all" },
  "/logmr.v1.Cluster/RetireMember": LOCAL,
  "/logmr.v1.Cluster/RenewCertificate": { ...USERS, metrics: "all" },
  "/logmr.v1.Cluster/Revoke": { admin: "all" },
  "/logmr.v1.Cluster/ClearCache": { admin: "all", node: "all" },
  "/logmr.v1.Cluster/Forget": { admin: "all", node: "all" },
  "/logmr.v1.Jobs/Submit": SUBMITTERS,
  "/logmr.v1.Jobs/Query": SUBMITTERS,
  "/logmr.v1.Jobs/GetStatus": JOB_READERS,
  "/logmr.v1.Jobs/WatchStatus": JOB_READERS,
  "/logmr.v1.Jobs/GetResult": JOB_READERS,
  "/logmr.v1.Jobs/List": JOB_READERS,
  "/logmr.v1.Jobs/Cancel": { submit: "own-jobs", admin: "all" },
  "/logmr.v1.Tail/Follow": SUBMITTERS,
  "/logmr.v1.Tail/FollowFeed": NODES,
  "/logmr.v1.Alerts/ApplyRules": SUBMITTERS,
  "/logmr.v1.Alerts/ListRules": BY_SOURCE,
  "/logmr.v1.Alerts/DeleteRule": SUBMITTERS,
  "/logmr.v1.Alerts/DeleteReceiver": { admin: "all" },
  "/logmr.v1.Alerts/SilenceRule": SUBMITTERS,
  "/logmr.v1.Alerts/AddSilence": SUBMITTERS,
  "/logmr.v1.Alerts/EndSilence": SUBMITTERS,
  "/logmr.v1.Alerts/ListReceivers": USERS,
  "/logmr.v1.Alerts/TestReceiver": SUBMITTERS,
  "/logmr.v1.Dashboards/ApplyDashboards": SUBMITTERS,
  "/logmr.v1.Dashboards/ListDashboards": BY_SOURCE,
  "/logmr.v1.Dashboards/DeleteDashboard": SUBMITTERS,
  "/logmr.v1.Exchange/Who": NODES,
  "/logmr.v1.Exchange/Pull": NODES,
  "/logmr.v1.Exchange/Replicate": NODES,
  "/logmr.v1.Exchange/FetchRecord": NODES,
  "/logmr.v1.Exchange/Describe": NODES,
  "/logmr.v1.Exchange/Ask": NODES,
  "/logmr.v1.Exchange/Carry": NODES,
  "/logmr.v1.Link/Attach": RESTRICTED,
  "/logmr.v1.Link/Reply": RESTRICTED,
  "/logmr.v1.Link/Segments": RESTRICTED,
  "/logmr.v1.Link/Relay": NODES,
  "/logmr.v1.Admin/CreateToken": LOCAL,
  "/logmr.v1.Admin/FirstSeen": LOCAL,
  "/logmr.v1.Admin/Renew": LOCAL,
  "/logmr.v1.Admin/ApplySso": LOCAL,
  "/logmr.v1.Admin/GetSso": LOCAL,
};

/** Calls that read logs or change state. They are recorded in the audit log. */
export const AUDITED: ReadonlySet<string> = new Set([
  "/logmr.v1.Admin/ApplySso",
  "/logmr.v1.Admin/CreateToken",
  "/logmr.v1.Admin/Renew",
  "/logmr.v1.Alerts/ApplyRules",
  "/logmr.v1.Alerts/DeleteReceiver",
  "/logmr.v1.Alerts/DeleteRule",
  "/logmr.v1.Alerts/SilenceRule",
  "/logmr.v1.Alerts/AddSilence",
  "/logmr.v1.Alerts/EndSilence",
  "/logmr.v1.Alerts/TestReceiver",
  "/logmr.v1.Cluster/ClearCache",
  "/logmr.v1.Cluster/Forget",
  "/logmr.v1.Cluster/ListSources",
  "/logmr.v1.Cluster/RenewCertificate",
  "/logmr.v1.Cluster/RetireMember",
  "/logmr.v1.Cluster/Revoke",
  "/logmr.v1.Dashboards/ApplyDashboards",
  "/logmr.v1.Dashboards/DeleteDashboard",
  "/logmr.v1.Jobs/Cancel",
  "/logmr.v1.Jobs/GetResult",
  "/logmr.v1.Jobs/Query",
  "/logmr.v1.Jobs/Submit",
  "/logmr.v1.Tail/Follow",
]);

/** The properties of a job that determine who may access it. */
export type OwnedJob = Pick<JobStatus, "submitter" | "sources" | "reach" | "isForAdmins"> &
  Partial<Pick<JobStatus, "format">>;

/** A caller's permissions for one call. */
export class Permit {
  readonly #caller: Caller;
  readonly #scopes: ReadonlySet<Scope>;

  constructor(caller: Caller, scopes: ReadonlySet<Scope>) {
    this.#caller = caller;
    this.#scopes = scopes;
  }

  /** The owner to record in the caller's jobs. Undefined for local callers and nodes. */
  get submitter(): Submitter | undefined {
    if (this.#caller.kind !== "user") return undefined;
    return { name: this.#caller.name, sources: this.sources };
  }

  /** Undefined unless the caller is a restricted node. */
  get restrictedNode(): RestrictedIdentity | undefined {
    return this.#caller.kind === "restricted" ? this.#caller : undefined;
  }

  /** The revocation count in the caller's certificate. */
  get revocationCount(): number {
    return this.#caller.kind === "user" ? this.#caller.count : 0;
  }

  /** The caller's limit on unfinished jobs, or undefined if the node's limit applies. */
  get maxJobs(): number | undefined {
    return this.#caller.kind === "user" ? this.#caller.maxJobs : undefined;
  }

  /** The mask in the caller's certificate. */
  get mask(): Mask | undefined {
    return this.#caller.kind === "user" ? this.#caller.mask : undefined;
  }

  /** Whether the caller may submit user code. */
  get allowsCode(): boolean {
    return this.#caller.kind === "local" || (this.#caller.kind === "user" && this.#caller.roles.includes("code"));
  }

  /** Whether the caller may read at least part of the source. */
  allowsSource(source: string): boolean {
    return includesPartOf(this.sources, source);
  }

  get allowsAllJobs(): boolean {
    return this.#scopes.has("all");
  }

  allowsJob({ submitter, sources, reach = sources, isForAdmins, format }: OwnedJob): boolean {
    if (this.allowsAllJobs) return true;
    if (isForAdmins === true) return false;
    // Even a job with --mask may have an original value in its query.
    if (this.mask !== undefined && masksOf(format)?.enforced !== this.mask) return false;
    const isOwn = this.#scopes.has("own-jobs") && this.#caller.kind === "user" && submitter === this.#caller.name;
    // Owning a job is not enough, because the name may have had wider rights before.
    return (isOwn || this.#scopes.has("own-sources")) && isWithinRights(reach, this.sources);
  }

  get sources(): Sources {
    if (this.#caller.kind === "restricted") return [];
    return this.#caller.kind !== "user" || this.#scopes.has("all") ? "all" : this.#caller.sources;
  }
}

/** Returns undefined if the caller may not use `call`, which is a gRPC method path or an HTTP path. */
export function permitFor(caller: Caller, call: string): Permit | undefined {
  const row = Object.hasOwn(RIGHTS, call) ? RIGHTS[call] : undefined;
  if (row === undefined) return undefined;
  if (caller.kind === "local") return new Permit(caller, new Set(["all"]));
  const roles = caller.kind === "user" ? caller.roles : [caller.kind];
  const scopes = new Set(roles.flatMap((role) => row[role === "code" ? "submit" : role] ?? []));
  return scopes.size === 0 ? undefined : new Permit(caller, scopes);
}

/** Whether only nodes, full or restricted, make a call. */
export const isBetweenNodes = (call: string): boolean => RIGHTS[call] === NODES || RIGHTS[call] === RESTRICTED;

/** Whether a call is accepted only on the admin socket. */
export const isLocalOnly = (call: string): boolean => RIGHTS[call] === LOCAL;
