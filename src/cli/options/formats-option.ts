/** Options of all commands that read logs. `--formats`, `--log-tz` and `--mask` are passed on in the value of `--format`. */

import type { Command } from "commander";
import { safeText } from "../../base/safe-text.js";
import { chosenMask } from "../../job/default-mask.js";
import { withMasks } from "../../job/masks.js";
import { printMessage } from "../output/print-message.js";
import type { NamedFormat } from "./formats-file.js";
import { maskOption } from "./mask-option.js";
import { GROUP } from "./option-groups.js";
import { readNamedFile } from "./read-named-file.js";

export interface CustomFormatFlags {
  readonly ownFormats?: readonly NamedFormat[];
  /** The flags that became `format`, if it has the definitions of a formats file, which are too long for a suggested command. */
  readonly formatFlags?: Readonly<Record<string, string | undefined>>;
}

export function withCustomFormats(command: Command): Command {
  command.optionsGroup(GROUP.input);
  // Rules have the key `mask` for turning off their default.
  const hasDefault = !["apply", "test"].includes(command.name());
  if (command.name() !== "formats")
    command.addOption(maskOption("hide these values before anything reads them", hasDefault));
  return command
    .option(
      "--log-tz <zone>",
      "assume this time zone for timestamps without one: Europe/Berlin, +02:00 or local (default: inferred for each log)",
    )
    .option("--formats <file>", "load user-defined formats from this YAML file (default: $LOGMR_FORMATS)")
    .option(
      "--age-identity <file>",
      "decrypt age-encrypted logs with this identity file (default: $LOGMR_AGE_IDENTITY)",
    )
    .hook("preAction", async (_program, action) => {
      const { ageIdentity } = action.opts<{ ageIdentity?: string }>();
      if (ageIdentity === undefined) return;
      (await import("../../sources/decoding/age-identity.js")).useAgeIdentityFile(ageIdentity);
    })
    .hook("preAction", async (_program, action) => {
      const { formats, format, logTz } = action.opts<{ formats?: string; format?: string; logTz?: string }>();
      const own = await loadFormats(formats, action.getOptionValue("quiet") === true);
      if (own === undefined) return;
      action.setOptionValue("ownFormats", own);
      action.setOptionValue("formatFlags", { format, formats, "log-tz": logTz });
      action.setOptionValue("format", await requestOf(format, own));
    })
    .hook("preAction", async (_program, action) => {
      const { format, logTz } = action.opts<{ format?: string; logTz?: string }>();
      if (logTz === undefined) return;
      const { requestInZone } = await import("../../engine/front/formats.js");
      const { zoneNameOf } = await import("../../client/time-range.js");
      action.setOptionValue("format", requestInZone(format, zoneNameOf(logTz, "--log-tz")));
    })
    .hook("preAction", (_program, action) => {
      const { format, mask } = action.opts<{ format?: string; mask?: string }>();
      if (mask !== undefined) action.setOptionValue("format", withMasks(format, { requested: chosenMask(mask) }));
    });
}

/** Reads the file of `--formats`, or else of `$LOGMR_FORMATS`. Returns undefined if there is neither. */
export async function loadFormats(
  named: string | undefined,
  isQuiet: boolean,
): Promise<readonly NamedFormat[] | undefined> {
  const path = named ?? process.env.LOGMR_FORMATS;
  if (path === undefined || path === "") return undefined;
  const { parseFormatsFile } = await import("./formats-file.js");
  return parseFormatsFile(path, readNamedFile(path, `the formats file ${path}`), (warning) => {
    if (!isQuiet) printMessage(safeText(warning));
  });
}

/** Returns the value of `--format` that has the definitions of a formats file. */
export async function requestOf(format: string | undefined, own: readonly NamedFormat[]): Promise<string> {
  const { detectionRequest, withFieldSets } = await import("../../engine/front/formats.js");
  const { definitionsOf } = await import("./formats-file.js");
  const sets = own.flatMap(({ computed }) => computed ?? []);
  const isChosen = own.some(({ name, text }) => name === format && text === undefined);
  const requested =
    format === undefined || isChosen ? detectionRequest(definitionsOf(own)) : await withText(format, own);
  // `--format NAME` applies an entry with `format: auto` to all files, as it does any other entry.
  const added = sets.flatMap((set) =>
    set.files === undefined ? [] : set.name === format ? { ...set, files: ["*"] } : set,
  );
  return withFieldSets(requested, [...sets.filter(({ files }) => files === undefined), ...added]);
}

/** Replaces a user-defined name, as in `shop` or `compose:shop`, with its definition. */
async function withText(requested: string, own: readonly NamedFormat[]): Promise<string> {
  const { parseSpec, withPrefix } = await import("../../engine/front/formats.js");
  const { prefixes, base } = parseSpec(requested);
  const named = own.find(({ name }) => base.kind === "named" && name === base.name);
  return named?.text === undefined
    ? requested
    : prefixes.reduceRight((inner, prefix) => withPrefix(prefix, inner), named.text);
}
