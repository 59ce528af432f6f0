/** The formats whose columns are inferred from a sample: how detection proposes them, and how `--format` completes them. */

import { flowFormatString, zeekFormatString } from "../definitions/headed-logs.js";
import { accessLogsOf } from "../definitions/known/access-log.js";
import { ltsvFormatString } from "../definitions/pairs.js";
import { w3cFormatString } from "../definitions/w3c.js";
import { xmlFormatString } from "../definitions/xml-records.js";
import { isObject } from "../lines/sample-lines.js";
import type { Detector } from "../model/detector.js";
import { type RecordSpec, recordFormatString } from "../model/record-spec.js";
import type { SampleLines } from "../model/traits.js";
import { csvDelimiter, csvDelimiters } from "./csv-head.js";
import { declaredCsv, detectCsv, requestedCsv } from "./infer-csv.js";
import { inferJson, inferLogfmt } from "./infer-records.js";
import { inferTemplate } from "./infer-template.js";

const print = (spec: RecordSpec | undefined): string | undefined => spec && recordFormatString(spec);

/** Infers JSON or logfmt columns from the start of the file or, if that is in another format, from all sampled lines. */
function keyedFormat(infer: typeof inferJson, { head, sampled }: SampleLines): string | undefined {
  const areSame = head.length === sampled.length && head.every((line, index) => line === sampled[index]);
  return print(infer(head) ?? (areSame ? undefined : infer(sampled)));
}

/** Returns a template only if no line is in the Common Log Format. */
function unknownAccessLog({ sampled }: SampleLines): string | undefined {
  const template = inferTemplate(sampled)?.template;
  return template !== undefined && accessLogsOf(sampled).length === 0 ? template : undefined;
}

/** Returns the format of a file that is said to be a table, unless its lines contradict that. */
export const tableFormatOf = ({ head }: SampleLines): string | undefined => print(declaredCsv(head));

export const INFERRING_DETECTORS: readonly Detector[] = [
  { priority: "object", formats: (sample) => (sample.sampled.every(isObject) ? [keyedFormat(inferJson, sample)] : []) },
  { priority: "structured", formats: (sample) => [keyedFormat(inferJson, sample)] },
  { priority: "structured", formats: (sample) => [keyedFormat(inferLogfmt, sample)] },
  { priority: "structured", formats: ({ head }) => [ltsvFormatString(head)] },
  {
    priority: "structured",
    formats: ({ head }) => csvDelimiters(head).map((delimiter) => print(detectCsv(head, delimiter))),
  },
  { priority: "guessed", formats: (sample) => [unknownAccessLog(sample)] },
];

/** By name, the function that returns a format string for the first lines of a file, if they are in that format. */
export const COMPLETIONS: ReadonlyMap<string, (head: readonly Uint8Array[]) => string | undefined> = new Map([
  ["json", (head) => print(inferJson(head))],
  ["logfmt", (head) => print(inferLogfmt(head))],
  ["csv", (head) => print(requestedCsv(head, csvDelimiter(head)))],
  ["tsv", (head) => print(requestedCsv(head, "\t"))],
  ["ltsv", ltsvFormatString],
  ["xml", xmlFormatString],
  ["w3c", w3cFormatString],
  ["zeek", zeekFormatString],
  ["vpcflow", flowFormatString],
]);
