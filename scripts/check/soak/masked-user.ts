/** A user whose certificate masks secrets, and who runs commands that would show the planted passwords. */

import { join } from "node:path";
import { type Finished, runClient } from "../../../test/support/node-process.js";
import type { Fleet } from "./fleet.js";
import { type Check, PASSWORD_PREFIX, type Stage } from "./model.js";
import type { Recorder } from "./recorder.js";

/** A filter that saw the original text would match these, although the printed line is masked. */
const PROBE = ["search", PASSWORD_PREFIX.slice(1), "app:"];
const COMMANDS = [
  ["search", "level:error", "app:"],
  ["query", "SELECT _node, max(_raw) WHERE _level = 'error' GROUP BY ALL", "pods:shop_*/**", "--allow-incomplete"],
  PROBE,
];

const CHECK_IN = {
  upgrade: "masked answers during the upgrade",
  "full load": "answers with masked passwords",
  rollback: "masked answers during the rollback",
} as const satisfies Record<Stage, Check>;

/** Classifies the output of a masked user's command. A failure is `inconclusive`, and so is a result without a password. */
export function maskVerdictOf(
  { stdout, stderr }: Finished,
  mustFindNothing: boolean,
): "leaked" | "masked" | "inconclusive" {
  const hasRows = stdout.includes("password=");
  if (`${stdout}${stderr}`.includes(PASSWORD_PREFIX) || (mustFindNothing && hasRows)) return "leaked";
  return stdout.includes("password=***") ? "masked" : "inconclusive";
}

export class MaskedUser {
  readonly #fleet: Fleet;
  readonly #recorder: Recorder;
  readonly #home: NodeJS.ProcessEnv;

  constructor(directory: string, fleet: Fleet, recorder: Recorder) {
    this.#fleet = fleet;
    this.#recorder = recorder;
    this.#home = { XDG_CONFIG_HOME: join(directory, "masked-home") };
  }

  async signIn(): Promise<void> {
    await this.#fleet.logIn(["--user", "masked", "--mask", "secrets"], this.#home);
  }

  /** Runs one command through the node with the index `via`, and records its verdict. */
  async read(turn: number, via = turn): Promise<void> {
    const { stage } = this.#recorder;
    const command = COMMANDS[turn % COMMANDS.length] ?? [];
    const words = [...command, "--since", "45s", "--output", "ndjson", "--node", this.#fleet.addresses(via)];
    const [atMs, text] = [Date.now(), `masked user: ${words.join(" ")}`];
    const evidence = await runClient(words, this.#home);
    const verdict = maskVerdictOf(evidence, command === PROBE);
    this.#recorder.append("masked", { atMs, text, verdict, code: evidence.code, stderr: evidence.stderr });
    if (verdict === "leaked") this.#recorder.found({ kind: "leaked canary", atMs, text, evidence });
    if (verdict === "masked") this.#recorder.checked(CHECK_IN[stage]);
  }
}
