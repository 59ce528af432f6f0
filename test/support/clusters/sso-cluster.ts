/** Two secured nodes, an identity provider, and a console at which people sign in. */

import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { startConsole, startSecuredCluster } from "../console-process.js";
import { freePort, type Processes, runClient } from "../node-process.js";
import { CLIENT_SECRET, startIdentityProvider } from "../servers/identity-provider.js";

export async function startSsoCluster(processes: Processes) {
  const at = (name: string): string => join(processes.directory, name);
  for (const team of ["shop", "billing"]) {
    mkdirSync(at(`pods/${team}`), { recursive: true });
    const record = { time: new Date().toISOString(), level: "error", message: `text of ${team}` };
    writeFileSync(at(`pods/${team}/app.log`), `${JSON.stringify(record)}\n`);
  }
  const [consolePort, cliPort] = [await freePort(), await freePort()];
  const url = `http://127.0.0.1:${consolePort}/`;
  const [provider, cluster] = await Promise.all([
    startIdentityProvider({ console: `${url}sso/callback`, cli: `http://localhost:${cliPort}/sso/callback` }),
    startSecuredCluster(processes, {
      one: ["--logs", `pods=${at("pods")}`],
      two: [],
    }),
  ]);
  writeFileSync(at("secret"), `${CLIENT_SECRET}\n`);
  writeFileSync(
    at("sso.yaml"),
    `issuer: ${provider.issuer}
client_id: console
cli_client_id: cli
cli_port: ${cliPort}
groups:
  shop: {roles: [read, submit], sources: ["pods:shop/**"]}
  billing: {roles: [read, submit], sources: ["pods:billing/**"]}
`,
  );
  const admin = (...words: readonly string[]) => runClient([...words, "--data-dir", at("data-one")]);
  const applied = await admin("cluster", "sso", "apply", at("sso.yaml"));
  const fingerprint = /--fingerprint (\w+)/.exec(applied.stdout)?.[1];
  if (fingerprint === undefined) throw new Error(applied.stderr);
  const [one, two] = [cluster.nodes.one?.listen ?? "", cluster.nodes.two?.listen ?? ""];
  const ssoFlags = ["--sso", two, "--fingerprint", fingerprint, "--sso-secret-file", at("secret")];
  // The console's own user may read everything, which must not help the people who sign in.
  const flags = ["--listen", `127.0.0.1:${consolePort}`, "--token-file", at("token"), "--data-dir", at("data-one")];
  await startConsole(processes, [...ssoFlags, ...flags]);
  const audit = (): { name: string; call: string; outcome: string; sql: string; reason: string }[] =>
    ["one", "two"]
      .flatMap((name) => readFileSync(at(`data-${name}/audit.log`), { encoding: "utf8", flag: "a+" }).split("\n"))
      .flatMap((line) => (line === "" ? [] : JSON.parse(line)));
  return { ...cluster, provider, url, fingerprint, one, two, at, admin, audit };
}
