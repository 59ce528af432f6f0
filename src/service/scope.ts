/** What a console or an MCP server was started with, and the client options that follow from it for one request. */

import type { Caller } from "../client/caller.js";
import { CommandError, EXIT, usageError } from "../client/exit-codes.js";
import type { ClientOptions } from "../client/query-client.js";
import type { Credential } from "../credentials/certificates.js";
import type { MaskChoice } from "../job/default-mask.js";
import { type Mask, masksOf, maskWithout } from "../job/masks.js";
import { listInputs } from "../sources/local/inputs.js";
import { type Confinement, checkSources, confinedInput } from "../sources/model/confinement.js";
import { displayName, isUrl } from "../sources/model/object-url.js";
import type { ClusterView } from "./cluster-watch.js";

/** It is sent to the workers as JSON. */
export interface Scope extends Pick<ClientOptions, "format" | "threads" | "memoryBytes"> {
  readonly command: Confinement["command"];
  /** The command's arguments. Empty for a whole cluster. */
  readonly inputs: readonly string[];
  /** Whether the user has chosen no mask, and `format` has the default one. Whole lines may then be masked after a search. */
  readonly hasOnlyDefaultMask?: boolean;
  /** The value of `--mask`. `format` has its kinds, but not whether it turns off the default mask. */
  readonly mask?: MaskChoice | undefined;
  /** The path of the user's country database. */
  readonly countries: string | undefined;
  /** The file with the dashboards and views. By default, a cluster stores them, or the user's configuration directory. */
  readonly dashboards?: string | undefined;
  /** The cluster as last seen. Undefined for local files. */
  readonly cluster: ClusterView | undefined;
  /** The certificate and key of the person who sent the request, with single sign-on. It must never reach a response. */
  readonly person?: Credential | undefined;
  /** Set by the process that runs the request, and never sent. */
  readonly caller?: Caller | undefined;
  /** Whether the request runs in a worker, which a SIGINT ends. */
  readonly isInWorker?: boolean;
}

export const confinementOf = ({ command, inputs, cluster }: Scope): Confinement =>
  cluster === undefined
    ? { command, files: inputs, sources: [] }
    : { command, files: [], sources: inputs.length === 0 ? "all" : inputs };

/** Returns the arguments without their secrets, or else every source that the user may read. */
export function inputsOf({ inputs, cluster }: Scope): readonly string[] {
  if (inputs.length > 0 || cluster === undefined) return inputs.map(displayName);
  return [...new Set(cluster.members.flatMap(({ sources }) => sources.map(({ name }) => `${name}:`)))].sort();
}

/** Returns the addresses of the cluster. Throws a {@link CommandError} in a console for local files. */
export function nodeOf({ cluster }: Scope): string {
  if (cluster !== undefined) return cluster.addresses.join();
  throw usageError("this console reads local files; for a cluster, start it with --node");
}

/** Returns the options for reading `selected`, or all inputs. Throws if there are none, or if one is not permitted. */
export async function optionsOf(scope: Scope, selected: readonly string[] = []): Promise<ClientOptions> {
  const { format, threads, memoryBytes, cluster, caller, isInWorker: cancelsOnInterrupt } = scope;
  const inputs = selected.length > 0 ? selected : inputsOf(scope);
  if (inputs.length === 0) {
    if (cluster?.problem !== undefined) throw new CommandError(EXIT.unreachable, cluster.problem);
    throw new CommandError(EXIT.input, "the cluster has no sources that you may read; start a node with --logs");
  }
  // Queries are confined in any case, but a tail would wait for a forbidden file to appear.
  if (cluster !== undefined) checkSources(selected.map(confinedInput));
  // A tail refuses URLs.
  else for (const name of selected) if (!isUrl(name)) await listInputs([name]);
  const node = cluster?.addresses.join(",");
  return { inputs, node, format, threads, memoryBytes, caller, waitMs: 0, dropsHolders: true, cancelsOnInterrupt };
}

/** Whether a job or a rule with this mask hides everything that `--mask` does. */
export const isMaskedEnough = ({ format }: Scope, mask: Mask | undefined): boolean =>
  maskWithout(masksOf(format)?.requested, mask) === "";

const COMMAND_ADDRESSES = 3;

/** Returns `--node` for a copied command. It has several addresses, so that the command outlives any one node. */
export const nodeFlagOf = ({ addresses }: ClusterView): string => addresses.slice(0, COMMAND_ADDRESSES).join();
