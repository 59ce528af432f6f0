/** The files that a query reads: those of each FROM, where it has several. */

import { sourcesOfQuery } from "../../engine/sql/compile-query.js";
import { InputError } from "../../sources/input-error.js";
import { type InputFile, type InspectionOptions, inspectInputs } from "../../sources/local/inputs.js";

interface Question {
  readonly sql: string;
  /** Of the command line. */
  readonly files: readonly string[];
}

/** The paths that each text of FROM means. */
export type InputSources = ReadonlyMap<string | null, ReadonlySet<string>>;

export interface QueryInputs {
  readonly inputs: readonly InputFile[];
  /** Undefined where every FROM means all of them. */
  readonly sources: InputSources | undefined;
}

/** What the arguments and the query's FROM name. Throws an {@link InputError} for nothing, or for both. */
export function inputPatterns({ sql, files }: Question): readonly string[] {
  const named = sourcesOfQuery(sql).flatMap((from) => from ?? []);
  const [from] = named;
  if (from === undefined) {
    if (files.length > 0) return files;
    throw new InputError(
      "none",
      "",
      "No input: name files, directories, globs or \"-\" after the query, or in FROM '…'.",
    );
  }
  if (files.length === 0) return named;
  throw new InputError(
    "ambiguous",
    from,
    `The query reads FROM '${from}', but files are given too; use FROM logs, or leave the files out.`,
  );
}

/** Looks at the files, those of each FROM by themselves. Throws {@link InputError}. */
export async function inspectQuery(question: Question, options: InspectionOptions): Promise<QueryInputs> {
  const patterns = inputPatterns(question);
  if (question.files.length > 0 || patterns.length === 1) {
    return { inputs: await inspectInputs(patterns, options), sources: undefined };
  }
  const inputs = new Map<string, InputFile>();
  const sources = new Map<string, ReadonlySet<string>>();
  for (const from of patterns) {
    const found = await inspectInputs([from], options);
    sources.set(from, new Set(found.map(({ path }) => path)));
    for (const input of found) if (!inputs.has(input.path)) inputs.set(input.path, input);
  }
  return { inputs: [...inputs.values()], sources };
}

/** Places of inputs that are read together: those of each FROM, and of FROMs that have a file in common. */
export function readTogether(
  inputs: readonly Pick<InputFile, "path">[],
  sources: InputSources | undefined,
): readonly (readonly number[])[] {
  if (sources === undefined) return [inputs.map((_, index) => index)];
  let groups: (readonly string[])[] = [];
  for (const paths of sources.values()) {
    const alike = groups.filter((group) => group.some((path) => paths.has(path)));
    groups = [...groups.filter((group) => !alike.includes(group)), [...new Set([...alike.flat(), ...paths])]];
  }
  const places = new Map(inputs.map(({ path }, index) => [path, index]));
  return groups.map((group) => group.flatMap((path) => places.get(path) ?? []));
}
