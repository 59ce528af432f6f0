/** `logmr cluster init`: creates a cluster's credentials ahead of its nodes, for automated provisioning. */

import { existsSync } from "node:fs";
import { Command } from "commander";
import { usageError } from "../../client/exit-codes.js";
import { encodeClusterFile, makeCluster } from "../../credentials/cluster-file.js";
import { replaceFile } from "../../runtime/replace-file.js";
import { standardOutput } from "../output/standard-streams.js";

const CLUSTER_FILE = "cluster.json";
const RECOVERY_FILE = "recovery.key";

export function initCommand(): Command {
  return new Command("init")
    .description(`write ${CLUSTER_FILE} and ${RECOVERY_FILE} for a new cluster to the current directory`)
    .action(async () => {
      for (const path of [CLUSTER_FILE, RECOVERY_FILE]) {
        if (existsSync(path)) throw usageError(`${path} already exists; move it, or use another directory`);
      }
      const { file, recovery } = await makeCluster();
      replaceFile(RECOVERY_FILE, recovery, 0o600);
      replaceFile(CLUSTER_FILE, encodeClusterFile(file), 0o600);
      standardOutput().write(
        `Created cluster ${file.cluster}. Keep ${CLUSTER_FILE} secret, and start each node with: logmr-node --trust ${CLUSTER_FILE}\n` +
          `Keep ${RECOVERY_FILE} off the nodes; you need it to remove a compromised one.\n`,
      );
    });
}
