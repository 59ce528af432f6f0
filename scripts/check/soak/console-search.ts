/** Sends one search to a console, and judges its answer by a line that is known to be in the logs. */

import type { ListedRule } from "../../../src/cluster/alerts/listed-rule.js";

/** How long a client waits for its answer. */
const TIMEOUT_MS = 20_000;

export const OUTCOMES = ["complete", "incomplete", "refused", "timed out", "failed", "wrong"] as const;
export type Outcome = (typeof OUTCOMES)[number];

export interface Search {
  /** See {@link clockMs}. */
  readonly startMs: number;
  readonly endMs: number;
  readonly outcome: Outcome;
  /** Describes a wrong answer or a failure. */
  readonly problem?: string;
}

/** A line to search for. */
export interface Needle {
  /** Occurs in no other line. */
  readonly id: string;
  readonly node: string;
  /** A time range that has the line, such as `5m`. */
  readonly since: string;
}

/** A monotonic time that the processes of one machine can compare. */
export const clockMs = (): number => performance.timeOrigin + performance.now();

/** `consoleUrl` is the URL that `logmr ui` prints. */
function post(
  consoleUrl: string,
  route: string,
  body: object,
  signal = AbortSignal.timeout(TIMEOUT_MS),
): Promise<Response> {
  const url = new URL(consoleUrl);
  const headers = { Authorization: `Bearer ${url.hash.slice("#token=".length)}` };
  return fetch(new URL(`api/v1/${route}`, url), { method: "POST", headers, body: JSON.stringify(body), signal });
}

/** An answer must have exactly the line, or else be empty and name the line's node as missing. */
export async function searchConsole(consoleUrl: string, { id, node, since }: Needle): Promise<Search> {
  const startMs = clockMs();
  const ended = (outcome: Outcome): Search => ({ startMs, endMs: clockMs(), outcome });
  const signal = AbortSignal.timeout(TIMEOUT_MS);
  const answer = await post(consoleUrl, "search", { text: id, since, limit: 50, allowIncomplete: true }, signal)
    .then(async (response) => ({ response, text: await response.text() }))
    .catch(String);
  if (typeof answer === "string") return signal.aborted ? ended("timed out") : { ...ended("failed"), problem: answer };
  const { response, text } = answer;
  if (!response.ok)
    return response.headers.has("Retry-After") ? ended("refused") : { ...ended("failed"), problem: text };
  const missing = response.headers.get("Logmr-Missing");
  const lines: readonly { readonly raw: string }[] = JSON.parse(text);
  const isRight = lines.length === 1 ? lines[0]?.raw.includes(id) : lines.length === 0 && missing?.includes(node);
  if (isRight === true) return ended(missing === null ? "complete" : "incomplete");
  const problem = `a search for ${id} on ${node} found ${lines.length} lines, and lacks ${missing ?? "nothing"}`;
  return { ...ended("wrong"), problem };
}

/** Returns the longest time from a tick to its result, or 0 if the node does not say. */
export async function ruleDelayMs(consoleUrl: string): Promise<number> {
  const rules: readonly Partial<ListedRule>[] = await post(consoleUrl, "alerts", {})
    .then(async (response) => (response.ok ? JSON.parse(await response.text()) : []))
    .catch(() => []);
  return Math.max(0, ...rules.map(({ delayMs = 0 }) => delayMs));
}
