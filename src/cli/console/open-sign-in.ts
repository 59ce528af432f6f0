/** Checks the options of `logmr ui --sso`. */

import { readFileSync } from "node:fs";
import { isHostPort } from "../../base/host-port.js";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import type { SsoOptions } from "../../console/sign-in/sign-in.js";
import { asInputError, isLikeSource } from "../../sources/model/input-error.js";

export interface SsoFlags {
  readonly sso?: string;
  readonly fingerprint?: string;
  readonly ssoSecretFile?: string;
  readonly node?: string;
  readonly dashboards?: string | undefined;
}

const usage = (problem: string): CommandError => new CommandError(EXIT.usage, problem);

/** Returns undefined without `--sso`. Throws a {@link CommandError}. */
export function ssoOptionsOf(inputs: readonly string[], flags: SsoFlags): Omit<SsoOptions, "url"> | undefined {
  const { sso, fingerprint, ssoSecretFile, node } = flags;
  if (sso === undefined) {
    if ((fingerprint ?? ssoSecretFile) !== undefined) throw usage("--fingerprint and --sso-secret-file need --sso");
    return undefined;
  }
  const addresses = sso.split(",").map((address) => address.trim());
  if (!addresses.every(isHostPort))
    throw usage("--sso takes the peer-to-peer address of a node, such as 10.0.0.5:7400");
  if (fingerprint === undefined) throw usage("--sso needs --fingerprint, which logmr cluster sso show prints");
  if (flags.dashboards !== undefined)
    throw usage(
      "--sso cannot be used with --dashboards, because a file has no rights; keep the dashboards in the cluster",
    );
  const file = inputs.find((input) => !isLikeSource(input));
  if (file !== undefined) throw usage(`--sso serves only a cluster's sources, but "${file}" is a local input`);
  return {
    addresses,
    fingerprint,
    secret: readSecret(ssoSecretFile),
    nodes: node?.split(",").filter(isHostPort) ?? [],
  };
}

function readSecret(path: string | undefined): string {
  try {
    return path === undefined ? "" : readFileSync(path, "utf8").trim();
  } catch (error) {
    throw asInputError(error, path ?? "");
  }
}
