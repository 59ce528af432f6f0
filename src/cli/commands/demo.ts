/** `logmr demo`: writes the logs of a shop with one incident, and serves the console on them while they grow. */

import { normalize } from "node:path";
import { Command, Option } from "commander";
import { messageOf } from "../../base/message-of.js";
import { safeText } from "../../base/safe-text.js";
import { printableCommand, shellWord } from "../../base/shell-word.js";
import { DAY_MS } from "../../base/time-units.js";
import { usageError } from "../../client/exit-codes.js";
import { parseTime } from "../../client/time-range.js";
import { DemoDirectory, dashboardsFileOf } from "../../demo/demo-directory.js";
import { DEMO_HOURS, demoIncident } from "../../demo/demo-incident.js";
import type { Incident } from "../../demo/incident.js";
import { isUrl } from "../../sources/model/object-url.js";
import {
  type ConsoleFlags,
  listenOption,
  noOpenOption,
  startConsole,
  tokenFileOption,
} from "../console/start-console.js";
import { printNotes } from "../output/result-notes.js";
import { standardOutput } from "../output/standard-streams.js";

interface Flags extends Pick<ConsoleFlags, "listen" | "tokenFile" | "open"> {
  readonly logsOnly?: boolean;
  readonly until?: string;
  readonly why?: boolean;
}

const APPEND_INTERVAL_MS = 500;
/** Keeps a forgotten demo from filling the disk. A day of logs takes about 60 MB. */
const MAX_GROWTH_MS = DAY_MS;

export function demoCommand(): Command {
  return new Command("demo")
    .argument("[dir]", "a new or empty directory, or that of an earlier demo", "logmr-demo")
    .option("--logs-only", "write the logs and exit")
    .addOption(
      new Option("--why", "write the logs, run logmr why on them and exit")
        .implies({ logsOnly: true })
        .conflicts(["listen", "tokenFile"]),
    )
    .addOption(
      new Option("--until <time>", "end the logs at this time instead of now; implies --logs-only").implies({
        logsOnly: true,
      }),
    )
    .optionsGroup("Server options:")
    .addOption(listenOption())
    .addOption(tokenFileOption())
    .addOption(noOpenOption())
    .action(runDemo);
}

async function runDemo(given: string, { logsOnly, until, why, ...flags }: Flags): Promise<void> {
  const path = localPath(given);
  const incident = demoIncident(until === undefined ? Date.now() : parseTime(until, Date.now(), "--until"));
  const directory = new DemoDirectory(path, [...incident.textUntil()]);
  const input = printableCommand(shellWord(path));
  const written = `Wrote ${DEMO_HOURS} hours of logs from a shop's three servers to ${safeText(path)}.`;
  const commands = [`  logmr search timeout ${input}`, `  logmr why ${input}`];
  if (logsOnly === true) {
    directory.close();
    if (why === true) {
      print([written, `This is the output of: logmr why ${input}`, ""]);
      return runWhy(path);
    }
    return print([written, "They contain an incident. To investigate it, try:", "", ...commands]);
  }
  keepAppending(directory, incident);
  const { url, closed } = await startConsole([path], { ...flags, dashboards: dashboardsFileOf(path) });
  print([
    ...[written, "An incident is in progress. To investigate it, try in another terminal:", ""],
    ...[...commands, `  logmr tail timeout ${input}`, ""],
    `Console: ${url}`,
    "The logs keep growing until you press Ctrl-C.",
  ]);
  await closed;
}

async function runWhy(path: string): Promise<void> {
  const { whyCommand } = await import("./why.js");
  await whyCommand().parseAsync([path], { from: "user" });
}

const print = (lines: readonly string[]): void => void standardOutput().write(`${lines.join("\n")}\n`);

/** Returns a path that no command takes for a flag or for a cluster's source. */
function localPath(given: string): string {
  if (isUrl(given)) throw usageError("the demo cannot write to a URL; name a local directory");
  const path = normalize(given);
  return /^-|^[^/\\]{2,}:/.test(path) ? `./${path}` : path;
}

function keepAppending(directory: DemoDirectory, incident: Incident): void {
  const lastMs = Date.now() + MAX_GROWTH_MS;
  const timer = setInterval(() => {
    const reason = append();
    if (reason === undefined) return;
    clearInterval(timer);
    directory.close();
    printNotes([`this demo has stopped writing logs: ${reason}`]);
  }, APPEND_INTERVAL_MS).unref();
  /** Returns the reason to stop, if any. */
  function append(): string | undefined {
    try {
      if (directory.isGone) return "they were deleted, or replaced by another demo";
      if (Date.now() > lastMs) return "it has run for a day; restart it for new logs";
      directory.append(incident.textUntil(Date.now()));
      return undefined;
    } catch (error) {
      return messageOf(error);
    }
  }
}
