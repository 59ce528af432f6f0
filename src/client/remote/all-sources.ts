import { CommandError, EXIT, usageError } from "../exit-codes.js";
import type { ClientOptions } from "../query-client.js";
import { withNode } from "./connect.js";
import { defaultNode } from "./default-node.js";

/** Returns every source that the user may read, for a command without inputs. Throws a {@link CommandError} if there is none. */
export async function allSources(given: string | undefined): Promise<Pick<ClientOptions, "inputs" | "node">> {
  const node = given ?? defaultNode();
  if (node === undefined) throw usageError('no input; name files, directories, globs, "-", or a source such as web:');
  // A node lists only the sources that the user may read.
  const members = await withNode(node, (client) => client.members());
  const names = new Set(members.flatMap(({ sources }) => sources.map(({ name }) => `${name}:`)));
  if (names.size === 0) throw new CommandError(EXIT.input, "the cluster has no sources that you may read");
  return { inputs: [...names].sort(), node };
}
