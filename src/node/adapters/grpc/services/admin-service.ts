/** The `logmr.v1.Admin` service: creates tokens, sets up single sign-on and replaces the issuer. */

import { type ServerUnaryCall, type sendUnaryData, status } from "@grpc/grpc-js";
import { messageOf } from "../../../../base/message-of.js";
import { nameList } from "../../../../base/name-list.js";
import type { View } from "../../../../cluster/member.js";
import { memberIn } from "../../../../cluster/member.js";
import { renewCluster } from "../../../../credentials/cluster-file.js";
import { isSafeUrl } from "../../../../credentials/provider.js";
import { stayOf } from "../../../../credentials/restricted-identity.js";
import type { Grant } from "../../../../credentials/tokens.js";
import { fingerprintOf, type UserGrant } from "../../../../credentials/tokens.js";
import type {
  AdminServer,
  ApplySsoRequest,
  CreateTokenRequest,
  FirstSeenRequest,
  FirstSeenResponse,
  GetSsoRequest,
  GetSsoResponse,
  RenewRequest,
  RenewResponse,
} from "../../../../generated/logmr/v1/admin.js";
import { sourceOfEntry } from "../../../../job/source-rights.js";
import { sourceNames } from "../../../../planner/finding/source-files.js";
import { type Refusal, refusal } from "../../../../wire/error-details.js";
import { grantOf, ineffectiveLimits, restrictedSourcesOf, rightsOf } from "../../../security/grants.js";
import { reusableToken } from "../../../security/reusable-tokens.js";
import { settingsWarnings } from "../../../security/sso/settings-warnings.js";
import type { SingleSignOn } from "../../../security/sso/single-sign-on.js";
import type { Trust } from "../../../security/trust.js";

/** The error for an operation that requires a secured cluster. */
export function unsecuredNodeError(): Refusal {
  const problem = "this node has no credentials; start it with --new-cluster to create a secured cluster";
  return refusal(status.FAILED_PRECONDITION, problem, { reason: "OPEN_NODE" });
}

export const restrictedNodeError = (): Refusal =>
  refusal(
    status.FAILED_PRECONDITION,
    "this is a restricted node, which can only read its own logs; run the command on a full node",
    { reason: "RESTRICTED_NODE" },
  );

const REDEEM_MS = 30 * 60_000;

/** `trust` and `sso` are undefined on a node without credentials. `listen` is the advertised peer-to-peer address. */
export function adminService(
  trust: Trust | undefined,
  listen: string,
  view: () => View,
  sso?: SingleSignOn,
  refuseAll: () => Refusal = unsecuredNodeError,
): AdminServer {
  const secured =
    <Request, Response>(answer: (trust: Trust, request: Request) => Response | Promise<Response>) =>
    ({ request }: ServerUnaryCall<Request, Response>, callback: sendUnaryData<Response>): void => {
      if (trust === undefined) {
        callback(refuseAll());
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
  const ssoStatus = async ({ file }: Trust): Promise<GetSsoResponse> => {
    const granted = (sso?.settings?.groups ?? []).flatMap(({ sources }) => sources).filter((source) => source !== "*");
    const problem = await sso?.problem();
    const warnings = [
      ...warnOfUnknownSources([...new Set(granted)], sourceNames(view())),
      ...(sso?.settings ? settingsWarnings(sso.settings) : []),
      ...(problem ? [problem] : []),
    ];
    return { status: { settings: sso?.settings, address: listen, fingerprint: fingerprintOf(file.issuer), warnings } };
  };
  return {
    applySso: secured((known: Trust, { settings }: ApplySsoRequest) => {
      if (settings !== undefined && !isSafeUrl(settings.issuer)) throw new Error("the issuer must be an https:// URL");
      if (settings?.groups.some((group) => rightsOf(group).roles.includes("code")))
        throw new Error("the role code can be granted only by a token");
      sso?.apply(settings);
      return ssoStatus(known);
    }),
    getSso: secured((known: Trust, _request: GetSsoRequest) => ssoStatus(known)),
    createToken: secured(({ tokens, file, users }: Trust, request: CreateTokenRequest) => {
      const { uses = 1, redeemMs, user } = request;
      const token = { uses, redeemMs: Number(redeemMs ?? REDEEM_MS) };
      if (request.restrictedSources.length > 0) {
        if (user !== undefined) throw new Error("a sign-in token cannot be restricted");
        const sources = restrictedSourcesOf(request.restrictedSources);
        const text = request.reusable
          ? reusableToken(file, Date.now() + token.redeemMs, sources)
          : tokens.make(file.issuer, { ...token, grant: { admits: "restricted", sources } });
        return { token: text, address: listen, warnings: [] };
      }
      if (request.reusable) {
        if (user !== undefined) throw new Error("a sign-in token cannot be reusable");
        return { token: reusableToken(file, Date.now() + token.redeemMs), address: listen, warnings: [] };
      }
      const grant: Grant = user === undefined ? { admits: "node" } : { admits: "user", user: grantOf(user) };
      if (user !== undefined) users.record(user.name);
      const warnings = warnOfUnknownSources(grant.admits === "user" ? grant.user.sources : "all", sourceNames(view()));
      if (user !== undefined) warnings.push(...ineffectiveLimits(user));
      return { token: tokens.make(file.issuer, { ...token, grant }), address: listen, warnings };
    }),
    firstSeen: secured(({ firstSeen }: Trust, _request: FirstSeenRequest): FirstSeenResponse => {
      const times = Object.entries(firstSeen.times).map(([id, ms]) => [id, BigInt(ms)]);
      return { firstSeenMs: Object.fromEntries(times) };
    }),
    renew: secured(async (trust: Trust, { recoveryKey, stays }: RenewRequest): Promise<RenewResponse> => {
      await trust.renew(
        await renewCluster(trust.file, [trust.id, ...stays.map((id) => stayIn(view(), id))], recoveryKey),
      );
      return {};
    }),
  };
}

function stayIn(view: View, id: string): string {
  const member = memberIn(view, id);
  return member?.restricted ? stayOf({ ...member, ...member.restricted }) : id;
}

/** An unknown source is not an error, because a node may offer it later. */
function warnOfUnknownSources(granted: UserGrant["sources"], offered: readonly string[]): string[] {
  const unknown =
    granted === "all" ? [] : [...new Set(granted.map(sourceOfEntry))].filter((source) => !offered.includes(source));
  return unknown.map(
    (source) => `no member offers a source named "${source}"; the sources are: ${nameList(offered) || "none"}`,
  );
}
