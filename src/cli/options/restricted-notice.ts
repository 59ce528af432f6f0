/** Says that a command reaches only a restricted node. The results of queries and `doctor` have their own note. */

import type { Command } from "commander";
import { orElse } from "../../base/or-else.js";
import { defaultNode, isRestrictedSocket, localNode } from "../../client/remote/default-node.js";
import { printMessage } from "../output/print-message.js";

/** These subcommands run queries, or are refused. */
const WITHOUT_NOTICE: ReadonlySet<string> = new Set(["test", "apply", "silence"]);

/** `node` is the value of `--node`, if any. */
export function printRestrictedNotice(node: string | undefined): void {
  if (isRestrictedSocket(node ?? orElse(defaultNode, undefined) ?? ""))
    printMessage(
      "this is a restricted node, so the command covers only that node; to reach the cluster, use logmr login",
    );
}

export const withRestrictedNotice = (command: Command): Command =>
  command.hook("preAction", (_command, action) => {
    if (WITHOUT_NOTICE.has(action.name())) return;
    const { dataDir, node } = action.optsWithGlobals<{ readonly dataDir?: string; readonly node?: string }>();
    printRestrictedNotice(node ?? (dataDir === undefined ? undefined : localNode(dataDir)));
  });
