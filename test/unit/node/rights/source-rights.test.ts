import { X509Certificate } from "node:crypto";
import { expect, test } from "vitest";
import { splitList } from "../../../../src/base/glob-braces.js";
import { issueUserCertificate, newUserKey, principalOf } from "../../../../src/credentials/certificates.js";
import { makeCluster } from "../../../../src/credentials/cluster-file.js";
import { isWithinRights, reachOf } from "../../../../src/job/source-rights.js";
import { rightsOf } from "../../../../src/node/security/grants.js";

const grant = (sources: string, roles = ["read"]) => rightsOf({ roles, sources: [...splitList(sources)] });

test.each([
  ["pods:shop_*/**", "pods", true],
  ["pods:shop_*/**", "pods:shop_*/**", true],
  ["pods:shop_cart*/app/*.log", "pods:shop_*/**", true],
  ["pods:{shop,ops}_a/**", "pods:shop_*/**,pods:ops_*/**", false],
  ["pods:{shop,ops}_a/**", "pods:{ops,shop}_*/**", true],
  ["pods:shop_a/0.log", "pods:sho?_*/*.log", true],
  ["pods", "pods:shop_*/**", false],
  ["pods:", "pods:shop_*/**", false],
  ["pods:shop*/**", "pods:shop_*/**", false],
  ["pods:*/shop_a/**", "pods:shop_*/**", false],
  ["pods:shop_a/../ops/**", "pods:shop_*/**", false],
  ["pods:shop_a/**", "pods:shop_*/*", false],
  ["pods:.hidden/a", "pods:*/**", false],
  ["pods:shop_{a/x,b}/0.log", "pods:shop_*/*", false],
  ["pods2:shop_a/**", "pods:shop_*/**,pods", false],
])("%s lies within %s: %s", (entry, rights, expected) => {
  expect(isWithinRights([entry], splitList(rights))).toBe(expected);
});

test("The reach of a source is the submitter's part of it, unless the whole source is granted too", () => {
  const rights = ["pods:a/**", "pods:b/**", "web:*.log", "web", "db:*.log"];
  expect(reachOf(rights, ["pods", "web"])).toEqual(["pods:a/**", "pods:b/**", "web"]);
});

test.each([
  ["pods:,web:**", ["pods", "web"]],
  ["pods:shop_*/,web", ["pods:shop_*/**", "web"]],
  ["pods:{a,b}_*/**,pods:c/*", ["pods:{a,b}_*/**", "pods:c/*"]],
])("--sources %s grants %j", (sources, expected) => {
  expect(grant(sources).sources).toEqual(expected);
});

test.each([
  ["pods:a+web", ["read"], /write \? in its place/],
  ["pods:it's", ["read"], /write \? in its place/],
  ["pods:/var/log/**", ["read"], /must be relative/],
  ["pods:{a,..}/**", ["read"], /must be relative/],
  ["pods:{1..99999}", ["read"], /too long/],
  ["*:shop/**", ["read"], /not a valid source name/],
  ["pods:a/**", ["read", "admin"], /admin can read every log/],
  ["pods:a/**", ["code"], /code can read every log/],
])("--sources %s with the roles %j is refused", (sources, roles, message) => {
  expect(() => grant(sources, roles)).toThrow(message);
});

test("A certificate keeps its globs", async () => {
  const { file } = await makeCluster();
  const rights = grant('web,pods:{a,b}_*/**,pods:ü "x"/[!a]\\%2B(1).log');
  const pem = await issueUserCertificate(file, { name: "ada", count: 0, ...rights }, newUserKey().publicKey, 1000);
  expect(principalOf(new X509Certificate(pem))).toMatchObject({ kind: "user", ...rights });
});
