/** Third-party clients query a secured cluster with the output of `logmr login --files`, following docs/security.md. */

import { execFile, spawn, spawnSync } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, expect, test } from "vitest";
import { freePort, type NodeProcess, Processes, runClient } from "../../support/node-process.js";
import { eventually } from "../../support/polling.js";

const processes = new Processes();
const { directory } = processes;
const files = join(directory, "files");
let node: NodeProcess;
/** The TLS server name. */
let name: string;

beforeAll(async () => {
  const dataDir = join(directory, "data");
  node = await processes.node(["--new-cluster", "--data-dir", dataDir, "--name", "web-1"]);
  const wanted = ["--user", "robot", "--roles", "read"];
  const { stdout: token } = await runClient(["cluster", "token", "--data-dir", dataDir, ...wanted]);
  const { stdout } = await runClient(["login", node.listen, "--token", token.trim(), "--files", files]);
  name = /[0-9a-f]{20}\.logmr\.internal/.exec(stdout)?.[0] ?? expect.fail(stdout);
});
afterAll(() => processes.close());

const runs = (command: string, ...flags: readonly string[]): boolean => spawnSync(command, flags).status === 0;

/** If a tool is missing, the test's name says which. */
const needing = (what: string, isThere: boolean): readonly [boolean, string] => [
  !isThere,
  isThere ? "" : ` (needs ${what})`,
];

const output = (command: string, flags: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<string> =>
  new Promise((resolve, reject) => {
    execFile(command, flags, { cwd: files, env: { ...process.env, ...env } }, (error, stdout, stderr) =>
      error === null ? resolve(stdout) : reject(new Error(stderr || error.message)),
    );
  });

const [noCurl, curlNote] = needing("curl", runs("curl", "--version"));
test.skipIf(noCurl)(`curl reads metrics, and nothing of a server by another name${curlNote}`, async () => {
  const port = node.http.split(":").at(-1);
  const get = (host: string): Promise<string> => {
    const credential = ["--cacert", "ca.pem", "--cert", "cert.pem", "--key", "key.pem"];
    const resolved = ["--resolve", `${host}:${port}:127.0.0.1`];
    return output("curl", ["--silent", "--show-error", ...credential, ...resolved, `https://${host}:${port}/metrics`]);
  };
  expect(await get(name)).toContain("logmr_build_info");
  await expect(get("other.example.com")).rejects.toThrow(/certificate|name/);
});

const PYTHON = `
import grpc, sys
read = lambda name: open(name, "rb").read()
credentials = grpc.ssl_channel_credentials(read("ca.pem"), read("key.pem"), read("cert.pem"))
options = [("grpc.ssl_target_name_override", sys.argv[2])]
same = lambda message: message
with grpc.secure_channel(sys.argv[1], credentials, options) as channel:
    print(channel.unary_unary("/logmr.v1.Cluster/ListMembers", same, same)(b"", timeout=20))
`;
const python = process.env.LOGMR_TEST_PYTHON ?? "python3";
const [noPython, pythonNote] = needing("Python with grpcio, LOGMR_TEST_PYTHON", runs(python, "-c", "import grpc"));
test.skipIf(noPython)(`Python lists the members over gRPC${pythonNote}`, async () => {
  expect(await output(python, ["-c", PYTHON, node.grpc, name])).toContain("web-1");
});

/** gRPC over Go's standard HTTP/2: an empty message, and a status in the trailers. */
const GO = `package main

import ("bytes"; "crypto/tls"; "crypto/x509"; "fmt"; "io"; "net/http"; "os")

func main() {
	authority, _ := os.ReadFile("ca.pem")
	pool := x509.NewCertPool()
	pool.AppendCertsFromPEM(authority)
	own, err := tls.LoadX509KeyPair("cert.pem", "key.pem")
	if err != nil { panic(err) }
	config := &tls.Config{RootCAs: pool, Certificates: []tls.Certificate{own}, ServerName: os.Args[2]}
	client := http.Client{Transport: &http.Transport{TLSClientConfig: config, ForceAttemptHTTP2: true}}
	url := "https://" + os.Args[1] + "/logmr.v1.Cluster/ListMembers"
	request, _ := http.NewRequest("POST", url, bytes.NewReader(make([]byte, 5)))
	request.Header.Set("content-type", "application/grpc")
	request.Header.Set("te", "trailers")
	response, err := client.Do(request)
	if err != nil { panic(err) }
	body, _ := io.ReadAll(response.Body)
	fmt.Println(response.Trailer.Get("grpc-status"), string(body))
}
`;
const [noGo, goNote] = needing("go", runs("go", "version"));
test.skipIf(noGo)(`Go lists the members over gRPC${goNote}`, { timeout: 300_000 }, async () => {
  writeFileSync(join(files, "main.go"), GO);
  const offline = { GOTOOLCHAIN: "local", GO111MODULE: "off" };
  expect(await output("go", ["run", "main.go", node.grpc, name], offline)).toMatch(/^0 .*web-1/s);
});

const [noPrometheus, prometheusNote] = needing("prometheus", runs("prometheus", "--version"));
test.skipIf(noPrometheus)(`Prometheus scrapes a node${prometheusNote}`, { timeout: 60_000 }, async () => {
  const data = join(directory, "prometheus");
  mkdirSync(data);
  const tls = { ca_file: "ca.pem", cert_file: "cert.pem", key_file: "key.pem", server_name: name };
  const paths = Object.fromEntries(
    Object.entries(tls).map(([key, value]) => [key, key === "server_name" ? value : join(files, value)]),
  );
  const scrape = { job_name: "logmr", scheme: "https", tls_config: paths, static_configs: [{ targets: [node.http] }] };
  const config = { global: { scrape_interval: "1s" }, scrape_configs: [scrape] };
  writeFileSync(join(data, "prometheus.yml"), JSON.stringify(config));
  const address = `127.0.0.1:${await freePort()}`;
  const flags = ["--config.file=prometheus.yml", "--storage.tsdb.path=data", `--web.listen-address=${address}`];
  const prometheus = spawn("prometheus", flags, { cwd: data, stdio: "ignore" });
  try {
    const up = await eventually(async () => {
      const response = await fetch(`http://${address}/api/v1/query?query=logmr_build_info`).catch(() => undefined);
      const seen = response?.ok === true ? await response.text() : "no answer";
      return seen.includes('"instance"') ? { found: seen, seen } : { seen };
    });
    expect(up).toContain(node.http);
  } finally {
    prometheus.kill("SIGKILL");
  }
});
