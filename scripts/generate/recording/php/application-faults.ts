/** The faults of the PHP stack's application, proxy and third-party API, with their labels. */

import { chmodSync } from "node:fs";
import { freePort } from "../../../../test/support/ports.js";
import type { Fault } from "../harness/stack.js";
import { PROXY_LOG } from "./apache.js";
import { appLogs, deploy, FIRST_RELEASE, NEXT_VERSION, type PhpSystem } from "./php-system.js";
import { DATABASE_LOG } from "./postgres.js";

const CATALOG = "app/Http/Controllers/CatalogController.php";
const CHECKOUT = "app/Http/Controllers/CheckoutController.php";

const DEPLOYMENT_FAULTS: readonly Fault<PhpSystem>[] = [
  {
    name: "wrong-password",
    plan: (system) => ({
      origins: [DATABASE_LOG, ...appLogs(system)],
      cause: /password authentication failed/,
      inject: () => deploy(system.instances, { ...FIRST_RELEASE, settings: { DB_PASSWORD: "previous-password" } }),
    }),
  },
  {
    name: "bad-deploy-one",
    plan({ target }) {
      const edits = [{ file: CATALOG, from: "$product->price_cents", to: "$product->net_price_cents" }];
      return {
        origins: [target.logs.laravel],
        cause: /Undefined property/,
        inject: () => deploy([target], { version: NEXT_VERSION, edits }),
      };
    },
  },
  {
    name: "bad-deploy-all",
    plan(system) {
      const edits = [{ file: CHECKOUT, from: "$payments->charge(", to: "$payments->authorize(" }];
      return {
        origins: appLogs(system),
        cause: /Call to undefined method/,
        inject: () => deploy(system.instances, { version: NEXT_VERSION, edits }),
      };
    },
  },
  {
    name: "memory-limit",
    plan({ instances }) {
      const edits = [{ file: CATALOG, from: "MAX_RESULTS = 20;", to: "MAX_RESULTS = 20_000_000;" }];
      return {
        origins: instances.flatMap(({ logs }) => [logs.laravel, logs.php]),
        cause: /Allowed memory size/,
        inject: () => deploy(instances, { version: NEXT_VERSION, edits }),
      };
    },
  },
  {
    name: "proxy-bad-reload",
    plan: ({ proxy, instances }) => ({
      origins: [PROXY_LOG],
      cause: /Connection refused|failed to make connection to backend|All workers are in error state/,
      async inject() {
        const backends = instances.map(async ({ name }) => ({ name, port: await freePort() }));
        proxy.reload(await Promise.all(backends));
      },
    }),
  },
];

const RUNTIME_FAULTS: readonly Fault<PhpSystem>[] = [
  {
    name: "app-killed",
    plan: ({ target }) => ({
      origins: [...Object.values(target.logs), PROXY_LOG],
      cause: /Connection refused|failed to make connection to backend/,
      inject: () => target.service.kill(),
    }),
  },
  {
    name: "unwritable-directory",
    plan: ({ target, workspace }) => ({
      origins: [target.logs.laravel],
      cause: /Permission denied/,
      async inject() {
        chmodSync(target.invoiceDirectory, 0o555);
        workspace.onClose(() => chmodSync(target.invoiceDirectory, 0o755));
      },
    }),
  },
  {
    name: "payment-api-fails",
    plan: (system) => ({
      origins: appLogs(system),
      cause: /status code 503|service_unavailable/,
      async inject() {
        system.payments.state = "unavailable";
      },
    }),
  },
  {
    name: "payment-api-hangs",
    plan: (system) => ({
      origins: appLogs(system),
      cause: /cURL error 28|Operation timed out/,
      async inject() {
        system.payments.state = "hanging";
      },
    }),
  },
];

export const APPLICATION_FAULTS = [...DEPLOYMENT_FAULTS, ...RUNTIME_FAULTS];
