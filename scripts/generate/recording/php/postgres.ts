/** PostgreSQL with the shop's schema, and Debian's log line prefix. */

import { readFileSync } from "node:fs";
import { freePort } from "../../../../test/support/ports.js";
import type { Service } from "../harness/service.js";
import type { Workspace } from "../harness/workspace.js";
import { PRODUCT_COUNT } from "../shop/requests.js";

export const POSTGRES_BIN = "/usr/lib/postgresql/15/bin";
export const DATABASE_LOG = "postgresql/postgresql-15-main.log";
export const DATABASE_PASSWORD = "example-password";
export const MAX_CONNECTIONS = 25;

const SCHEMA = `
CREATE TABLE products (id int PRIMARY KEY, name text, description text, price_cents int, stock int);
CREATE TABLE reviews (product_id int, author text, body text);
CREATE TABLE orders (id serial PRIMARY KEY, product_id int, total_cents int, charge_id text);
INSERT INTO products
  SELECT n, (ARRAY['mug ', 'lamp ', 'chair '])[n % 3 + 1] || n, 'Blue', 500 + n * 10, 1000
  FROM generate_series(1, ${PRODUCT_COUNT}) n;
INSERT INTO reviews SELECT id, CASE WHEN id % 10 > 0 THEN 'Sam Miller' END, 'As described' FROM products;
CREATE USER shop PASSWORD '${DATABASE_PASSWORD}';
ALTER USER shop SET statement_timeout = '5s';
CREATE USER reporting;
GRANT ALL ON ALL TABLES IN SCHEMA public TO shop;
GRANT ALL ON ALL SEQUENCES IN SCHEMA public TO shop;
`;

export interface Postgres {
  readonly port: number;
  readonly service: Service;
  readonly acceptsQueries: () => Promise<boolean>;
  /** Runs statements as the superuser. */
  readonly execute: (sql: string) => Promise<void>;
  /** Runs statements in a session that then stays open. */
  readonly openSession: (user: "postgres" | "reporting", sql: string) => void;
}

function configuration(socketDirectory: string, port: number): string {
  return `listen_addresses = '127.0.0.1'
port = ${port}
unix_socket_directories = '${socketDirectory}'
max_connections = ${MAX_CONNECTIONS}
shared_buffers = 16MB
dynamic_shared_memory_type = mmap
log_line_prefix = '%m [%p] %q%u@%d '
log_timezone = 'UTC'
log_min_duration_statement = 1000
log_lock_waits = on
`;
}

export async function startPostgres(workspace: Workspace): Promise<Postgres> {
  const port = await freePort();
  const data = workspace.directory("postgresql");
  const socketDirectory = workspace.directory("run");
  const authentication = ["--auth-local=trust", "--auth-host=scram-sha-256"];
  await workspace.run(`${POSTGRES_BIN}/initdb`, ["--no-sync", "--username=postgres", ...authentication, data]);
  workspace.write("postgresql/postgresql.conf", configuration(socketDirectory, port));

  const outputFile = workspace.logFile(DATABASE_LOG);
  const command = `${POSTGRES_BIN}/postgres`;
  const service = workspace.service({ command, args: ["-D", data], outputFile, stopSignal: "SIGINT" });
  await service.startUntil(() => readFileSync(outputFile, "utf8").includes("ready to accept connections"));

  const psql = `${POSTGRES_BIN}/psql`;
  const connection = (user: string, database = "shop"): string =>
    `host=${socketDirectory} port=${port} user=${user} dbname=${database}`;
  const execute = (sql: string): Promise<void> => workspace.run(psql, ["--command", sql, connection("postgres")]);
  await workspace.run(psql, ["--command", "CREATE DATABASE shop", connection("postgres", "postgres")]);
  await execute(SCHEMA);

  const openSession = (user: string, sql: string): void => {
    const session = { command: psql, args: [connection(user)], input: `${sql};\n` };
    workspace.service({ ...session, outputFile: workspace.file("run/psql.out") }).start();
  };
  const acceptsQueries = (): Promise<boolean> =>
    execute("SELECT 1").then(
      () => true,
      () => false,
    );
  return { port, service, acceptsQueries, execute, openSession };
}
