/** MariaDB with the shop's schema, an error log and a slow query log. */

import { freePort } from "../../../../test/support/ports.js";
import type { Service } from "../harness/service.js";
import type { Workspace } from "../harness/workspace.js";
import { PRODUCT_COUNT } from "../shop/requests.js";

export const ERROR_LOG = "mysql/error.log";
export const SLOW_LOG = "mysql/mariadb-slow.log";
export const DATABASE_PASSWORD = "example-password";

const SCHEMA = `
CREATE DATABASE shop;
USE shop;
CREATE TABLE products (id INT PRIMARY KEY, name VARCHAR(80), description TEXT, price_cents INT, stock INT);
CREATE TABLE reviews (product_id INT, author VARCHAR(80), body TEXT, KEY (product_id));
CREATE TABLE cart_items (id SERIAL, product_id INT, quantity INT);
CREATE TABLE orders (id SERIAL, product_id INT, total_cents INT, charge_id VARCHAR(40));
INSERT INTO products
  SELECT seq, CONCAT(ELT(seq % 3 + 1, 'mug ', 'lamp ', 'chair '), seq), 'Blue', 500 + seq * 10, 1000
  FROM seq_1_to_${PRODUCT_COUNT};
INSERT INTO reviews SELECT id, IF(id % 10 = 0, NULL, 'Sam Miller'), 'As described' FROM products;
CREATE USER shop@'127.0.0.1' IDENTIFIED BY '${DATABASE_PASSWORD}';
GRANT SELECT, INSERT, UPDATE, DELETE ON shop.* TO shop@'127.0.0.1';
`;

export interface MariaDb {
  readonly port: number;
  readonly service: Service;
  /** Runs statements as the administrator. */
  readonly execute: (sql: string) => Promise<void>;
  /** Runs statements in a session that then stays open. */
  readonly openSession: (sql: string) => void;
}

function configuration(workspace: Workspace, port: number): string {
  return `[client]
socket = ${workspace.file("run/mysqld.sock")}
user = root

[mysqld]
datadir = ${workspace.directory("mysql")}
socket = ${workspace.file("run/mysqld.sock")}
tmpdir = ${workspace.directory("tmp")}
bind-address = 127.0.0.1
port = ${port}
skip-name-resolve
log_error = ${workspace.logFile(ERROR_LOG)}
slow_query_log = 1
slow_query_log_file = ${workspace.logFile(SLOW_LOG)}
long_query_time = 1
lock_wait_timeout = 5
innodb_lock_wait_timeout = 5
innodb_buffer_pool_size = 32M
innodb_log_file_size = 8M
`;
}

export async function startMariaDb(workspace: Workspace): Promise<MariaDb> {
  const port = await freePort();
  const defaults = `--defaults-file=${workspace.write("etc/my.cnf", configuration(workspace, port))}`;
  const outputFile = workspace.file("run/mariadb.out");
  await workspace.run("mariadb-install-db", [
    defaults,
    "--auth-root-authentication-method=normal",
    "--skip-test-db",
    "--slow-query-log=0",
    `--log-error=${workspace.file("run/mariadb-install.out")}`,
  ]);

  const execute = (sql: string): Promise<void> => workspace.run("mariadb", [defaults, "--execute", sql]);
  const service = workspace.service({ command: "mariadbd", args: [defaults], outputFile });
  await service.startUntil(() =>
    execute("SELECT 1").then(
      () => true,
      () => false,
    ),
  );
  await execute(SCHEMA);

  const openSession = (sql: string): void =>
    workspace.service({ command: "mariadb", args: [defaults, "shop"], outputFile, input: `${sql};\n` }).start();
  return { port, service, execute, openSession };
}
