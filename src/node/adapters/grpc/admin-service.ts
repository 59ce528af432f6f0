/** The `logmr.v1.Admin` service: creates tokens and replaces the issuer. */

import { type ServerUnaryCall, type sendUnaryData, status } from "@grpc/grpc-js";
import { nodeId } from "../../../base/ids.js";
import { messageOf } from "../../../base/message-of.js";
import { nameList } from "../../../base/name-list.js";
import type { View } from "../../../cluster/member.js";
import type {
  AdminServer,
  CreateTokenRequest,
  FirstSeenRequest,
  FirstSeenResponse,
  RenewRequest,
  RenewResponse,
  UserGrant as WireGrant,
} from "../../../generated/logmr/v1/admin.js";
import { sourceNames } from "../../../planner/source-files.js";
import { isRole, isUserName } from "../../security/certificates.js";
import { renewCluster } from "../../security/cluster-file.js";
import { reusableToken } from "../../security/reusable-tokens.js";
import type { UserGrant } from "../../security/tokens.js";
import type { Trust } from "../../security/trust.js";
import { isSourceName } from "../../settings/config.js";
import { type Refusal, refusal } from "./error-details.js";

/** The error for an operation that requires a secured cluster. */
export function unsecuredNodeError(): Refusal {
  const problem = "this node has no credentials; start it with --new-cluster to create a secured cluster";
  return refusal(status.FAILED_PRECONDITION, problem, { reason: "OPEN_NODE" });
}

const REDEEM_MS = 30 * 60_000;
const VALID_MS = 90 * 24 * 60 * 60_000;

/** `trust` is undefined on a node without credentials. `listen` is the advertised peer-to-peer address. */
export function adminService(trust: Trust | undefined, listen: string, view: () => View): AdminServer {
  const secured =
    <Request, Response>(answer: (trust: Trust, request: Request) => Response | Promise<Response>) =>
    ({ request }: ServerUnaryCall<Request, Response>, callback: sendUnaryData<Response>): void => {
      if (trust === undefined) {
        callback(unsecuredNodeError());
        return;
      }
      const refuse = (error: unknown): void => {
        const message = messageOf(error);
        callback(refusal(status.INVALID_ARGUMENT, message, { reason: "BAD_REQUEST" }));
      };
      new Promise<Response>((resolve) => resolve(answer(trust, request))).then(
        (response) => callback(null, response),
        refuse,
      );
    };
  return {
    createToken: secured(({ tokens, file, users }: Trust, request: CreateTokenRequest) => {
      const { uses = 1, redeemMs, user } = request;
      const token = { uses, redeemMs: Number(redeemMs ?? REDEEM_MS) };
      if (request.reusable) {
        if (user !== undefined) throw new Error("a sign-in token cannot be reusable");
        return { token: reusableToken(file, Date.now() + token.redeemMs), address: listen, warnings: [] };
      }
      const grant = user === undefined ? {} : { user: grantOf(user) };
      if (user !== undefined) users.record(user.name);
      const warnings = warnOfUnknownSources(grant.user?.sources ?? "all", sourceNames(view()));
      return { token: tokens.make(file.issuer, { ...token, ...grant }), address: listen, warnings };
    }),
    firstSeen: secured(({ firstSeen }: Trust, _request: FirstSeenRequest): FirstSeenResponse => {
      const times = Object.entries(firstSeen.times).map(([id, ms]) => [id, BigInt(ms)]);
      return { firstSeenMs: Object.fromEntries(times) };
    }),
    renew: secured(async (trust: Trust, { recoveryKey, stays }: RenewRequest): Promise<RenewResponse> => {
      await trust.renew(await renewCluster(trust.file, [trust.id, ...stays.map(nodeId)], recoveryKey));
      return {};
    }),
  };
}

/** Validates a grant and applies the defaults. */
function grantOf({ name, roles, sources, validMs, maxJobs }: WireGrant): UserGrant {
  if (!isUserName(name))
    throw new Error("a user name must start with a letter or digit, and have up to 64 letters, digits and . _ @ + -");
  const known = roles.filter(isRole);
  if (known.length === 0 || known.length < roles.length)
    throw new Error("the valid roles are metrics, read, submit, admin and code");
  const isAll = sources.length === 0 || sources.join() === "*";
  const invalid = isAll ? undefined : sources.find((source) => !isSourceName(source));
  if (invalid !== undefined)
    throw new Error(`${JSON.stringify(invalid)} is not a valid source name; separate names with commas`);
  if (maxJobs !== undefined && maxJobs < 1) throw new Error("max_jobs must be at least 1");
  return {
    name,
    roles: known,
    sources: isAll ? "all" : sources,
    validMs: Number(validMs ?? VALID_MS),
    ...(maxJobs === undefined ? {} : { maxJobs }),
  };
}

/** An unknown source is not an error, because a node may offer it later. */
function warnOfUnknownSources(granted: UserGrant["sources"], offered: readonly string[]): string[] {
  const unknown = granted === "all" ? [] : granted.filter((source) => !offered.includes(source));
  return unknown.map(
    (source) => `no member offers a source named "${source}"; the sources are: ${nameList(offered) || "none"}`,
  );
}
