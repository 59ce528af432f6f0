/** Starts `logmr ui`, and a secured cluster for it. */

import { execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { CLIENT_FILE, type Finished, type NodeProcess, type Processes, runClient } from "./node-process.js";
import { eventually } from "./polling.js";
import { environment } from "./spawn-node.js";

export interface RunningConsole {
  /** The URL that the command prints, which signs a browser in. */
  readonly url: string;
  readonly token: string;
  /** `HOST:PORT` of the listener. */
  readonly listen: string;
  readonly pid: number;
  /** Sends a POST with the token to a route, such as `query`. */
  call(route: string, body?: unknown, init?: RequestInit): Promise<Response>;
  /** Runs a command that a page shows, as the same user. */
  run(command: string): Promise<Finished>;
  stop(): Promise<void>;
}

export async function startConsole(
  processes: Processes,
  args: readonly string[],
  variables: NodeJS.ProcessEnv = {},
): Promise<RunningConsole> {
  const env = { ...environment(), ...variables };
  const child = spawn(process.execPath, [CLIENT_FILE, "ui", "--listen", "127.0.0.1:0", ...args], {
    env,
    stdio: ["ignore", "pipe", "inherit"],
  });
  processes.adopt(child);
  const ended = once(child, "exit");
  const [line] = await Promise.race([
    once(createInterface(child.stdout), "line"),
    ended.then(([code]) => Promise.reject(new Error(`logmr ui ended with ${code}`))),
  ]);
  const { url, listen } = JSON.parse(line);
  const token = new URL(url).hash.slice("#token=".length);
  return {
    ...{ url, listen, token, pid: child.pid ?? 0 },
    call: (route, body = {}, { headers, ...init } = {}) =>
      fetch(new URL(`api/v1/${route}`, url), {
        ...{ method: "POST", body: JSON.stringify(body), ...init },
        headers: { Authorization: `Bearer ${token}`, ...headers },
      }),
    run: (command) =>
      new Promise((resolve) => {
        const script = `logmr() { "$NODE" "$LOGMR" "$@"; }; ${command}`;
        const options = { env: { ...env, NODE: process.execPath, LOGMR: CLIENT_FILE }, maxBuffer: 2 ** 26 };
        const shell = execFile("sh", ["-c", script], options, (_error, stdout, stderr) =>
          resolve({ code: shell.exitCode, stdout, stderr }),
        );
      }),
    async stop() {
      child.kill();
      await ended;
    },
  };
}

/** Starts `logmr demo` in the directory of `processes`, and returns the URL of its console. */
export async function startDemo(processes: Processes): Promise<string> {
  const child = spawn(process.execPath, [CLIENT_FILE, "demo", "--listen", "127.0.0.1:0"], {
    cwd: processes.directory,
    env: environment(),
    stdio: ["ignore", "pipe", "inherit"],
  });
  processes.adopt(child);
  for await (const line of createInterface(child.stdout))
    if (line.startsWith("Console: ")) return line.slice("Console: ".length);
  throw new Error("logmr demo printed no URL");
}

export interface SecuredCluster {
  readonly nodes: Readonly<Record<string, NodeProcess>>;
  /** Signs a user in, with flags of `logmr cluster token`. Returns the environment in which to run as that user. */
  signIn(user: string, ...grant: readonly string[]): Promise<NodeJS.ProcessEnv>;
}

/** Starts one node per entry of `flagsByName`, and waits until the first has admitted all others. */
export async function startSecuredCluster(
  processes: Processes,
  flagsByName: Readonly<Record<string, readonly string[]>>,
  nodeVariables: NodeJS.ProcessEnv = {},
): Promise<SecuredCluster> {
  const [firstName = "", ...others] = Object.keys(flagsByName);
  const dataDir = (name: string): readonly string[] => ["--data-dir", join(processes.directory, `data-${name}`)];
  const start = (name: string, ...flags: readonly string[]): Promise<NodeProcess> =>
    processes.node(
      ["--name", name, "--threads", "1", ...dataDir(name), ...flags, ...(flagsByName[name] ?? [])],
      undefined,
      nodeVariables,
    );
  const token = async (...flags: readonly string[]): Promise<string> =>
    (await runClient(["cluster", "token", ...dataDir(firstName), ...flags])).stdout.trim();
  const first = await start(firstName, "--new-cluster");
  const joined = await Promise.all(
    others.map(async (name) => [name, await start(name, "--join", first.listen, "--token", await token())]),
  );
  await eventually(async () => {
    const { stdout } = await runClient(["members", ...dataDir(firstName)]);
    return { found: stdout.match(/"state": ?"alive"/g)?.length === others.length + 1 || undefined, seen: stdout };
  });
  return {
    nodes: { [firstName]: first, ...Object.fromEntries(joined) },
    async signIn(user, ...grant) {
      const variables = {
        XDG_CONFIG_HOME: join(processes.directory, user),
        XDG_DATA_HOME: join(processes.directory, "none"),
      };
      const { code, stderr } = await runClient(
        ["login", first.listen, "--token", await token("--user", user, ...grant)],
        variables,
      );
      if (code !== 0) throw new Error(stderr);
      return variables;
    },
  };
}
