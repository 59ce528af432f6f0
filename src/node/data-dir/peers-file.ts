/** Reads and watches `--peers-file`: one `HOST:PORT` per line, with blank lines and `#` comments ignored. */

import { readFileSync, statSync } from "node:fs";
import { isHostPort } from "../../base/host-port.js";
import { messageOf } from "../../base/message-of.js";
import { ConfigError } from "../settings/config.js";

/** The file is polled, because a mounted file that is replaced through a symlink produces no file system event. */
const POLL_INTERVAL_MS = 1_000;

/** Throws a {@link ConfigError}. */
export function readPeersFile(path: string): readonly string[] {
  let text: string;
  try {
    text = readFileSync(path, "utf8");
  } catch (error) {
    throw new ConfigError("unreadable", `cannot read the peers file ${path}: ${messageOf(error)}`);
  }
  const lines = text.split("\n").map((line) => line.replace(/#.*$/, "").trim());
  for (const [index, line] of lines.entries()) {
    if (line === "" || isHostPort(line)) continue;
    const message = `${path}:${index + 1} is ${JSON.stringify(line)}; expected HOST:PORT, such as 10.0.0.5:7400`;
    throw new ConfigError("bad-value", message);
  }
  return [...new Set(lines.filter((line) => line !== ""))];
}

/**
 * Calls `onChange` with the new peers, or an error, whenever the file changes. Returns a function that stops watching.
 */
export function watchPeersFile(path: string, onChange: (peers: readonly string[] | ConfigError) => void): () => void {
  let seen = fingerprintOf(path);
  const timer = setInterval(() => {
    const now = fingerprintOf(path);
    if (now === seen) return;
    seen = now;
    try {
      onChange(readPeersFile(path));
    } catch (error) {
      if (!(error instanceof ConfigError)) throw error;
      onChange(error);
    }
  }, POLL_INTERVAL_MS);
  timer.unref();
  return () => clearInterval(timer);
}

/** Returns a string that almost certainly changes whenever the file does. */
function fingerprintOf(path: string): string {
  const state = statSync(path, { throwIfNoEntry: false });
  return state === undefined ? "absent" : `${state.ino} ${state.size} ${state.mtimeMs} ${state.ctimeMs}`;
}
