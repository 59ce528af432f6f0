import { X509Certificate } from "node:crypto";
import { orElse } from "../../base/or-else.js";
import { addressesOf, allSignedIn, signedInOf } from "../../client/remote/signed-in.js";
import { principalOf, type UserPrincipal } from "../../credentials/certificates.js";
import { formatAndMask } from "../../job/masks.js";
import type { ClusterView } from "../../service/cluster-watch.js";
import { jsonRoute } from "../../service/route.js";
import { inputsOf, nodeFlagOf, type Scope } from "../../service/scope.js";
import { isSocketAddress } from "../../transport/grpc/node-address.js";

export interface ConsoleStatus {
  /** The paths or sources that requests can select. */
  readonly inputs: readonly string[];
  readonly isLocal: boolean;
  /** The value of `--format`, or null if formats are detected. */
  readonly format: string | null;
  /** The options with which a command reads the logs as the console does, such as `["--node", "10.0.0.5:7401"]`. */
  readonly flags: readonly string[];
  readonly cluster: ClusterView | undefined;
  /** As whom the console calls a secured cluster. Absent if it has all rights there. */
  readonly user?: Pick<UserPrincipal, "name" | "roles">;
  /** Who sent the request, with single sign-on. `expiresMs` is a Unix time. */
  readonly person?: { readonly name: string; readonly rights: string; readonly expiresMs: number };
}

function userOf({ person, cluster }: Scope): ConsoleStatus["user"] {
  const [address] = cluster?.addresses ?? [];
  if (address === undefined || (person === undefined && isSocketAddress(address))) return undefined;
  const credential = person ?? orElse(allSignedIn, []).find((own) => addressesOf(own).includes(address));
  const principal = credential && principalOf(new X509Certificate(credential.certificate));
  return principal?.kind === "user" ? { name: principal.name, roles: principal.roles } : undefined;
}

export const statusRoute = jsonRoute({
  name: "status",
  summary: "List the inputs of the console and the members of its cluster.",
  body: {},
  isQuick: true,
  async run(_body, scope): Promise<ConsoleStatus> {
    const { cluster, countries } = scope;
    const { format, mask } = formatAndMask(scope.format);
    const flags = Object.entries({
      "--node": cluster && nodeFlagOf(cluster),
      "--format": format,
      "--mask": mask,
      "--countries": countries,
    });
    const inputs = inputsOf(scope);
    const isShown = ({ name }: { readonly name: string }): boolean =>
      inputs.some((input) => input.startsWith(`${name}:`));
    const members = cluster?.members.map((member) => ({ ...member, sources: member.sources.filter(isShown) })) ?? [];
    const person = scope.person && signedInOf(scope.person);
    const user = userOf(scope);
    return {
      ...(user && { user }),
      inputs,
      isLocal: cluster === undefined,
      format: format ?? null,
      flags: flags.flatMap(([flag, value]) => (value === undefined ? [] : [flag, value])),
      cluster: cluster && { ...cluster, members },
      ...(person && { person: { name: person.name, rights: person.rights, expiresMs: person.expiresAt.getTime() } }),
    };
  },
});
