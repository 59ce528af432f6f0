/** Which node a command asks that names none: `$LOGMR_NODE`, the node of this machine, or those where this user has signed in. */

import { existsSync } from "node:fs";
import { resolve } from "node:path";
import type { Command } from "commander";
import { nameList } from "../../base/name-list.js";
import { socketAddress } from "../../node/adapters/grpc/node-address.js";
import { adminSocket } from "../../node/data-dir/admin-socket.js";
import { defaultDataDir } from "../../node/settings/default-data-dir.js";
import { isLikeSource } from "../../sources/input-error.js";
import { CommandError, EXIT } from "../exit-codes.js";
import { allSignedIn } from "./signed-in.js";

/** Undefined if there is none. */
export function defaultNode(): string | undefined {
  if (process.env.LOGMR_NODE) return process.env.LOGMR_NODE;
  const socket = adminSocket(defaultDataDir());
  if (socket !== undefined && existsSync(socket)) return socketAddress(socket);
  const [signedIn, another] = allSignedIn();
  if (another === undefined) return signedIn?.nodes.join(",");
  const clusters = allSignedIn().map(({ cluster, nodes }) => `${cluster} (${nodes.join(",")})`);
  throw new CommandError(EXIT.usage, `you are signed in to ${nameList(clusters)}: name a node with --node`);
}

/** The node to ask for `from`, such as `web:access*`; undefined for files of this machine, and without any node. */
export const nodeOfSource = (from: string): string | undefined =>
  isLikeSource(from) && !existsSync(from) ? defaultNode() : undefined;

/** Whether a node runs here as this user, who may ask it without a certificate. */
export function hasOwnNode(): boolean {
  const socket = adminSocket(defaultDataDir());
  return socket !== undefined && existsSync(socket);
}

export const DATA_DIR_TEXT =
  "ask the node of this machine with this data directory; its own user may (default: that of logmr-node)";

/** Adds `--data-dir` to a command with `--node`, and to those within it: the node of that directory is the one to ask. */
export function withDataDir(command: Command): Command {
  for (const inner of command.commands) withDataDir(inner);
  return command.option("--data-dir <dir>", DATA_DIR_TEXT).hook("preAction", (_command, action) => {
    const { dataDir, node } = action.optsWithGlobals<{ readonly dataDir?: string; readonly node?: string }>();
    if (dataDir === undefined) return;
    if (node !== undefined) throw new CommandError(EXIT.usage, "--node and --data-dir name a node each: leave one out");
    action.setOptionValue("node", localNode(dataDir));
  });
}

/** The address of the node with this data directory. Throws a CommandError if none runs, or another user's. */
export function localNode(dataDir: string): string {
  const socket = adminSocket(resolve(dataDir));
  if (socket !== undefined && existsSync(socket)) return socketAddress(socket);
  const problem = `no node runs with ${dataDir}, or another user's: run this as the node's user, or give another --data-dir`;
  throw new CommandError(EXIT.unreachable, problem);
}
