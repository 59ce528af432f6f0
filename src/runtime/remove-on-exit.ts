import { rmSync } from "node:fs";

/** The signals that end a process by default, with the exit code that a shell reports for each. */
const EXIT_AFTER_SIGNAL = { SIGHUP: 129, SIGINT: 130, SIGTERM: 143 } as const;

/** Runs `use`, then removes a temporary file or directory, even if a signal ends the process first. */
export async function removingAfterward<Result>(path: string, use: () => Promise<Result>): Promise<Result> {
  const remove = (): void => rmSync(path, { recursive: true, force: true });
  const onSignal = (signal: keyof typeof EXIT_AFTER_SIGNAL): never => process.exit(EXIT_AFTER_SIGNAL[signal]);
  const signals = Object.keys(EXIT_AFTER_SIGNAL);
  process.once("exit", remove);
  for (const signal of signals) process.once(signal, onSignal);
  try {
    return await use();
  } finally {
    remove();
    process.removeListener("exit", remove);
    for (const signal of signals) process.removeListener(signal, onSignal);
  }
}
