/** Typed calls from the load generator to a child process, which has its own event loop and heap. */

import { fork } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { messageOf } from "../../../../src/base/message-of.js";
import { packageRoot } from "../../../../src/base/package-root.js";
import type { Processes } from "../../../../test/support/node-process.js";
import { environment } from "../../../../test/support/spawn-node.js";

type Operations = Readonly<Record<string, (...parameters: never[]) => unknown>>;

interface Call {
  readonly id: number;
  readonly name: string;
  readonly parameters: never[];
}

type Response = { readonly id: number } & (
  | { readonly result: unknown }
  | { readonly error: string; readonly code: unknown }
);

export interface Child<Served extends Operations> {
  readonly pid: number | undefined;
  /** Rejects with the message of the error that the operation has thrown, and its {@link refusalOf refusal}. */
  call<Name extends keyof Served>(
    name: Name,
    ...parameters: Parameters<Served[Name]>
  ): Promise<Awaited<ReturnType<Served[Name]>>>;
}

/** Returns a node's reason for an error, such as `busy`. Commands wrap such errors in their own. */
export const refusalOf = (error: unknown): unknown => Object(Object(error).cause ?? error).code;

/** Runs in the child, which exits with its parent. */
export function serve(operations: Operations): void {
  const respond = (response: Response): void => void process.send?.(response);
  process.on("message", async ({ id, name, parameters }: Call) => {
    try {
      respond({ id, result: await operations[name]?.(...parameters) });
    } catch (error) {
      respond({ id, error: messageOf(error), code: refusalOf(error) });
    }
  });
  process.on("disconnect", () => process.exit());
  process.send?.("ready");
}

/** `program` is an entry point in scripts/build/build.mjs. `onExit` is also called when `processes` is closed. */
export async function startChild<Served extends Operations>(
  program: "soak-client" | "soak-proxy",
  processes: Processes,
  onExit: (error: Error) => void,
): Promise<Child<Served>> {
  const child = fork(join(packageRoot(), `dist/scripts/${program}.js`), {
    env: environment(),
    serialization: "advanced",
    stdio: ["ignore", "ignore", "inherit", "ipc"],
  });
  processes.adopt(child);
  child.on("error", onExit).on("exit", (code, signal) => onExit(new Error(`${program} ended with ${code ?? signal}`)));
  await once(child, "message");
  const pending = new Map<number, (response: Response) => void>();
  child.on("message", (response: Response) => pending.get(response.id)?.(response));
  let calls = 0;
  return {
    pid: child.pid,
    async call<Name extends keyof Served>(
      name: Name,
      ...parameters: Parameters<Served[Name]>
    ): Promise<Awaited<ReturnType<Served[Name]>>> {
      calls += 1;
      const id = calls;
      child.send({ id, name, parameters });
      const response = await new Promise<Response>((resolve) => pending.set(id, resolve));
      pending.delete(id);
      if ("error" in response) throw Object.assign(new Error(response.error), { code: response.code });
      return response.result as Awaited<ReturnType<Served[Name]>>;
    },
  };
}
