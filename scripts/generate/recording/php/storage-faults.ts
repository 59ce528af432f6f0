/** The faults of the PHP stack's database and cache, with their labels. */

import { chmodSync } from "node:fs";
import type { Fault } from "../harness/stack.js";
import { appLogs, type PhpSystem } from "./php-system.js";
import { DATABASE_LOG, MAX_CONNECTIONS } from "./postgres.js";
import { CACHE_LOG } from "./redis.js";

const DATABASE_FAULTS: readonly Fault<PhpSystem>[] = [
  {
    name: "db-stopped",
    plan: ({ database }) => ({
      origins: [DATABASE_LOG],
      cause: /received fast shutdown|system is shut down|administrator command/,
      inject: () => database.service.stop(),
    }),
  },
  {
    name: "db-killed",
    plan: (system) => ({
      origins: [DATABASE_LOG, ...appLogs(system)],
      cause: /Connection refused|unexpected postmaster exit/,
      async inject() {
        const { database, workspace } = system;
        await database.service.kill();
        // Only a new server releases the shared memory of the killed one.
        workspace.onClose(() => database.service.startUntil(database.acceptsQueries));
      },
    }),
  },
  {
    name: "db-max-connections",
    plan: ({ database }) => ({
      origins: [DATABASE_LOG],
      cause: /remaining connection slots|too many clients/,
      async inject() {
        for (let session = 0; session < MAX_CONNECTIONS; session += 1) database.openSession("reporting", "SELECT 1");
      },
    }),
  },
  {
    name: "db-lock",
    plan: ({ database }) => ({
      origins: [DATABASE_LOG],
      cause: /statement timeout|still waiting for/,
      inject: async () => database.openSession("postgres", "BEGIN; LOCK TABLE orders"),
    }),
  },
  {
    name: "db-read-only",
    plan: (system) => ({
      origins: [DATABASE_LOG, ...appLogs(system)],
      cause: /read-only transaction|Read only sql transaction/,
      inject: () => system.database.execute("ALTER DATABASE shop SET default_transaction_read_only = on"),
    }),
  },
  {
    name: "column-dropped",
    plan: (system) => ({
      origins: [DATABASE_LOG, ...appLogs(system)],
      cause: /does not exist|Undefined column/,
      inject: () => system.database.execute("ALTER TABLE products DROP COLUMN description"),
    }),
  },
  {
    name: "table-dropped",
    plan: (system) => ({
      origins: [DATABASE_LOG, ...appLogs(system)],
      cause: /does not exist|Undefined table/,
      inject: () => system.database.execute("DROP TABLE orders"),
    }),
  },
];

const CACHE_FAULTS: readonly Fault<PhpSystem>[] = [
  {
    name: "cache-stopped",
    plan: ({ cache }) => ({
      origins: [CACHE_LOG],
      cause: /Received SIGTERM|User requested shutdown|ready to exit/,
      inject: () => cache.service.stop(),
    }),
  },
  {
    name: "cache-out-of-memory",
    plan: (system) => ({
      origins: [CACHE_LOG, ...appLogs(system)],
      cause: /OOM command not allowed|maxmemory/,
      async inject() {
        await system.cache.execute("CONFIG", "SET", "maxmemory", "8mb");
        await system.cache.execute("SETRANGE", "export", String(16 * 1024 * 1024), "x");
      },
    }),
  },
  {
    name: "cache-cannot-save",
    plan: ({ cache, workspace }) => ({
      origins: [CACHE_LOG],
      cause: /Failed opening the temp RDB file|Background saving error|MISCONF/,
      async inject() {
        chmodSync(cache.dataDirectory, 0o555);
        workspace.onClose(() => chmodSync(cache.dataDirectory, 0o755));
        await cache.execute("BGSAVE");
      },
    }),
  },
];

export const STORAGE_FAULTS = [...DATABASE_FAULTS, ...CACHE_FAULTS];
