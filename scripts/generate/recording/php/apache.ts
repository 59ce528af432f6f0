/** Apache httpd. It serves static files, and balances the other requests over the PHP-FPM instances. */

import { freePort } from "../../../../test/support/ports.js";
import { acceptsConnections } from "../harness/service.js";
import type { Workspace } from "../harness/workspace.js";

export const PROXY_LOG = "apache2/error.log";

const MODULES = [
  "mpm_event",
  "authz_core",
  "mime",
  "remoteip",
  "rewrite",
  "proxy",
  "proxy_fcgi",
  "proxy_balancer",
  "lbmethod_byrequests",
  "slotmem_shm",
];

interface Backend {
  readonly name: string;
  readonly port: number;
}

export interface Apache {
  readonly port: number;
  /** Rewrites the configuration and reloads it gracefully. */
  readonly reload: (backends: readonly Backend[]) => void;
}

function configuration(workspace: Workspace, port: number, backends: readonly Backend[]): string {
  const modules = MODULES.map((name) => `LoadModule ${name}_module /usr/lib/apache2/modules/mod_${name}.so`);
  const members = backends.map((backend) => `BalancerMember fcgi://127.0.0.1:${backend.port} route=${backend.name}`);
  // All instances share one machine, so the path of the script depends on the instance that was chosen.
  const script = `${workspace.directory("srv")}/%{reqenv:BALANCER_WORKER_ROUTE}/current/public/index.php`;
  return String.raw`${modules.join("\n")}
ServerName shop.example.com
Listen 127.0.0.1:${port}
DefaultRuntimeDir ${workspace.directory("run")}
PidFile ${workspace.file("run/apache2.pid")}
TypesConfig /dev/null
AddType text/css .css
DocumentRoot ${workspace.directory("www")}
RemoteIPHeader X-Forwarded-For

LogLevel warn
ErrorLog ${workspace.logFile(PROXY_LOG)}
CustomLog ${workspace.logFile("apache2/access.log")} "%a %l %u %t \"%r\" %>s %b \"%{Referer}i\" \"%{User-Agent}i\""

<Proxy balancer://shop>
  ${members.map((member) => `${member} retry=5`).join("\n  ")}
</Proxy>
ProxyTimeout 20
ProxyFCGISetEnvIf true SCRIPT_FILENAME "${script}"
ProxyFCGISetEnvIf true SCRIPT_NAME /index.php
RewriteEngine On
RewriteRule !^/static/ balancer://shop/index.php [proxy]
`;
}

export async function startApache(workspace: Workspace, initialBackends: readonly Backend[]): Promise<Apache> {
  const port = await freePort();
  const configure = (backends: readonly Backend[]): string =>
    workspace.write("etc/apache2.conf", configuration(workspace, port, backends));
  workspace.write("www/static/app.css", "body { margin: 0 }\n");
  const service = workspace.service({
    command: "apache2",
    args: ["-D", "FOREGROUND", "-f", configure(initialBackends)],
    outputFile: workspace.file("run/apache2.out"),
  });
  await service.startUntil(() => acceptsConnections(port));

  return {
    port,
    reload(backends) {
      configure(backends);
      service.signal("SIGUSR1");
    },
  };
}
