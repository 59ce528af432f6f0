/** Follows local files, journals or standard input in this process, and presents them as a cluster with one feed. */

import { existsSync, statSync } from "node:fs";
import { tmpdir } from "node:os";
import type { FeedBatch, FollowResponse, TailQuery } from "../../generated/logmr/v1/tail.js";
import { exactStat, identityOf } from "../../sources/files/file-identity.js";
import { localPlace } from "../../sources/follow/log-place.js";
import { listJournalFiles } from "../../sources/journal/journal-files.js";
import { isJournalName, journalName, parseJournalName } from "../../sources/journal/journal-name.js";
import { selectJournals } from "../../sources/journal/journal-source.js";
import { asInputError, InputError, refuseToFollowUrls } from "../../sources/model/input-error.js";
import { stdinStream } from "../../sources/reading/stdin-peek.js";
import { STDIN } from "../../sources/reading/stdin-reader.js";
import { followFeed } from "../../tail/feed.js";
import { followJournal } from "../../tail/journal-feed.js";
import { followStream } from "../../tail/stdin-feed.js";
import { usageError } from "../exit-codes.js";

const LIST: FollowResponse = { part: { $case: "feeds", value: { feeds: [{ id: "", source: "" }] } } };

/** Runs until the process exits or standard input ends. Throws an InputError if a named file cannot be followed. */
export async function tailLocal(
  query: TailQuery,
  onResponse: (response: FollowResponse) => Promise<void>,
  outputs: ReadonlySet<string> = new Set(),
): Promise<void> {
  const { inputs } = query;
  if (inputs.includes(STDIN)) {
    if (inputs.length > 1) throw usageError("tail reads either standard input or files; omit one");
    await onResponse(LIST);
    for await (const value of followStream(stdinStream(), query)) await onResponse({ part: { $case: "batch", value } });
    return;
  }
  refuseToFollowUrls(inputs);
  for (const input of inputs) checkInput(input);
  const request = { query, cursor: undefined };
  const files = inputs.filter((input) => !isJournalName(input));
  refuseToFollowOnly(outputs, inputs);
  const feeds = [
    ...(files.length === 0 ? [] : [followFeed({ ...localPlace(files), excluded: outputs }, request, tmpdir())]),
    ...selectJournals(inputs.filter(isJournalName)).map((journal) =>
      followJournal(journal, journalName(journal), request),
    ),
  ];
  let sending = Promise.resolve();
  const send = (value: FeedBatch): Promise<void> => {
    sending = sending.then(() => onResponse({ part: { $case: "batch", value } }));
    return sending;
  };
  for (const feed of feeds) {
    const { value } = await feed.next();
    const refused = value?.gaps.find(({ path }) => inputs.includes(path));
    if (refused !== undefined) throw new InputError("unreadable", refused.path, refused.message);
    if (value !== undefined) await send(value);
  }
  await onResponse(LIST);
  await Promise.all(
    feeds.map(async (feed) => {
      for await (const value of feed) await send(value);
    }),
  );
}

/** Among other inputs, the output file is skipped, because the shell may have expanded `*.log` to it. */
function refuseToFollowOnly(outputs: ReadonlySet<string>, inputs: readonly string[]): void {
  const isOutput = (input: string): boolean => existsSync(input) && outputs.has(identityOf(exactStat(input)));
  const [input = ""] = inputs;
  if (inputs.every(isOutput))
    throw new InputError("unreadable", input, `"${input}" is also the output. Redirect the output to another file.`);
}

/** Omits the globs and directories that have no files. */
export async function inputsWithFiles(inputs: readonly string[]): Promise<readonly string[]> {
  const listings = await localPlace(inputs).list();
  return inputs.filter((input, index) => isJournalName(input) || (listings[index]?.files.size ?? 0) > 0);
}

/** A glob may match nothing yet, but a name that does not exist is probably a mistake. */
export function checkInput(input: string): void {
  if (isJournalName(input)) {
    listJournalFiles(parseJournalName(input));
    return;
  }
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
