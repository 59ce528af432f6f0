/** `logmr cluster revoke`: revokes a user's certificates and tokens, for example after a laptop is stolen. */

import { Command } from "commander";
import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { withNode } from "../../client/remote/connect.js";
import { withDataDir } from "../options/data-dir-option.js";
import { nodeOption } from "../options/listing.js";
import { standardError, standardOutput } from "../output/standard-streams.js";

export function revokeCommand(): Command {
  const command = new Command("revoke")
    .description("revoke all certificates and tokens of a user")
    .argument("<name>", "the user name, as given to logmr cluster token --user NAME")
    .addOption(nodeOption())
    .action(async (name: string, { node }: { readonly node?: string }) => {
      const revoke = (user: string) => withNode(node, (client) => client.revoke(user));
      const asGiven = await revoke(name);
      // Single sign-on writes an address in lower case.
      const retries = asGiven.unknownUser && name.includes("@") && name !== name.toLowerCase();
      const { knowing: informed, absent, unknownUser } = retries ? await revoke(name.toLowerCase()) : asGiven;
      const reach = `on ${informed} of ${informed + absent.length} nodes`;
      const pending = absent.length === 0 ? "" : `; ${safeText(nameList(absent))} will be updated after reconnecting`;
      standardOutput().write(`Revoked all certificates and tokens of ${safeText(name)} ${reach}${pending}.\n`);
      if (!unknownUser) return;
      standardError().write(
        `logmr: warning: no node that responded has a record of a user named "${safeText(name)}"; check the spelling\n`,
      );
    });
  return withDataDir(command);
}
