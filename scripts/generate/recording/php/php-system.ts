/** Starts the servers of the PHP stack, and deploys releases to them. */

import { setTimeout as sleep } from "node:timers/promises";
import type { SeededRandom } from "../../../../src/base/seeded-random.js";
import { freePort } from "../../../../test/support/ports.js";
import { drawOne } from "../harness/draw.js";
import type { RunningSystem } from "../harness/stack.js";
import type { Workspace } from "../harness/workspace.js";
import { type PaymentApi, startPaymentApi } from "../shop/payment-api.js";
import type { Release } from "../shop/release.js";
import { type Apache, startApache } from "./apache.js";
import { Instance } from "./instance.js";
import { DATABASE_PASSWORD, type Postgres, startPostgres } from "./postgres.js";
import { type Redis, startRedis } from "./redis.js";

export const FIRST_RELEASE: Release = { version: "5.1.2" };
export const NEXT_VERSION = "5.2.0";
/** The time between two instances in a rolling restart. */
export const ROLLOUT_PAUSE_MS = 3_000;

export interface PhpSystem extends RunningSystem {
  readonly workspace: Workspace;
  readonly database: Postgres;
  readonly cache: Redis;
  readonly proxy: Apache;
  readonly payments: PaymentApi;
  readonly instances: readonly Instance[];
  /** The instance for a fault that affects only one. */
  readonly target: Instance;
}

export async function startPhpSystem(workspace: Workspace, random: SeededRandom): Promise<PhpSystem> {
  const database = await startPostgres(workspace);
  const cache = await startRedis(workspace);
  const payments = await startPaymentApi(workspace);

  const settings = {
    DB_PORT: String(database.port),
    DB_PASSWORD: DATABASE_PASSWORD,
    REDIS_PORT: String(cache.port),
    PAYMENT_URL: payments.url,
  };
  const instances: Instance[] = [];
  const count = random.between(2, 3);
  for (let number = 1; number <= count; number += 1) {
    const instance = new Instance(workspace, `web-${number}`, await freePort(), settings);
    instance.install(FIRST_RELEASE);
    await instance.restart();
    instances.push(instance);
  }

  const proxy = await startApache(workspace, instances);
  const target = drawOne(random, instances);
  return { app: "laravel", port: proxy.port, workspace, database, cache, proxy, payments, instances, target };
}

/** Deploys to one instance at a time, with a graceful reload of PHP-FPM. */
export async function deploy(instances: readonly Instance[], release: Release): Promise<void> {
  for (const instance of instances) {
    instance.install(release);
    instance.reload();
    await sleep(ROLLOUT_PAUSE_MS);
  }
}

export function appLogs({ instances }: PhpSystem): string[] {
  return instances.map(({ logs }) => logs.laravel);
}
