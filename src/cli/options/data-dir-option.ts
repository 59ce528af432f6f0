import { type Command, Option } from "commander";
import { usageError } from "../../client/exit-codes.js";
import { localNode, SERVICE_DATA_DIR } from "../../client/remote/default-node.js";
import { GROUP } from "./option-groups.js";

export const dataDirOption = (): Option =>
  new Option(
    "--data-dir <dir>",
    "use the local node with this data directory; run as that node's user " +
      `(default: $LOGMR_DATA_DIR, ~/.local/share/logmr or ${SERVICE_DATA_DIR})`,
  ).helpGroup(GROUP.cluster);

/** Adds `--data-dir`, as an alternative to `--node`, to a command and its subcommands. */
export function withDataDir(command: Command): Command {
  for (const each of [command, ...command.commands]) each.addOption(dataDirOption());
  // Commander also runs this hook before the actions of subcommands.
  return command.hook("preAction", (_command, action) => {
    const { dataDir, node } = action.optsWithGlobals<{ readonly dataDir?: string; readonly node?: string }>();
    if (dataDir === undefined) return;
    if (node !== undefined) throw usageError("--node and --data-dir cannot be used together");
    action.setOptionValue("node", localNode(dataDir));
  });
}
