/** Starts abrupt clients at a fixed rate, and then checks that the node and its console are unharmed. */

import { readdirSync, readlinkSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import { RIGHTS } from "../../../../src/node/security/rights.js";
import { eventually } from "../../../support/polling.js";
import { RandomStream } from "../../../support/random-stream.js";
import { type Client, openIdleSession, runGrpcClient, runHttpClient } from "./clients.js";
import { CONSOLE_PATHS, consoleRequest, HTTP_PATHS, httpRequest, RPC_PATHS, rpcMessage } from "./requests.js";
import type { Target } from "./target.js";

export interface CampaignOptions {
  /** Determines every choice of the clients, but not their timing relative to the server. */
  readonly seed: number;
  /** New connections per second. */
  readonly rate: number;
  isOver(connections: number): boolean;
}

export interface CampaignReport {
  readonly connections: number;
  readonly requests: number;
  readonly freezes: number;
  /** The routes that a short campaign did not get to. */
  readonly unusedRoutes: readonly string[];
  readonly problems: readonly string[];
}

/** Most canceled console requests cost a new worker process, so the console gets only one client in this many. */
const CONSOLE_EVERY = 50;
const FREEZE_CHANCE = 0.1;
/** Idle workers of the console keep sockets open. */
const SPARE_SOCKETS = 4;

class Clients {
  requests = 0;
  freezes = 0;
  readonly unusedRoutes = new Set([...RPC_PATHS, ...HTTP_PATHS, ...CONSOLE_PATHS]);
  readonly #target: Target;
  readonly #turns = new Map<readonly string[], number>();
  #isFrozen = false;

  constructor(target: Target) {
    this.#target = target;
  }

  async run(number: number, random: RandomStream): Promise<void> {
    const target = this.#target;
    const { node, tls } = target;
    if (number % CONSOLE_EVERY === 0) {
      const request = consoleRequest(this.#next(CONSOLE_PATHS), target);
      return await runHttpClient({ address: target.console.listen, tls: tls?.stranger, random }, request);
    }
    const whileFrozen = random.chance(FREEZE_CHANCE) ? this.#whileFrozen : undefined;
    const anyone = tls?.[random.pick(["admin", "reader", "node", "stranger"] as const)];
    if (random.chance(0.2)) {
      const request = httpRequest(this.#next(HTTP_PATHS));
      return await runHttpClient({ address: node.http, tls: anyone, random, whileFrozen }, request);
    }
    // A health check or a port scan that reaches the peer-to-peer port.
    if (random.chance(0.03))
      return await runHttpClient({ address: node.listen, tls: undefined, random }, httpRequest("/"));
    const path = this.#next(RPC_PATHS);
    const paths = [
      path,
      ...Array.from({ length: random.integer(0, 3) }, () => random.pick([path, random.pick(RPC_PATHS)])),
    ];
    this.requests += paths.length - 1;
    const caller = random.chance(0.8) ? this.#permittedCaller(path) : { address: node.grpc, tls: anyone };
    const calls = paths.map((each) => ({ path: each, message: rpcMessage(each, target, random) }));
    await runGrpcClient({ ...caller, random, whileFrozen }, calls);
  }

  /** Takes the routes in turn, so that even a short campaign uses all of them. */
  #next(paths: readonly string[]): string {
    const turn = this.#turns.get(paths) ?? 0;
    this.#turns.set(paths, turn + 1);
    const path = paths[turn % paths.length] ?? "";
    this.unusedRoutes.delete(path);
    this.requests += 1;
    return path;
  }

  #permittedCaller(path: string): Pick<Client, "address" | "tls"> {
    const { node, tls, adminSocket } = this.#target;
    const roles = RIGHTS[path] ?? { admin: "all" };
    if ("admin" in roles) return { address: node.grpc, tls: tls?.admin };
    return "node" in roles ? { address: node.grpc, tls: tls?.node } : { address: adminSocket, tls: undefined };
  }

  readonly #whileFrozen = async (action: () => Promise<void>): Promise<void> => {
    if (this.#isFrozen) return await action();
    const { process: child } = this.#target.node;
    this.#isFrozen = true;
    this.freezes += 1;
    child.kill("SIGSTOP");
    await action().finally(() => {
      child.kill("SIGCONT");
      this.#isFrozen = false;
    });
  };
}

export async function runCampaign(target: Target, { seed, rate, isOver }: CampaignOptions): Promise<CampaignReport> {
  const bystander = await openIdleSession({ address: target.node.grpc, tls: target.tls?.reader });
  const processes = Object.entries(target.pids).map(([name, pid]) => ({ name, pid, sockets: socketsOf(pid) ?? 0 }));
  const exited = () => processes.filter(({ pid }) => socketsOf(pid) === undefined);
  const clients = new Clients(target);
  const running = new Set<Promise<void>>();
  const problems: string[] = [];
  let connections = 0;
  for (; !isOver(connections) && (connections % rate > 0 || exited().length === 0); connections += 1) {
    const client: Promise<void> = clients
      .run(connections, new RandomStream(seed, `client ${connections}`))
      .catch((error: unknown) => void problems.push(`a client failed: ${error}`))
      .finally(() => running.delete(client));
    running.add(client);
    if (connections % rate === 0) target.appendLine();
    await sleep(1000 / rate);
  }
  await Promise.all(running);

  for (const { name, pid, sockets } of processes) {
    await eventually(async () => {
      const seen = socketsOf(pid) ?? 0;
      return seen <= sockets + SPARE_SOCKETS ? { found: true, seen } : { seen };
    }).catch(() => problems.push(`the ${name} has ${socketsOf(pid)} sockets open, and had ${sockets} at the start`));
  }
  if (bystander.closed || bystander.destroyed) problems.push("the node closed the connection of a well-behaved client");
  bystander.destroy();
  const queryProblem = await target.queryProblem();
  if (queryProblem !== undefined) problems.push(queryProblem);
  problems.push(...exited().map(({ name }) => `the ${name} exited`));
  // Level 50 is an error. Anything but a JSON line comes from the runtime, such as a stack trace or a warning about too many listeners.
  const errors = target.node.log().match(/^(?:[^{\n].*|.*"level":50.*)$/gm) ?? [];
  problems.push(...errors.slice(0, 20).map((line) => `the node logged: ${line.slice(0, 1000)}`));
  const { requests, freezes, unusedRoutes } = clients;
  return { connections, requests, freezes, unusedRoutes: [...unusedRoutes], problems };
}

/** Counts the open sockets of a process. Returns undefined if it has exited. */
function socketsOf(pid: number): number | undefined {
  const directory = `/proc/${pid}/fd`;
  const orUndefined = <Value>(read: () => Value): Value | undefined => {
    try {
      return read();
    } catch {
      return undefined;
    }
  };
  const descriptors = orUndefined(() => readdirSync(directory));
  return descriptors?.filter((name) => orUndefined(() => readlinkSync(`${directory}/${name}`))?.startsWith("socket:"))
    .length;
}
