import { execFile } from "node:child_process";
import { ChaosError } from "./chaos-error.js";

/** Runs a system command with `input` as its stdin. Throws a {@link ChaosError} with its stderr if it fails. */
export function runCommand(command: string, args: readonly string[], input = ""): Promise<string> {
  return new Promise((resolve, reject) => {
    const child = execFile(command, args, (error, stdout, stderr) => {
      if (error === null) resolve(stdout);
      else reject(new ChaosError(`${command} ${args.join(" ")} failed: ${stderr.trim() || error.message}`));
    });
    // A command that does not read stdin may have exited already.
    child.stdin?.on("error", () => undefined).end(input);
  });
}
