/** Checks the options of `logmr ui --sso`. */

import { isHostPort } from "../../base/host-port.js";
import { CommandError, usageError } from "../../client/exit-codes.js";
import type { SsoOptions } from "../../console/sign-in/sign-in.js";
import { isLikeSource } from "../../sources/model/input-error.js";
import { readInputFile } from "../options/read-named-file.js";

export interface SsoFlags {
  readonly sso?: string;
  readonly fingerprint?: string;
  readonly ssoSecretFile?: string;
  readonly node?: string;
  readonly dashboards?: string | undefined;
}

/** Returns undefined without `--sso`. Throws a {@link CommandError}. */
export function ssoOptionsOf(inputs: readonly string[], flags: SsoFlags): Omit<SsoOptions, "url"> | undefined {
  const { sso, fingerprint, ssoSecretFile, node } = flags;
  if (sso === undefined) {
    if ((fingerprint ?? ssoSecretFile) !== undefined)
      throw usageError("--fingerprint and --sso-secret-file need --sso");
    return undefined;
  }
  const addresses = sso.split(",").map((address) => address.trim());
  if (!addresses.every(isHostPort))
    throw usageError("--sso takes the peer-to-peer address of a node, such as 10.0.0.5:7400");
  if (fingerprint === undefined) throw usageError("--sso needs --fingerprint, which logmr cluster sso show prints");
  if (flags.dashboards !== undefined)
    throw usageError(
      "--sso cannot be used with --dashboards, because a file has no rights; keep the dashboards in the cluster",
    );
  const file = inputs.find((input) => !isLikeSource(input));
  if (file !== undefined) throw usageError(`--sso serves only a cluster's sources, but "${file}" is a local input`);
  const secret = ssoSecretFile === undefined ? "" : readInputFile(ssoSecretFile).toString().trim();
  return { addresses, fingerprint, secret, nodes: node?.split(",").filter(isHostPort) ?? [] };
}
