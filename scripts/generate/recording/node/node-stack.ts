/** Two or three Express instances with MariaDB, behind HAProxy. The application is in `app/`, and logs with pino or winston. */

import type { Stack } from "../harness/stack.js";
import { drawShopRequest } from "../shop/requests.js";
import { CHANGES } from "./changes.js";
import { FAULTS } from "./faults.js";
import { installLibraries } from "./libraries.js";
import { type NodeSystem, startNodeSystem } from "./node-system.js";

export const nodeStack: Stack<NodeSystem> = {
  programs: [
    { file: "haproxy", debianPackage: "haproxy" },
    { file: "rsyslogd", debianPackage: "rsyslog" },
    { file: "mariadbd", debianPackage: "mariadb-server" },
    { file: "mariadb-install-db", debianPackage: "mariadb-server" },
    { file: "mariadb", debianPackage: "mariadb-client" },
  ],
  prepare: installLibraries,
  start: startNodeSystem,
  drawRequest: drawShopRequest,
  faults: FAULTS,
  changes: CHANGES,
};
