/** `--explain` of a cluster's sources: what one of its nodes lists decides, and no job is made. */

import { CommandError, EXIT } from "../../client/exit-codes.js";
import { lookupsOf } from "../../client/remote/joined-files.js";
import type { ResultTable } from "../../job/result.js";
import type { Question } from "../../planner/compile-request.js";
import { explainSources } from "../../planner/explain-sources.js";
import { noteUnreachable, withNode } from "./cluster-client.js";

export async function explainOnCluster(node: string, question: Question): Promise<ResultTable> {
  const { files, unreachable, members } = await withNode(node, async (client) => {
    const [sources, known] = await Promise.all([client.sources(), client.members()]);
    return { ...sources, members: known };
  });
  noteUnreachable(unreachable);
  const explained = explainSources(
    { ...question, ...(await lookupsOf([question.sql])) },
    { files, members },
    Date.now(),
  );
  if (!("code" in explained)) return explained;
  throw new CommandError(explained.code === "invalid-argument" ? EXIT.usage : EXIT.input, explained.message);
}
