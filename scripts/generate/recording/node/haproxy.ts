/** HAProxy with health checks. It logs through rsyslog, as on Debian. */

import { once } from "node:events";
import { existsSync } from "node:fs";
import { connect } from "node:net";
import { freePort } from "../../../../test/support/ports.js";
import type { Workspace } from "../harness/workspace.js";

export const PROXY_LOG = "haproxy/haproxy.log";

interface Backend {
  readonly name: string;
  readonly port: number;
}

export interface Haproxy {
  readonly port: number;
  /** Rewrites the configuration and reloads it gracefully. */
  readonly reload: (backends: readonly Backend[]) => void;
  readonly setState: (backend: Backend, state: "maint" | "ready") => Promise<void>;
}

/** Returns the path of the syslog socket. */
async function startSyslog(workspace: Workspace): Promise<string> {
  const socket = workspace.file("run/log.sock");
  const configuration = `global(localHostname="lb-1")
module(load="imuxsock" SysSock.Use="off")
input(type="imuxsock" Socket="${socket}")
local0.* ${workspace.logFile(PROXY_LOG)}
`;
  const args = ["-n", "-i", "NONE", "-f", workspace.write("etc/rsyslog.conf", configuration)];
  const service = workspace.service({ command: "rsyslogd", args, outputFile: workspace.file("run/rsyslog.out") });
  await service.startUntil(() => existsSync(socket));
  return socket;
}

export async function startHaproxy(workspace: Workspace, initialBackends: readonly Backend[]): Promise<Haproxy> {
  const port = await freePort();
  const syslogSocket = await startSyslog(workspace);
  const adminSocket = workspace.file("run/haproxy.sock");
  const configuration = (backends: readonly Backend[]): string => `global
  log ${syslogSocket} local0
  stats socket ${adminSocket} level admin
  maxconn 500

defaults
  log global
  mode http
  option httplog
  option dontlognull
  option redispatch
  retries 3
  timeout connect 5s
  timeout client 30s
  timeout server 15s

frontend www
  bind 127.0.0.1:${port}
  http-request set-src hdr(x-forwarded-for)
  default_backend shop

backend shop
  balance roundrobin
  option httpchk GET /healthz
${backends.map((backend) => `  server ${backend.name} 127.0.0.1:${backend.port} check`).join("\n")}
`;
  const args = ["-W", "-f", workspace.write("etc/haproxy.cfg", configuration(initialBackends))];
  const service = workspace.service({ command: "haproxy", args, outputFile: workspace.file("run/haproxy.out") });
  await service.startUntil(() => existsSync(adminSocket));

  return {
    port,
    reload(backends) {
      workspace.write("etc/haproxy.cfg", configuration(backends));
      service.signal("SIGUSR2");
    },
    async setState(backend, state) {
      const socket = connect(adminSocket).resume();
      socket.write(`set server shop/${backend.name} state ${state}\n`);
      await once(socket, "close");
    },
  };
}
