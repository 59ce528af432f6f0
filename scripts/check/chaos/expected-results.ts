/** Which answers are right for a question: over the logs as they are, or as they were while it was planned. */

import { basename } from "node:path";
import { decodeResult } from "../../../src/cluster/job/result-codec.js";
import type { Retirements } from "./fault.js";
import type { Inputs } from "./inputs.js";
import type { LiveLog } from "./live-log.js";
import type { Oracle } from "./oracle.js";
import type { AskedQuestion } from "./submitted-query.js";
import type { Gap } from "./verdict.js";

export class RightAnswers {
  readonly #oracle: Oracle;
  readonly #inputs: Inputs;
  readonly #liveLog: LiveLog;
  readonly #retirements: Retirements;

  constructor(oracle: Oracle, inputs: Inputs, liveLog: LiveLog, retirements: Retirements) {
    this.#oracle = oracle;
    this.#inputs = inputs;
    this.#liveLog = liveLog;
    this.#retirements = retirements;
  }

  /**
   * Over all that was asked for. `text` is the answer that was given: of a log that grew, it says how many lines it is
   * over, and if the log ever had so many while the question was planned, the right answer over those is known.
   */
  async whole(asked: AskedQuestion, text: string | undefined): Promise<readonly string[]> {
    const { question } = asked.planned;
    switch (question.source) {
      case "web":
        return [await this.#oracle.answer(question, this.#inputs.files.web)];
      case "app":
        return await this.#overEach(asked, [this.#inputs.files.app]);
      case "live": {
        const versions = this.#liveLog.withLines(linesOf(text), asked.submittedAtMs, asked.plannedUntilMs);
        return await Promise.all(versions.map((content) => this.#oracle.answerOver(question, content)));
      }
    }
  }

  /** Without some private logs: those that are named, and where `NAME:glob` stands for some, all of the absent holders. */
  async without(asked: AskedQuestion, gap: Gap): Promise<readonly string[]> {
    if (asked.planned.question.source !== "app") return [];
    const named = new Set(gap.missing.map((name) => name.slice(name.indexOf(":") + 1)));
    const silent = new Set(gap.missing.some((name) => name.includes("*")) ? gap.absentHolders : []);
    const isKnown = (path: string): boolean => !named.has(basename(path)) && !silent.has(ownerOf(path));
    const { app } = this.#inputs.files;
    // What the old member of a replaced node lacks, its new one may have.
    const replaced = app.filter((path) => isKnown(path) || this.#retirements.has(ownerOf(path)));
    return await this.#overEach(asked, [app.filter(isKnown), replaced]);
  }

  /** Over the private logs, and over those without a node's whose old member was retired before the new one was known. */
  async #overEach(
    { planned: { question }, plannedUntilMs }: AskedQuestion,
    choices: readonly (readonly string[])[],
  ): Promise<readonly string[]> {
    const isRetired = (path: string): boolean =>
      (this.#retirements.get(ownerOf(path)) ?? Number.POSITIVE_INFINITY) <= plannedUntilMs;
    const all = choices.flatMap((files) => [files, files.filter((path) => !isRetired(path))]);
    return [...new Set(await Promise.all(all.map((files) => this.#oracle.answer(question, files))))];
  }
}

const ownerOf = (path: string): string => basename(path).split("-")[0] ?? "";

function linesOf(text: string | undefined): number {
  if (text === undefined) return 0;
  return decodeResult(Buffer.from(text)).counters.lines;
}
