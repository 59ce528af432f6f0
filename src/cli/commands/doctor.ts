/** `logmr doctor`: checks a cluster, and prints each problem with its remedy. */

import { Command } from "commander";
import { clusterFacts } from "../../client/doctor/cluster-facts.js";
import { diagnose } from "../../client/doctor/diagnose.js";
import { EXIT } from "../../client/exit-codes.js";
import { rulesOf } from "../../client/remote/alerts.js";
import { withNode } from "../../client/remote/connect.js";
import { diagnosisLines } from "../cluster/diagnosis-lines.js";
import { jsonLine, nodeOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { oneOf } from "../options/value-parsers.js";
import { wrappedFor } from "../output/print-message.js";
import { standardOutput } from "../output/standard-streams.js";

interface DoctorFlags {
  readonly node?: string;
  readonly all?: boolean;
  readonly output?: "text" | "json";
}

export function doctorCommand(): Command {
  return new Command("doctor")
    .addOption(nodeOption())
    .optionsGroup(GROUP.output)
    .option("--all", "list the problems of each node separately, and every kept source")
    .option(
      "--output <format>",
      "print as text or json (default: text)",
      oneOf(["text", "json"], { terminal: "text", table: "text" }),
    )
    .action(async ({ node, all = false, output }: DoctorFlags) => {
      const diagnosis = await withNode(node, async (client) =>
        diagnose({ ...(await clusterFacts(client)), rules: await rulesOf(client) }),
      );
      const stream = standardOutput();
      stream.write(
        output === "json"
          ? jsonLine(diagnosis, 2)
          : wrappedFor(stream, `${diagnosisLines(diagnosis, all).join("\n")}\n`, 2),
      );
      if (diagnosis.problems.some(({ severity }) => severity === "error")) process.exitCode = EXIT.unhealthy;
    });
}
