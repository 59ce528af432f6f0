/** The inputs of the console and the state of its cluster. */

import { computed, signal } from "@preact/signals";
import { shellWord } from "../../base/shell-word.js";
import type { ConsoleStatus } from "../routes/status.js";
import { poll } from "./requests.js";

const POLL_MS = 2_000;
/** Detects a connection that hangs, such as a half-open tunnel. */
const TIMEOUT_MS = 15_000;

/** Pages are shown only after the first response has replaced this value. */
export const status = signal<ConsoleStatus>({ inputs: [], isLocal: true, format: null, flags: [], cluster: undefined });
export const connection = signal<"connecting" | "connected" | "lost">("connecting");
export const hasStatus = signal(false);

/** Whether the console responds, and reaches its cluster. */
export const isReachable = computed(
  () => connection.value === "connected" && status.value.cluster?.problem === undefined,
);

/** Changes whenever a request may have another outcome: the connection, or a node or one of its sources, comes or goes. */
export const clusterState = computed(() => {
  const alive = status.value.cluster?.members.filter(({ state, ephemeral }) => state === "alive" && !ephemeral) ?? [];
  const offers = alive.map(({ id, sources }) => [id, ...sources.map(({ name }) => name)].join());
  return isReachable.value ? offers.sort().join(" ") : "unreachable";
});

export function watchStatus(abort: AbortSignal): void {
  void poll<ConsoleStatus>(
    "status",
    POLL_MS,
    abort,
    ({ value, error }) => {
      // An unchanged status must not redraw the pages.
      if (value !== undefined && JSON.stringify(value) !== JSON.stringify(status.peek())) status.value = value;
      hasStatus.value = value !== undefined;
      connection.value = error === undefined ? "connected" : "lost";
    },
    TIMEOUT_MS,
  );
}

/** Returns a `logmr` command that reads `inputs` as the console does. */
export function commandLine(words: readonly string[], inputs: readonly string[]): string {
  const paths = inputs.map((input) => (input.startsWith("-") ? `./${input}` : input));
  const command = ["logmr", ...words, ...paths, ...status.peek().flags].map(shellWord).join(" ");
  // A link can contain control characters, which could act on the terminal into which the command is pasted.
  return command.replace(/(?![\n\t])\p{Cc}/gu, " ");
}

/** Returns a `logmr` command that reads no logs, such as `logmr cancel`. */
export function clusterCommand(...words: readonly string[]): string {
  const { flags } = status.peek();
  return ["logmr", ...words, "--node", flags[flags.indexOf("--node") + 1] ?? ""].map(shellWord).join(" ");
}
