/** A real nginx on loopback, with one virtual host and access log per node. */

import { spawn } from "node:child_process";
import { writeFileSync } from "node:fs";
import { Agent, get } from "node:http";
import { join } from "node:path";
import { freePort, type Processes } from "../../../test/support/node-process.js";
import { eventually } from "../../../test/support/polling.js";

export interface Nginx {
  /** Returns the timestamp of the request's log line, in Unix milliseconds. The status is 500 with `?fails=1`. */
  request(host: string, path: string): Promise<number>;
  reopenLogs(): void;
}

/** `logs` has the path of each host's access log. Closing `processes` stops the server. */
export async function startNginx(processes: Processes, logs: ReadonlyMap<string, string>): Promise<Nginx> {
  const port = await freePort();
  const listen = `listen 127.0.0.1:${port};`;
  const config = [
    "daemon off; master_process off; pid nginx.pid; events {}",
    // A user namespace has no other user who could own the temporary directory.
    ...(process.getuid?.() === 0 ? ["user root;"] : []),
    "http { access_log off; keepalive_timeout 1d;",
    ...["client_body", "proxy", "fastcgi", "uwsgi", "scgi"].map((module) => `${module}_temp_path nginx-temp;`),
    `server { ${listen} return 204; }`,
    ...[...logs].map(
      ([host, path]) =>
        `server { ${listen} server_name ${host}; access_log "${path}"; if ($arg_fails) { return 500 no; } return 200 ok; }`,
    ),
    "}",
  ];
  writeFileSync(join(processes.directory, "nginx.conf"), config.join("\n"));
  const child = spawn("nginx", ["-p", processes.directory, "-c", "nginx.conf", "-e", "stderr"], {
    stdio: ["ignore", "ignore", "inherit"],
  });
  processes.adopt(child);
  const agent = new Agent({ keepAlive: true, maxSockets: 8 });
  // nginx reads the clock once per event loop iteration, so the header and the log line have the same time.
  const request: Nginx["request"] = (host, path) =>
    new Promise((resolve, reject) => {
      get({ host: "127.0.0.1", port, path, agent, headers: { host } }, (response) =>
        resolve(Date.parse(response.resume().headers.date ?? "")),
      ).on("error", reject);
    });
  await eventually(() =>
    request("unlogged", "/").then(
      (found) => ({ found, seen: "" }),
      (error: Error) => ({ seen: error.message }),
    ),
  );
  return { request, reopenLogs: () => child.kill("SIGUSR1") };
}
