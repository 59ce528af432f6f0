/** `logmr cluster revoke`: ends all certificates of a person or program, as of somebody whose laptop was stolen. */

import { Command } from "commander";
import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { withNode } from "../cluster/cluster-client.js";
import { withDataDir } from "../options/data-dir-option.js";
import { nodeOption } from "../output/listing.js";
import { standardOutput } from "../output/standard-streams.js";

export function revokeCommand(): Command {
  const command = new Command("revoke")
    .description("end all certificates of a person or program")
    .argument("<name>", "the person or program, as in logmr cluster token --user NAME")
    .addOption(nodeOption())
    .action(async (name: string, { node }: { readonly node?: string }) => {
      const { knowing, absent } = await withNode(node, (client) => client.revoke(name));
      const all = `${knowing} of ${knowing + absent.length} nodes know`;
      const later = absent.length === 0 ? "" : `; ${safeText(nameList(absent))} will when back`;
      standardOutput().write(`All certificates of ${safeText(name)} have ended. ${all}${later}.\n`);
    });
  return withDataDir(command);
}
