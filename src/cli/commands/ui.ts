/** `logmr ui`: serves the web console and its HTTP API, for local files or a cluster. */

import { Command, InvalidArgumentError } from "commander";
import { withPipedLogs } from "../console/piped-logs.js";
import {
  type ConsoleFlags,
  listenOption,
  noOpenOption,
  startConsole,
  tokenFileOption,
} from "../console/start-console.js";
import { fingerprintOption } from "../options/fingerprint-option.js";
import { nodeOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { inputsOrPipe } from "../options/piped-input.js";
import { addFormatOptions, addResourceOptions, OPTIONAL_INPUTS_HELP } from "../options/query-options.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

export function uiCommand(): Command {
  const command = new Command("ui")
    .argument("[inputs...]", OPTIONAL_INPUTS_HELP)
    .optionsGroup("Server options:")
    .addOption(listenOption())
    .addOption(tokenFileOption())
    .option("--tls-cert <file>", "serve HTTPS with this PEM certificate chain")
    .option("--tls-key <file>", "use this PEM private key for --tls-cert")
    .option("--url <url>", "accept requests for this public address, such as that of a reverse proxy", publicUrl)
    .option(
      "--dashboards <file>",
      "keep dashboards and views in this YAML file (default: the cluster, or ~/.config/logmr/dashboards.yaml)",
    )
    .option(
      "--sso <host:port>",
      "let people sign in with their own rights, through the node at this peer-to-peer address",
    )
    .addOption(fingerprintOption())
    .option("--sso-secret-file <file>", "read the secret of the identity provider's client from this file")
    .addOption(noOpenOption())
    .optionsGroup(GROUP.input)
    .action(async (named: readonly string[], flags: ConsoleFlags) => {
      const inputs = flags.sso === undefined ? await inputsOrPipe(named, flags) : named;
      await withPipedLogs(inputs, (files) => runUi(files, flags));
    });
  return addResourceOptions(addFormatOptions(command)).addOption(nodeOption());
}

async function runUi(inputs: readonly string[], flags: ConsoleFlags): Promise<void> {
  const { url, listen, closed } = await startConsole(inputs, flags);
  standardOutput().write(`${JSON.stringify({ ready: true, url, listen })}\n`);
  if (standardOutput().isTTY === true) printNotes([`the console is at ${url} until you press Ctrl-C`]);
  await closed;
}

function publicUrl(text: string): URL {
  if (/^https?:\/\/[^?#]+$/i.test(text) && URL.canParse(text)) return new URL(text.replace(/\/?$/, "/"));
  throw new InvalidArgumentError("Expected a URL such as https://logs.example.com.");
}
