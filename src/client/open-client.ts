/** Decides whether inputs are local files or cluster sources, and loads only the client that is needed. */

import { isSource } from "../sources/files/is-source.js";
import { hasJournalPath, isJournalName, JOURNAL } from "../sources/journal/journal-name.js";
import { confinement } from "../sources/model/confinement.js";
import { displayName } from "../sources/model/object-url.js";
import { CommandError, usageError } from "./exit-codes.js";
import type { ClientOptions, QueryClient } from "./query-client.js";

/** `sql` matters only without input arguments, when its FROM decides. Throws a {@link CommandError} for mixed inputs. */
export async function openClient(options: ClientOptions, sql?: string): Promise<QueryClient> {
  const node = await nodeFor(options, sql);
  if (node === undefined) return new (await import("./local/local-client.js")).LocalQueryClient(options);
  options.observer?.onCluster?.();
  return new (await import("./remote/remote-client.js")).RemoteQueryClient({ ...options, node });
}

/** Returns the node to query, or undefined for a local query. Throws a {@link CommandError} for mixed inputs. */
export async function nodeFor(options: ClientOptions, sql?: string): Promise<string | undefined> {
  const { inputs, node } = options;
  if (inputs.length === 0 && node !== undefined) return node;
  const names = inputs.length > 0 || sql === undefined ? inputs : await firstFrom(sql);
  let [file, source]: (string | undefined)[] = [];
  for (const name of names) {
    if (isJournalName(name) ? !hasJournalPath(name) && (await hasJournalSource(options)) : await isSource(name))
      source ??= name;
    else file ??= displayName(name);
  }
  if (file !== undefined && source !== undefined) {
    const problem = `cannot read the local input "${file}" and the cluster source "${source}" together`;
    throw usageError(`${problem}; run a separate command for each`);
  }
  if (file !== undefined && node !== undefined) {
    const problem = `--node selects a cluster, but "${file}" is a local input`;
    const example = /^[\w-]+$/.test(file) ? `${file}:` : "web:access.log";
    throw usageError(`${problem}; omit --node, or name a source such as ${example}`);
  }
  if (source === undefined) return file === undefined ? process.env.LOGMR_NODE || undefined : undefined;
  return node ?? (await import("./remote/default-node.js")).defaultNode();
}

/** Whether the cluster has a source named `journal`, which takes precedence over this machine's journal. */
async function hasJournalSource({ node, observer }: ClientOptions): Promise<boolean> {
  if ((confinement()?.files.length ?? 0) > 0) return false;
  try {
    const address = node ?? (await import("./remote/default-node.js")).defaultNode();
    if (address === undefined) return false;
    const members = await (await import("./remote/connect.js")).withNode(address, (client) => client.members());
    return members.some(({ sources }) => sources.some(({ name }) => `${name}:` === JOURNAL));
  } catch (error) {
    if (node !== undefined || !(error instanceof CommandError)) throw error;
    // A user who has chosen a cluster must not get another journal's entries because of an outage.
    if (process.env.LOGMR_NODE || (await import("./remote/signed-in.js")).allSignedIn().length > 0) {
      const advice = `To read this machine's journal instead, name its directory, such as ${JOURNAL}/var/log/journal`;
      throw new CommandError(error.code, `${error.message}\n${advice}`, error);
    }
    observer?.onNote?.(`the local node is unavailable, so ${JOURNAL} is this machine's journal`);
    return false;
  }
}

async function firstFrom(sql: string): Promise<readonly string[]> {
  const { sourcesOfQuery } = await import("../engine/front/sql.js");
  const [from = null] = sourcesOfQuery(sql);
  return from === null ? [] : [from];
}
