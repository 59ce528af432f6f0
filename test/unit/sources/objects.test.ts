import { expect, test } from "vitest";
import { ObjectLocation } from "../../../src/sources/catalog/object-location.js";
import { displayName } from "../../../src/sources/model/object-url.js";
import { partitionOutside } from "../../../src/sources/objects/date-partitions.js";
import { addressOf } from "../../../src/sources/objects/s3-get.js";
import { s3SettingsOf } from "../../../src/sources/objects/s3-settings.js";

const EXTENT = { sinceMs: Date.parse("2026-03-10T02:00:00Z"), untilMs: Date.parse("2026-03-11T00:00:00Z") };
const ALB = "p/AWSLogs/123456789012/elasticloadbalancing/us-east-1/";

test.each([
  [`${ALB}2025/12/31/a.log.gz`, `${ALB}2025/`],
  [`${ALB}2026/02/28/a.log.gz`, `${ALB}2026/02/`],
  [`${ALB}2026/03/09/a.log.gz`, `${ALB}2026/03/09/`],
  [`${ALB}2026/03/10/a.log.gz`, undefined],
  // Delivered late.
  [`${ALB}2026/03/12/a.log.gz`, undefined],
  [`${ALB}2026/03/13/a.log.gz`, `${ALB}2026/03/13/`],
  ["cf/E2EXAMPLE.2026-03-10-00.a1b2.gz", "cf/E2EXAMPLE.2026-03-10-00."],
  ["cf/E2EXAMPLE.2026-03-10-01.a1b2.gz", undefined],
  // The date may be local.
  ["app/2026/03/09/a", undefined],
  ["app/2026/03/08/a", "app/2026/03/08/"],
  ["year=2026/month=3/day=9/hour=04/a", "year=2026/month=3/day=9/hour=04/"],
  ["year=2026/month=03/a", undefined],
  ["dt=2026-01-05/a", "dt=2026-01-"],
  ["region=eu/eventDay=20260105/a", "region=eu/eventDay=202601"],
  ["s3/log2026-03-09-23-59-59-0A1B2C3D4E5F6A7B", "s3/log2026-03-09-"],
  ["s3/log2026-03-10-02-00-01-0A1B2C3D4E5F6A7B", undefined],
  // Partitioned by event time: the object has records of the whole day.
  ["s3/2026/03/10/2026-03-10-00-00-00-0A1B2C3D4E5F6A7B", undefined],
  // Not partitions: the logs of a backup or a rotated file are older than its date.
  ["backup/2026-05-01/access.log", undefined],
  ["access.log-20260501.gz", undefined],
  ["build/2019/77/01/a", undefined],
])("The partition of %s that a query for March 10 skips is %s", (key, prefix) => {
  expect(partitionOutside(key, EXTENT)).toBe(prefix);
});

test.each([
  ["https://ada:p@ss@host/a@b.log", /^https:\/\/host\/a@b.log$/],
  ["https://ada:se/cret@host:x/a.log", /^https:\/\/host:x\/a.log$/],
  ["https://host/a.log?X-Amz-Signature=1", /^https:\/\/host\/a.log\?redacted-\w{8}$/],
  ["s3://logs/ada@example.com/10:00/a?.log", /^s3:\/\/logs\/ada@example.com\/10:00\/a\?.log$/],
  ["a.log?x", /^a.log\?x$/],
])("The name of %s has no secrets", (url, name) => {
  expect(displayName(url)).toMatch(name);
  expect(displayName(displayName(url))).toBe(displayName(url));
});

test.each([
  ["logs", "eu-west-1", {}, "https://logs.s3.eu-west-1.amazonaws.com/a%20b%2B/c"],
  ["logs", "eusc-de-east-1", {}, "https://logs.s3.eusc-de-east-1.amazonaws.eu/a%20b%2B/c"],
  ["logs", "us-east-2", { AWS_USE_FIPS_ENDPOINT: "true" }, "https://logs.s3-fips.us-east-2.amazonaws.com/a%20b%2B/c"],
  [
    "logs",
    "us-gov-west-1",
    { AWS_USE_FIPS_ENDPOINT: "TRUE", AWS_USE_DUALSTACK_ENDPOINT: "true" },
    "https://logs.s3-fips.dualstack.us-gov-west-1.amazonaws.com/a%20b%2B/c",
  ],
  ["logs", "eu-west-1", { AWS_USE_DUALSTACK_ENDPOINT: "false" }, "https://logs.s3.eu-west-1.amazonaws.com/a%20b%2B/c"],
  ["my.logs", "cn-north-1", {}, "https://s3.cn-north-1.amazonaws.com.cn/my.logs/a%20b%2B/c"],
  [
    "logs",
    "auto",
    { AWS_ENDPOINT_URL: "http://a", AWS_ENDPOINT_URL_S3: "http://b:9/s3/" },
    "http://b:9/s3/logs/a%20b%2B/c",
  ],
])("The bucket %s in %s has the right address", (bucket, region, environment, address) => {
  const { origin, path } = addressOf({ bucket, key: "a b+/c" }, s3SettingsOf({ ...environment, AWS_REGION: region }));
  expect(origin.origin + path).toBe(address);
});

test.each([
  ["s3://logs/web", "a/b..log", "s3://logs/web/a/b..log"],
  ["s3://logs/web", "../secret", undefined],
  ["s3://logs/web", "a/..\\..\\secret", undefined],
  ["s3://logs", "", undefined],
  ["https://host/x/a.log?sig=1", "a.log", "https://host/x/a.log?sig=1"],
  ["https://host/x/a.log", "b.log", undefined],
])("In the source %s, a manifest's path %s leads to %s", (location, path, url) => {
  expect(new ObjectLocation(location).urlOf(path)).toBe(url);
});
