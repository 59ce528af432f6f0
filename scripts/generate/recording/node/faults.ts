/** The faults of the Node.js stack, with their labels. */

import { setTimeout as sleep } from "node:timers/promises";
import { freePort } from "../../../../test/support/ports.js";
import type { Fault } from "../harness/stack.js";
import { PROXY_LOG } from "./haproxy.js";
import { ERROR_LOG, SLOW_LOG } from "./mariadb.js";
import { deploy, FIRST_RELEASE, NEXT_VERSION, type NodeSystem } from "./node-system.js";

const MAX_CONNECTIONS = 10;
const RESTART_DELAY_MS = 5_000;

const appLogs = ({ instances }: NodeSystem): string[] => instances.map(({ log }) => log);

const DATABASE_FAULTS: readonly Fault<NodeSystem>[] = [
  {
    name: "db-stopped",
    plan: ({ database }) => ({
      origins: [ERROR_LOG],
      cause: /Normal shutdown|Shutdown complete/,
      inject: () => database.service.stop(),
    }),
  },
  {
    name: "db-killed",
    plan: (system) => ({
      origins: [ERROR_LOG, ...appLogs(system)],
      cause: /ECONNREFUSED|Connection lost/,
      inject: () => system.database.service.kill(),
    }),
  },
  {
    name: "db-read-only",
    plan: (system) => ({
      origins: [ERROR_LOG, ...appLogs(system)],
      cause: /--read-only option/,
      inject: () => system.database.execute("SET GLOBAL read_only = 1"),
    }),
  },
  {
    name: "column-dropped",
    plan: (system) => ({
      origins: [ERROR_LOG, ...appLogs(system)],
      cause: /Unknown column|ER_BAD_FIELD_ERROR/,
      inject: () => system.database.execute("ALTER TABLE shop.products DROP COLUMN description"),
    }),
  },
  {
    name: "db-lock",
    plan: (system) => ({
      origins: [ERROR_LOG, SLOW_LOG, ...appLogs(system)],
      cause: /Lock wait timeout|ER_LOCK_WAIT_TIMEOUT/,
      inject: async () => system.database.openSession("BEGIN; UPDATE products SET stock = stock + 1"),
    }),
  },
  {
    name: "db-max-connections",
    plan: (system) => ({
      origins: [ERROR_LOG],
      cause: /Too many connections|ER_CON_COUNT_ERROR/,
      async inject() {
        for (let session = 0; session < MAX_CONNECTIONS + 2; session += 1) system.database.openSession("SELECT 1");
        await sleep(2_000);
        await system.database.execute(`SET GLOBAL max_connections = ${MAX_CONNECTIONS}`);
        // The pools keep their connections until a restart.
        await deploy(system, FIRST_RELEASE);
      },
    }),
  },
];

const DEPLOYMENT_FAULTS: readonly Fault<NodeSystem>[] = [
  {
    name: "wrong-password",
    plan: (system) => ({
      origins: [ERROR_LOG, ...appLogs(system)],
      cause: /Access denied for user|ER_ACCESS_DENIED_ERROR/,
      inject: () => deploy(system, { ...FIRST_RELEASE, settings: { DB_PASSWORD: "previous-password" } }),
    }),
  },
  {
    name: "bad-deploy-one",
    plan(system) {
      const edits = [{ file: "catalog.cjs", from: "product.price_cents / 100", to: "product.price.amount / 100" }];
      return {
        origins: [system.target.log],
        cause: /reading 'amount'/,
        inject: () => deploy(system, { version: NEXT_VERSION, edits }, [system.target]),
      };
    },
  },
  {
    name: "bad-deploy-all",
    plan(system) {
      const edits = [{ file: "checkout.cjs", from: "payments.charge(", to: "payments.createCharge(" }];
      return {
        origins: appLogs(system),
        cause: /createCharge is not a function/,
        inject: () => deploy(system, { version: NEXT_VERSION, edits }),
      };
    },
  },
  {
    name: "crash-loop",
    plan: ({ target }) => ({
      origins: [target.log],
      cause: /Cannot find module|MODULE_NOT_FOUND/,
      async inject() {
        const edits = [{ file: "checkout.cjs", from: '"./payments.cjs"', to: '"@shop/payments"' }];
        target.install({ version: NEXT_VERSION, edits });
        await target.service.stop();
        void target.service.supervise(RESTART_DELAY_MS);
      },
    }),
  },
  {
    name: "proxy-bad-reload",
    plan: ({ proxy, instances }) => ({
      origins: [PROXY_LOG],
      cause: /Connection refused|no server available/,
      async inject() {
        const backends = instances.map(async ({ name }) => ({ name, port: await freePort() }));
        proxy.reload(await Promise.all(backends));
      },
    }),
  },
];

const AVAILABILITY_FAULTS: readonly Fault<NodeSystem>[] = [
  {
    name: "app-killed",
    plan: ({ target }) => ({
      origins: [target.log, PROXY_LOG],
      cause: /is DOWN|Connection refused/,
      inject: () => target.service.kill(),
    }),
  },
  {
    name: "app-frozen",
    plan: ({ target }) => ({
      origins: [target.log, PROXY_LOG],
      cause: /is DOWN|Layer7 timeout/,
      inject: async () => target.service.signal("SIGSTOP"),
    }),
  },
  {
    name: "payment-api-fails",
    plan: (system) => ({
      origins: appLogs(system),
      cause: /Payment API responded with 503/,
      async inject() {
        system.payments.state = "unavailable";
      },
    }),
  },
  {
    name: "payment-api-hangs",
    plan: (system) => ({
      origins: appLogs(system),
      cause: /TimeoutError|aborted due to timeout/,
      async inject() {
        system.payments.state = "hanging";
      },
    }),
  },
];

export const FAULTS = [...DATABASE_FAULTS, ...DEPLOYMENT_FAULTS, ...AVAILABILITY_FAULTS];
