/** `logmr mcp`: serves read-only tools for an assistant, over local files or a cluster. */

import { Command } from "commander";
import { EXIT } from "../../client/exit-codes.js";
import { type MaskChoice, withDefaultMask } from "../../job/default-mask.js";
import type { Scope } from "../../service/scope.js";
import { openScope, type ScopeFlags } from "../console/open-scope.js";
import { nodeOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { addFormatOptions, addResourceOptions } from "../options/query-options.js";
import { printNotes } from "../output/result-notes.js";

export function mcpCommand(): Command {
  const command = new Command("mcp")
    .argument("[inputs...]", "files, directories, globs, URLs, or cluster sources such as web: (default: all sources)")
    .optionsGroup(GROUP.input)
    .action(runMcp);
  return addResourceOptions(addFormatOptions(command)).addOption(nodeOption());
}

async function runMcp(inputs: readonly string[], flags: ScopeFlags & { readonly mask?: MaskChoice }): Promise<void> {
  const given = await openScope("mcp", inputs, flags);
  const format = withDefaultMask(flags.format, flags.mask);
  const scope = (): Scope => ({ ...given(), format, hasOnlyDefaultMask: flags.mask === undefined });
  if (process.stdin.isTTY)
    printNotes(["waiting for an MCP client; add this command to your assistant's configuration"]);
  const { serveTools } = await import("../../mcp/server.js");
  await serveTools(scope);
  process.stdout.write("", () => process.exit(EXIT.done));
}
