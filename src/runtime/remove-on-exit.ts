import { rmSync } from "node:fs";

/** The signals that end a process by default, with the exit code that a shell reports for each. */
const EXIT_AFTER_SIGNAL = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

const inUse = new Set<string>();
let isListening = false;

/** Runs `use`, then removes a temporary file or directory, even if a signal ends the process first. */
export async function removingAfterward<Result>(path: string, use: () => Promise<Result>): Promise<Result> {
  if (!isListening) listen();
  inUse.add(path);
  try {
    return await use();
  } finally {
    inUse.delete(path);
    remove(path);
  }
}

const remove = (path: string): void => rmSync(path, { recursive: true, force: true });

/** The listeners stay in place, because Node discards a signal that is still queued when its last listener is removed. */
function listen(): void {
  isListening = true;
  process.once("exit", () => {
    for (const path of inUse) remove(path);
  });
  for (const signal of ["SIGHUP", "SIGINT", "SIGTERM"] as const) {
    process.prependOnceListener(signal, () => {
      if (inUse.size > 0) process.exit(EXIT_AFTER_SIGNAL[signal]);
      // Without a listener, the signal has its default effect.
      if (process.listenerCount(signal) === 0) process.kill(process.pid, signal);
    });
  }
}
