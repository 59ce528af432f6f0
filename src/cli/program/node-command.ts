/** The command line of `logmr-node`. */

import { Command, Option } from "commander";
import { packageVersion } from "../../base/package-root.js";
import { NODE_SETTINGS, SETTING_NAMES, type Setting } from "../../node/settings/node-settings.js";
import { listOption } from "../options/repeatable-option.js";
import { addExamples, fitHelp } from "./help-text.js";

const PRECEDENCE = `Each setting can also be set in the environment (LOGMR_DATA_DIR for --data-dir; separate multiple values with commas) or
in the --config file, under the flag's name. Flags override the environment, which overrides the file.`;

const EXAMPLES = [
  "logmr-node --logs web=/var/log/nginx",
  "logmr-node --join 10.0.0.5:7400 --logs web=/var/log/nginx --insecure",
];

/** The flags are generated from the settings schema. */
export function nodeCommand(): Command {
  const command = new Command("logmr-node")
    .description("Run a logmr node, which serves its log files and runs queries across the cluster")
    .version(packageVersion())
    .allowExcessArguments(false)
    .exitOverride();
  addExamples(fitHelp(command), EXAMPLES, PRECEDENCE);
  for (const name of SETTING_NAMES) command.addOption(optionOf(name, NODE_SETTINGS[name]));
  return command
    .option("--config <FILE>", "read settings from this YAML file (default: $LOGMR_CONFIG)")
    .option("--check-config", "validate the settings and the sources, and exit without starting a node");
}

function optionOf(name: string, setting: Setting): Option {
  const flag = setting.type === "switch" ? `--${name}` : `--${name} <${setting.placeholder}>`;
  return setting.repeated ? listOption(flag, setting.description) : new Option(flag, setting.description);
}
