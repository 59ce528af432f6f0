/** `logmr formats`: lists the known formats and their fields, or one format with example values. */

import { Command } from "commander";
import { plainText } from "../../engine/front/display.js";
import {
  FORMATS,
  fieldExamples,
  formatByName,
  resolveFormat,
  SAMPLED_FORMATS,
  splitPrefix,
} from "../../engine/front/formats.js";
import type { ResultTable } from "../../job/result.js";
import type { NamedFormat } from "../options/formats-file.js";
import type { CustomFormatFlags } from "../options/formats-option.js";
import { tableFormatOption } from "../options/query-options.js";
import { printMessage } from "../output/print-message.js";
import { type OutputFormat, printTable, textTable } from "../output/print-table.js";
import { standardOutput } from "../output/standard-streams.js";

export function formatsCommand(): Command {
  return new Command("formats")
    .argument("[name]", "a format name, or an nginx or Apache template, to show with example values")
    .addOption(tableFormatOption())
    .action(async (name: string | undefined, flags: CustomFormatFlags & { readonly output?: OutputFormat }) => {
      const own = flags.ownFormats ?? [];
      const named = own.find((format) => format.name === name);
      if (named?.computed !== undefined)
        return await printTable(formatsTable([named], false), flags.output, standardOutput());
      const text = named?.text ?? name;
      if (text === undefined && flags.output === undefined && standardOutput().isTTY === true)
        return await printNames(own);
      await printTable(text === undefined ? formatsTable(own) : formatTable(text), flags.output, standardOutput());
    });
}

const definitionOf = ({ text, computed }: NamedFormat): string =>
  text === undefined ? `auto, for ${computed?.files?.[0]}` : splitPrefix(text).inner;

/** On a terminal, the fields of all formats would take over a thousand rows. */
async function printNames(own: readonly NamedFormat[]): Promise<void> {
  const defined = own.map((format) => [format.name, definitionOf(format)]);
  const known = [...FORMATS, ...SAMPLED_FORMATS].map(({ name, description }) => [name, description]);
  await printTable(textTable(["format", "description"], [...defined, ...known]), "table", standardOutput());
  standardOutput().write("\nFor the fields of a format, run: logmr formats NAME\n");
}

/** Returns a row for each field of each format. A format whose fields depend on the file has a single row. */
export function formatsTable(own: readonly NamedFormat[] = [], listsKnown = true): ResultTable {
  const defined = own.flatMap((format) => [
    [format.name, null, null, definitionOf(format)],
    ...(format.computed?.fields ?? []).map(({ name, sql }) => [format.name, name, null, sql]),
  ]);
  const fixed = FORMATS.flatMap((format) =>
    format.fields.map((field) => [format.name, field.name, field.type, field.description]),
  );
  const sampled = SAMPLED_FORMATS.map(({ name, description }) => [name, null, null, description]);
  return textTable(
    ["format", "field", "type", "description"],
    listsKnown ? [...defined, ...fixed, ...sampled] : defined,
  );
}

/** Returns a row for each field of one format. Throws a `FormatError` for an unknown format. */
function formatTable(name: string): ResultTable {
  const columns = ["format", "field", "type", "description", "example"];
  const sampled = SAMPLED_FORMATS.find((format) => format.name === name.toLowerCase());
  if (sampled !== undefined && sampled.name !== "syslog") {
    printMessage(`the fields of ${sampled.name} depend on the file; run logmr detect FILE`);
    return textTable(columns, [[sampled.name, null, null, sampled.description, null]]);
  }
  // A timestamp without a year normally takes it from the file's modification time.
  const noFile = { bytes: new Uint8Array(), referenceMs: Date.now() };
  const format = formatByName(sampled === undefined ? name : resolveFormat(name, noFile).format);
  const { sample } = format;
  const line = sample === undefined ? [] : [new TextEncoder().encode(sample)];
  const rows = fieldExamples(format, line).map(({ name: field, type, description, example }) => {
    return [sampled?.name ?? format.name, field, type, description, example === null ? null : plainText(example, type)];
  });
  return sample === undefined ? textTable(columns.slice(0, -1), rows) : textTable(columns, rows);
}
