/** `logmr cluster init`: makes the credentials of a cluster before its nodes, for fleets whose machines are set up by a program. */

import { existsSync } from "node:fs";
import { Command } from "commander";
import { CommandError, EXIT } from "../../client/exit-codes.js";
import { encodeClusterFile, makeCluster } from "../../node/security/cluster-file.js";
import { replaceFile } from "../../runtime/replace-file.js";
import { standardOutput } from "../output/standard-streams.js";

const CLUSTER_FILE = "cluster.json";
const RECOVERY_FILE = "recovery.key";

export function initCommand(): Command {
  return new Command("init")
    .description(`make the credentials of a new cluster, as ${CLUSTER_FILE} and ${RECOVERY_FILE} in this directory`)
    .action(async () => {
      for (const path of [CLUSTER_FILE, RECOVERY_FILE]) {
        if (existsSync(path)) throw new CommandError(EXIT.usage, `${path} exists: move it away, or run this elsewhere`);
      }
      const { file, recovery } = await makeCluster();
      replaceFile(RECOVERY_FILE, recovery, 0o600);
      replaceFile(CLUSTER_FILE, encodeClusterFile(file), 0o600);
      standardOutput().write(
        `Made cluster ${file.cluster}. Whoever has ${CLUSTER_FILE} is a node of it: logmr-node --trust ${CLUSTER_FILE}\n` +
          `Only ${RECOVERY_FILE} can put out a stolen machine: keep it off all nodes.\n`,
      );
    });
}
