/** `logmr cluster`: manages the credentials of a secured cluster. */

import { Command } from "commander";
import { initCommand } from "./cluster-init.js";
import { removeCommand, renewCommand } from "./cluster-remove.js";
import { revokeCommand } from "./cluster-revoke.js";
import { ssoCommand } from "./cluster-sso.js";
import { tokenCommand } from "./cluster-token.js";

export function clusterCommand(): Command {
  return new Command("cluster")
    .addCommand(initCommand())
    .addCommand(tokenCommand())
    .addCommand(ssoCommand())
    .addCommand(removeCommand())
    .addCommand(renewCommand())
    .addCommand(revokeCommand());
}
