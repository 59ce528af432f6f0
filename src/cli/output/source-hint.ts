/** Helps someone who wrote a source without its colon. */

import { allSources } from "../../client/remote/all-sources.js";
import { InputError } from "../../sources/model/input-error.js";
import { printMessage } from "./print-message.js";

/** Prints a hint if `error` is about a missing file that has the name of a source of the default cluster. */
export async function hintAtSource(error: unknown, commandLine: readonly string[]): Promise<void> {
  if (!(error instanceof InputError) || error.code !== "missing" || !commandLine.includes(error.path)) return;
  if (!/^[\w-]+$/.test(error.path)) return;
  const source = `${error.path}:`;
  const { inputs = [] } = await allSources(undefined).catch(() => ({ inputs: [] }));
  if (inputs.some((input) => input === source)) printMessage(`for the cluster's source of that name, write ${source}`);
}
