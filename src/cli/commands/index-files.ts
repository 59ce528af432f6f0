/** `logmr index`: builds the substring indexes of compressed files. */

import { Command } from "commander";
import { formatByteSize } from "../../base/byte-size.js";
import { counted } from "../../base/counted.js";
import { nameList } from "../../base/name-list.js";
import { safeText } from "../../base/safe-text.js";
import { indexInputs } from "../../client/local/index-inputs.js";
import { textOnlyOption } from "../options/listing.js";
import { GROUP } from "../options/option-groups.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";
import { stderrObserver } from "../output/stderr-observer.js";

export function indexCommand(): Command {
  return new Command("index")
    .argument("<inputs...>", "files, directories, globs, or s3:// or https:// URLs")
    .optionsGroup(GROUP.output)
    .option("--quiet", "suppress notes, progress and the summary")
    .addOption(textOnlyOption())
    .action(runIndex);
}

async function runIndex(inputs: readonly string[], flags: { readonly quiet?: boolean }): Promise<void> {
  const observer = stderrObserver(flags);
  const result = await indexInputs(inputs, observer.onProgress).finally(() => observer.onIdle?.());
  const { built, current, textBytes, indexBytes, skipped, failures } = result;
  if (flags.quiet !== true && built + current > 0) {
    const upToDate = current === 0 ? "" : `; ${current} ${current === 1 ? "was" : "were"} already indexed`;
    const sizes = `${formatByteSize(indexBytes)} for ${formatByteSize(textBytes)} of text`;
    standardOutput().write(`Indexed ${counted(built, "file")}${upToDate}. The index takes ${sizes}.\n`);
  }
  if (skipped.length > 0) {
    const rule = "only compressed files are indexed, except for encrypted files and tar archives";
    printNotes([`skipped ${safeText(nameList(skipped))}: ${rule}`], flags);
  }
  const last = failures.at(-1);
  printNotes(failures.slice(0, -1).map(({ message }) => message));
  if (last !== undefined) throw last;
}
