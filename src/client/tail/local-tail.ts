/** Follows local files or standard input in this process, and presents them as a cluster with one feed. */

import { statSync } from "node:fs";
import { tmpdir } from "node:os";
import type { FollowResponse, TailQuery } from "../../generated/logmr/v1/tail.js";
import { localPlace } from "../../sources/follow/log-place.js";
import { asInputError, InputError, refuseToFollowUrls } from "../../sources/input-error.js";
import { STDIN } from "../../sources/stdin-reader.js";
import { followFeed } from "../../tail/feed.js";
import { followStream } from "../../tail/stdin-feed.js";
import { CommandError, EXIT } from "../exit-codes.js";

const LIST: FollowResponse = { part: { $case: "feeds", value: { feeds: [{ id: "", source: "" }] } } };

/** Runs until the process exits or standard input ends. Throws an InputError if a named file cannot be followed. */
export async function tailLocal(
  query: TailQuery,
  onResponse: (response: FollowResponse) => Promise<void>,
): Promise<void> {
  const { inputs } = query;
  if (inputs.includes(STDIN)) {
    if (inputs.length > 1) throw new CommandError(EXIT.usage, "tail reads either standard input or files; omit one");
    await onResponse(LIST);
    for await (const value of followStream(process.stdin, query)) await onResponse({ part: { $case: "batch", value } });
    return;
  }
  refuseToFollowUrls(inputs);
  for (const input of inputs) checkInput(input);
  let isFirst = true;
  for await (const value of followFeed(localPlace(inputs), { query, cursor: undefined }, tmpdir())) {
    const refused = isFirst ? value.gaps.find(({ path }) => inputs.includes(path)) : undefined;
    if (refused !== undefined) throw new InputError("unreadable", refused.path, refused.message);
    await onResponse({ part: { $case: "batch", value } });
    if (isFirst) await onResponse(LIST);
    isFirst = false;
  }
}

/** Omits the globs and directories that have no files. */
export async function inputsWithFiles(inputs: readonly string[]): Promise<readonly string[]> {
  const listings = await localPlace(inputs).list();
  return inputs.filter((_, index) => (listings[index]?.files.size ?? 0) > 0);
}

/** A glob may match nothing yet, but a name that does not exist is probably a mistake. */
export function checkInput(input: string): void {
  try {
    const stats = statSync(input);
    if (stats.isFile() || stats.isDirectory()) return;
  } catch (error) {
    if (/[*?[{]/.test(input)) return;
    throw asInputError(error, input);
  }
  throw new InputError(
    "not-a-file",
    input,
    `"${input}" is not a regular file. Read it as standard input: - < ${input}`,
  );
}
