import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { proxyFor } from "../../../src/sources/objects/proxy.js";
import { RequestLimiter } from "../../../src/sources/objects/request-limiter.js";
import { loadS3Settings } from "../../../src/sources/objects/s3-settings.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("profiles");
afterAll(() => removeDirectory(directory));
const FILES = { AWS_CONFIG_FILE: join(directory, "config"), AWS_SHARED_CREDENTIALS_FILE: join(directory, "absent") };
writeFileSync(
  FILES.AWS_CONFIG_FILE,
  `[default]
region = eu-west-1
[profile minio]
region = lab
endpoint_url = http://minio:9000
[profile split]
endpoint_url = http://other
services = local
[services local]
s3 =
  endpoint_url = http://s3:9000
[profile dangling]
services = absent
[profile bare]
endpoint_url = minio:9000
`,
);

test.each([
  [{}, "eu-west-1", undefined],
  [{ AWS_PROFILE: "minio" }, "lab", "minio:9000"],
  [{ AWS_PROFILE: "minio", AWS_REGION: "r", AWS_ACCESS_KEY_ID: "k" }, "r", "minio:9000"],
  [{ AWS_PROFILE: "minio", AWS_ENDPOINT_URL: "http://given" }, "lab", "given"],
  [{ AWS_PROFILE: "minio", AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "true" }, "lab", undefined],
  [{ AWS_ENDPOINT_URL: "http://given", AWS_REGION: "r", AWS_IGNORE_CONFIGURED_ENDPOINT_URLS: "true" }, "r", undefined],
  [{ AWS_PROFILE: "split" }, "us-east-1", "s3:9000"],
])("With %j, the region is %s and the endpoint is %s", async (environment, region, host) => {
  const settings = await loadS3Settings({ ...FILES, ...environment });
  expect([settings.region, settings.endpoint?.host]).toEqual([region, host]);
});

test.each([
  ["misspelled", "does not exist"],
  ["dangling", "[services absent]"],
  ["bare", "is not a URL"],
])("The profile %s is an error instead of leading to Amazon S3", async (AWS_PROFILE, message) => {
  await expect(loadS3Settings({ ...FILES, AWS_PROFILE })).rejects.toThrow(message);
});

test.each([
  ["https://logs.example", "", "secure:1"],
  ["http://logs.example", "", "plain:2"],
  ["http://localhost:9000", "", undefined],
  ["http://127.8.0.1", "", undefined],
  ["http://[::1]:9000", "", undefined],
  ["https://logs.example", "*", undefined],
  ["https://a.logs.example", "x, LOGS.example", undefined],
  ["https://logs.example", "*.logs.example", undefined],
  ["https://catalogs.example", "logs.example", "secure:1"],
  ["https://logs.example", "logs.example:443", undefined],
  ["https://logs.example:8443", "logs.example:443", "secure:1"],
  ["http://10.1.2.3", "10.0.0.0/8", undefined],
  ["http://11.1.2.3", "10.0.0.0/8,2.3,11.0.0.0/99", "plain:2"],
  ["http://[fd00::7]", "fd00::/8", undefined],
])("The proxy for %s with NO_PROXY=%s is %s", (url, NO_PROXY, host) => {
  expect(proxyFor(new URL(url), { HTTPS_PROXY: "http://secure:1", http_proxy: "plain:2", NO_PROXY })?.host).toBe(host);
});

test("Requests that are throttled together halve the concurrency once", async () => {
  const limiter = new RequestLimiter();
  const rounds = await Promise.all(Array.from({ length: 8 }, () => limiter.acquire()));
  for (const round of rounds) limiter.release(round, true);
  let admitted = 0;
  for (const _ of rounds) void limiter.acquire().then(() => (admitted += 1));
  await new Promise(setImmediate);
  expect(admitted).toBe(4);
});
