import { getPattern } from "isbot";
import { describe, expect, it } from "vitest";
import { digestOf } from "../../../../src/base/digest.js";
import { scalarFunction } from "../../../../src/engine/functions/catalog.js";
import { SEMANTICS_VERSION } from "../../../../src/job/manifest.js";

const isBot = (agent: string): unknown =>
  scalarFunction("is_bot")?.evaluate([agent], { arguments: ["string"], result: "bool" });

const WEBKIT = "AppleWebKit/537.36 (KHTML, like Gecko)";

describe("is_bot", () => {
  it.each([
    "kube-probe/1.31",
    "ELB-HealthChecker/2.0",
    "Prometheus/2.53.0",
    "Blackbox Exporter/0.25.0",
    "GoogleHC/1.0",
    "Uptime-Kuma/1.23.13",
    "Go-http-client/2.0",
    "python-httpx/0.27.0",
    "node",
    "curl/8.5.0",
    `Mozilla/5.0 ${WEBKIT}; compatible; GPTBot/1.2; +https://openai.com/gptbot)`,
    `Mozilla/5.0 ${WEBKIT}; compatible; ClaudeBot/1.0; +claudebot@anthropic.com)`,
    `Mozilla/5.0 ${WEBKIT}; compatible; PerplexityBot/1.0; +https://perplexity.ai/perplexitybot)`,
    "meta-externalagent/1.1 (+https://developers.facebook.com/docs/sharing/webmasters/crawler)",
    `Mozilla/5.0 (X11; Linux x86_64) ${WEBKIT} HeadlessChrome/126.0.0.0 Safari/537.36`,
    `Mozilla/5.0 (Windows NT 10.0; Win64; x64) ${WEBKIT} sqlmap/1.8.4`,
  ])("recognizes %s", (agent) => expect(isBot(agent)).toBe(true));

  it.each([
    `Mozilla/5.0 (Windows NT 10.0; Win64; x64) ${WEBKIT} Chrome/126.0.0.0 Safari/537.36 Edg/126.0.0.0`,
    "Mozilla/5.0 (X11; Linux x86_64; rv:128.0) Gecko/20100101 Firefox/128.0",
    "Mozilla/5.0 (iPhone; CPU iPhone OS 17_5 like Mac OS X) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/17.5 Mobile/15E148 Safari/604.1",
    `Mozilla/5.0 (Linux; Android 10; CUBOT X30) ${WEBKIT} Chrome/126.0.0.0 Mobile Safari/537.36`,
    `Mozilla/5.0 (Linux; Android 14; SM-S918B; wv) ${WEBKIT} Version/4.0 Chrome/124.0.0.0 Mobile Safari/537.36 CamScanner/4.8.5`,
    "Lynx/2.8.9rel.1 libwww-FM/2.14 SSL-MM/1.4.1 GNUTLS/3.6.5",
    "Opera/9.80 (Windows NT 6.1; WOW64) Presto/2.12.388 Version/12.18",
  ])("treats %s as a browser", (agent) => expect(isBot(agent)).toBe(false));

  it("uses the same patterns on all nodes of one semantics version", () => {
    // Another version of isbot can change answers: raise SEMANTICS_VERSION.
    const digest = digestOf(Buffer.from(String(getPattern())));
    expect({ SEMANTICS_VERSION, digest }).toEqual({
      SEMANTICS_VERSION: 12,
      digest: "72031a7097d1c566988684690637bf29",
    });
  });

  it("runs in linear time", () => {
    // A quadratic pattern would need hours.
    for (const part of ["a", "1.", "@a-", "; a", "mozilla/5.0 (", "a/1.0", "bot_", " "]) {
      expect(isBot(`Mozilla/5.0 (${part.repeat(300_000)}!`)).toBeTypeOf("boolean");
      expect(isBot(`${part.repeat(300_000)}!`)).toBeTypeOf("boolean");
    }
  });
});

describe("ua_bot", () => {
  const nameOf = (agent: string): unknown =>
    scalarFunction("ua_bot")?.evaluate([agent], { arguments: ["string"], result: "string" });

  it.each([
    ["kube-probe/1.31", "kube-probe"],
    ["Tiny Tiny RSS/1.11 (http://tt-rss.org/)", "Tiny Tiny RSS"],
    ["Mozilla/5.0 (compatible; Ezooms/1.0; help@moz.com)", "Ezooms"],
    [`Mozilla/5.0 ${WEBKIT}; compatible; GPTBot/1.2; +https://openai.com/gptbot)`, "GPTBot"],
    ["DoCoMo/2.0 N905i(c100;TB;W24H16) (compatible; Googlebot-Mobile/2.1)", "Googlebot-Mobile"],
    ["Feedly/1.0 (+http://www.feedly.com/fetcher.html; like FeedFetcher-Google)", "Feedly"],
    [`Mozilla/5.0 (X11; Linux x86_64) ${WEBKIT} HeadlessChrome/126.0.0.0 Safari/537.36`, "HeadlessChrome"],
    [`Mozilla/5.0 (Unknown; Linux x86_64) ${WEBKIT} PhantomJS/1.9.2 Safari/534.34`, "PhantomJS"],
    ["binlar_2.6.3 (test@mgmt.mic)", "binlar"],
    ["Mozilla/5.0 (+https://www.loc.gov/programs/web-archiving/)", "loc.gov"],
    ["Mozilla/5.0 (+http://192.0.2.1/)", "Other"],
    ["Mozilla/4.0 (compatible;)", "Other"],
  ])("finds the name in %s", (agent, name) => expect(nameOf(agent)).toBe(name));

  it("gives a short name, however long the text is", () => {
    for (const part of ["a", "1.", "a@", "a b ", "www."]) {
      expect(String(nameOf(`bot ${part.repeat(300_000)}!`)).length).toBeLessThanOrEqual(400);
    }
  });
});
