/** Starts the servers of the Node.js stack, and deploys releases to them. */

import { cp } from "node:fs/promises";
import { setTimeout as sleep } from "node:timers/promises";
import type { SeededRandom } from "../../../../src/base/seeded-random.js";
import { freePort } from "../../../../test/support/ports.js";
import { drawOne } from "../harness/draw.js";
import type { RunningSystem } from "../harness/stack.js";
import type { Workspace } from "../harness/workspace.js";
import { type PaymentApi, startPaymentApi } from "../shop/payment-api.js";
import type { Release } from "../shop/release.js";
import { type Haproxy, startHaproxy } from "./haproxy.js";
import { Instance } from "./instance.js";
import { LIBRARIES } from "./libraries.js";
import { DATABASE_PASSWORD, type MariaDb, startMariaDb } from "./mariadb.js";

export const FIRST_RELEASE: Release = { version: "2.7.3" };
export const NEXT_VERSION = "2.8.0";
/** The time between two instances in a rolling restart. */
export const ROLLOUT_PAUSE_MS = 2_000;

export interface NodeSystem extends RunningSystem {
  readonly database: MariaDb;
  readonly proxy: Haproxy;
  readonly payments: PaymentApi;
  readonly instances: readonly Instance[];
  /** The instance for a fault that affects only one. */
  readonly target: Instance;
}

export async function startNodeSystem(workspace: Workspace, random: SeededRandom): Promise<NodeSystem> {
  const logger = drawOne(random, ["pino", "winston"]);
  const database = await startMariaDb(workspace);
  const payments = await startPaymentApi(workspace);
  await cp(LIBRARIES, workspace.directory("srv/node_modules"), { recursive: true });

  const settings = {
    LOGGER: logger,
    DB_PORT: String(database.port),
    DB_PASSWORD: DATABASE_PASSWORD,
    PAYMENT_URL: payments.url,
  };
  const instances: Instance[] = [];
  const count = random.between(2, 3);
  for (let number = 1; number <= count; number += 1) {
    const instance = new Instance(workspace, `app-${number}`, await freePort(), settings);
    instance.install(FIRST_RELEASE);
    await instance.restart();
    instances.push(instance);
  }

  const proxy = await startHaproxy(workspace, instances);
  const target = drawOne(random, instances);
  return { app: `express-${logger}`, port: proxy.port, database, proxy, payments, instances, target };
}

/** Deploys to one instance at a time, which is out of the proxy's rotation while it restarts. */
export async function deploy(system: NodeSystem, release: Release, instances = system.instances): Promise<void> {
  for (const instance of instances) {
    await system.proxy.setState(instance, "maint");
    instance.install(release);
    await instance.restart();
    await system.proxy.setState(instance, "ready");
    await sleep(ROLLOUT_PAUSE_MS);
  }
}
