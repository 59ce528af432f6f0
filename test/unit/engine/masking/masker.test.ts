import { generateKeyPairSync } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { isIP } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import type { ByteReader } from "../../../../src/engine/byte-reader.js";
import { maskBytes } from "../../../../src/engine/masking/mask-lines.js";
import { maskedReader } from "../../../../src/engine/masking/masked-reader.js";
import { parseMask, withMasks } from "../../../../src/job/masks.js";
import { ChunkMasker } from "../../../../src/tail/chunk-masker.js";
import { drawCard, drawSensitiveText, drawText } from "../../../support/logs/sensitive-values.js";
import { RandomStream } from "../../../support/random-stream.js";
import { REAL_LOGS } from "../../../support/real-logs.js";
import { referenceMask, sipHash } from "./reference-masker.js";

const KEY = Buffer.from(Array.from({ length: 16 }, (_, at) => at));
const maskOf = (kinds: string) => ({ layers: [parseMask(kinds)], key: KEY.toString("hex") });
const masked = (text: string, kinds = "all"): string => maskBytes(Buffer.from(text), maskOf(kinds)).toString();
const streamOf = (concern: string): RandomStream => new RandomStream(Number(process.env.LOGMR_SEED ?? 1), concern);
const CARD = drawCard(streamOf("card"));

test.each([
  "password=«a&b;c)» user=ann",
  "password= user=ann",
  "(PGPASSWORD=«abc») [token=«abc»]",
  "Server=db;Pwd=«abc»;User Id=ann",
  'GET /?user%5Bpassword%5D=«a%26b%20c»&x=1 "GET /?token=" 200 "-"',
  "/?next=%2F%3Ftoken%3D«abc»%26x%3D1",
  String.raw`{"password":"«a\"b\\»","msg":"enter password:","token":null}`,
  String.raw`{"log":"{\"secret\":\"«a\\\"b»\"} token=«abc»\n"}`,
  String.raw`{"pass\u0077ord":"«abc»"} {\x22token\x22:\x22«abc»\x22}`,
  '{"credentials":{"user":"«ann»","keys":["«a»",true]},"x":"y"}',
  '{"name":"DB_PASSWORD","value":"«abc»"},{"name":"HOME","value":"/"}',
  "{'password': b'«a b»'} {\"token\"=>\"«abc»\"} map[Authorization:[«Basic» «abc»] X:[1]]",
  '1,"{""password"":""«abc»""}",token=«abc»,2',
  '<password>«a&lt;b»</password> <Data Name="Token">«abc»</Data> password=&quot;«a b»&quot;',
  "\x1b[36mpassword\x1b[0m=\x1b[1m«abc»\x1b[0m x",
  "mysql --password «abc» -h db; CREATE USER ann IDENTIFIED BY '«a''b»';",
  "Cookie: «a=1; b=2» sent Bearer «aaaaaaaaaaa1»",
  "10:15:30,123 password=«a,b» token=«a,b»,user=ann",
  '{"n":1,"msg":"password=«a,b», retrying"}',
  "1,login password=«abc»,2",
  'password:\t«abc» password\t=\t«abc» {"token":\t"«abc»"} password:\tuser:ann',
  'password= «abc» password= "«a b»" "GET /?password= HTTP/1.1"',
  'password: «Some(»"«a b»") <a href="/?token=«abc=»">x</a> password=«a"b» x',
  'Authorization: Digest «username=»"«ann»", «nc=1», «response=»"«abc»" sent',
  'Authorization: Bearer  "«abc»" Authorization: Basic «YQ==», user=ann',
  "Authorization: «AWS» «id:abc1» Authorization: Failed for ann {Authorization=[«Basic» «abc»], Accept=[a]}",
  'Cookie: «a=»"«x»"; «b=1,2; sid=abc» sent',
  "[('Authorization', '«Basic abc»'), (b'cookie', b'«a=1»')] ['password', 'email']",
  '{"args":["--password","«abc»","--token","--help"],"flag":"--token","n":1}',
  '{Name:DB_PASSWORD,Value:«abc»,ValueFrom:nil} <w:Password Type="urn:a/text">«abc»</w:Password>',
  'REDIS_PASS=«abc» /?u=a&pass=«abc» {"pass":"«abc»"} {"pass":12} pass=2',
  `saw «ghs_12_eyJ${"A".repeat(30)}.${"B".repeat(30)}.${"C".repeat(30)}».`,
  "redis://:«a@b»@cache ann:«abc»@tcp(db) http://host:8080/a@b",
  `blk_-${CARD} 0.${CARD} a${CARD} 1767225600000`,
  "Failed password for root; invalid token: signature expired; PWD=/home (using password: YES)",
  `SpanID: ${CARD} cookie=0,flags=1 X-Auth-Token: {SHA1}abc ?page=eyJ${"A".repeat(40)}`,
  "max_tokens=5 nextPageToken=abc bypass=1 Token::new /etc/passwd: denied sk-learn-is-a-library-for-python-users",
  "Chrome/120.0.0.0 10.1.2.3 192.168.0.1 1.3.6.1.4.1 2026:10:05:03 ::1 fe80::1ff:fe23:4567:890a add::face logo@2x.png user@1000.service a@1.2.3",
])("Only the marked parts are masked: %s", (marked) => {
  expect(masked(marked.replace(/[«»]/g, ""))).toBe(marked.replace(/«(.*?)»/g, (_, value) => "*".repeat(value.length)));
});

test("A named key matches whole names in any spelling, and numbers stay numbers", () => {
  expect(
    masked(
      `{"userId":-20.5,"other_user_id":2,"a":{"ssn":[23,"x"]},"n":${CARD}} USER-ID=ann token=x`,
      "cards,key:user_id,key:a.ssn",
    ),
  ).toBe(`{"userId":-11.1,"other_user_id":2,"a":{"ssn":[11,"*"]},"n":${"1".repeat(16)}} USER-ID=*** token=x`);
});

test("The reference has the test vector of SipHash", () => {
  expect(sipHash(KEY, KEY.subarray(0, 15))).toBe(0xa129ca6149be45e5n);
});

const inJson = (text: string): string => JSON.stringify({ msg: text });
const fromJson = (text: string): string => JSON.parse(text).msg;

test("The kernel agrees with the reference, also inside JSON and URLs", () => {
  const random = streamOf("reference");
  const collapsed = (text: string): string => text.replace(/\*+/g, "*");
  for (let count = 0; count < 500; count += 1) {
    const text = drawSensitiveText(random);
    const expected = referenceMask(text, KEY);
    expect(masked(text), text).toBe(expected);
    expect(fromJson(fromJson(masked(inJson(inJson(text))))), text).toBe(expected);
    expect(collapsed(decodeURIComponent(masked(encodeURIComponent(text)))), text).toBe(collapsed(expected));
  }
});

test("Masked JSON stays valid, whatever its strings contain", () => {
  const random = streamOf("valid");
  const pieces = [
    ...`"'\\=:, \n\t{}[]<>&%é@`,
    "password",
    "token=",
    "password:",
    "cookie: ",
    "%22",
    "--token",
    "Authorization: Digest a=",
    "('token', '",
    "a",
    "u",
    "b@c.de",
    "8.8.8.8",
    "://",
  ];
  const draw = (): string => Array.from({ length: random.integer(0, 8) }, () => random.pick(pieces)).join("");
  for (let count = 0; count < 5000; count += 1) {
    const text = JSON.stringify({ a: draw(), secret: [draw(), 1.5e30], b: draw(), z: 7 });
    expect(() => JSON.parse(masked(text)), text).not.toThrow();
    expect(JSON.parse(masked(text)), text).toMatchObject({ secret: [expect.stringMatching(/^\**$/), 1.1e11], z: 7 });
  }
});

test.each([
  ["IPv4", (n: number) => `${169 + (n % 4)}.${100 + ((n >> 2) % 100)}.1.${Math.floor(n / 400)}`],
  ["IPv6", (n: number) => `2001:db8::${n.toString(16)}`],
  ["email", (n: number) => `${n.toString(36)}@b.io`],
])("Distinct %s addresses get distinct, valid pseudonyms", (_, addressOf) => {
  const addresses = Array.from({ length: 20_000 }, (_, n) => addressOf(n));
  const pseudonyms = masked(addresses.join("\n")).split("\n");
  expect(new Set(pseudonyms).size).toBe(addresses.length);
  expect(pseudonyms.map(isIP)).toEqual(addresses.map(isIP));
  expect(pseudonyms.filter((pseudonym, n) => pseudonym === addresses[n]).length).toBeLessThan(20);
});

const TIME = "2026-03-02T10:00:00Z";
const cri = (text: string, isPart = false, stream = "stdout"): string =>
  `${TIME} ${stream} ${isPart ? "P" : "F"} ${text}\n`;
const docker = (text: string, isPart = false, stream = "stdout"): string =>
  `${JSON.stringify({ log: isPart ? text : `${text}\n`, stream, time: TIME })}\n`;
const journal = (MESSAGE: unknown): string => `${JSON.stringify({ __REALTIME_TIMESTAMP: "1", MESSAGE, _PID: "7" })}\n`;
const PEM = generateKeyPairSync("ec", { namedCurve: "P-521" })
  .privateKey.export({ type: "pkcs8", format: "pem" })
  .toString();

test.each([
  cri,
  docker,
  journal,
  (line: string) => `${line}\n`,
  (line: string) => `${line}\\n`,
  (line: string) => `${line} `,
])("The body of a private key is masked, however its lines are wrapped (%#)", (wrap) => {
  const wrapped = (text: string): string =>
    `${text}done`
      .split("\n")
      .map((line) => wrap(line))
      .join("");
  expect(masked(wrapped(PEM))).toBe(wrapped(PEM.replace(/^[^-\n]+$/gm, (line) => "*".repeat(line.length))));
});

test.each([cri, docker])("A line that a container runtime has split anywhere is masked as a whole (%#)", (wrap) => {
  const text = `password="a b" ann@example.com ${CARD} ghp_${drawText(streamOf("split"), 36)}`;
  for (let at = 1; at < text.length; at += 1) {
    const split = (line: string): string =>
      wrap(line.slice(0, at), true) + wrap("other", false, "stderr") + wrap(line.slice(at));
    expect(masked(split(text))).toBe(split(masked(text)));
  }
});

test("A journal's array of bytes is masked", () => {
  const entry = journal([...Buffer.from("\x1b[1mpassword=xyzABC ok")]);
  expect(masked(entry)).toHaveLength(entry.length);
  expect(Buffer.from(JSON.parse(masked(entry)).MESSAGE).toString()).toBe("\x1b[1mpassword=****** ok");
});

test("Split lines and arrays of bytes are masked among any other lines", () => {
  const logOf = (value: string): string => {
    const bytes = [...Buffer.from(`token=${value}`)];
    const split = [cri, docker].map((wrap) => wrap("pass", true) + wrap(`word=${value}`));
    return ["", ...split, journal(bytes), journal([bytes, "a", bytes]), ""].join("other\n".repeat(3));
  };
  expect(masked(logOf("ABC"))).toBe(logOf("***"));
});

function longLog(random: RandomStream, separator: string): Buffer {
  const texts = [PEM.replaceAll("\n", separator), ...Array.from({ length: 9 }, () => drawSensitiveText(random))];
  return Buffer.from(Array.from({ length: 20_000 }, () => random.pick(texts)).join(separator));
}

test.each(["\n", " "])(
  "Reads of any size and order give the same text, also from a stream (separator %j)",
  (separator) => {
    const random = streamOf("reads");
    const [log, mask] = [longLog(random, separator), maskOf("all")];
    const expected = maskBytes(log, mask);
    for (const isStream of [true, false]) {
      let next = 0;
      const read: ByteReader["read"] = (target, at) => {
        if (isStream) expect(at).toBe(next);
        next = at + log.subarray(at, at + random.integer(1, 99_999)).copy(target);
        return next - at;
      };
      const reader = maskedReader(
        { read, close: () => undefined },
        { mask, scanSize: isStream ? Number.POSITIVE_INFINITY : log.length },
      );
      for (let done = 0; done < log.length; ) {
        const [at, target] = [
          isStream ? done : random.integer(0, log.length - 1),
          Buffer.alloc(random.integer(1, 400_000)),
        ];
        const count = reader.read(target, at);
        expect(count > 0 && target.subarray(0, count).equals(expected.subarray(at, at + count)), `at ${at}`).toBe(true);
        done += count;
      }
      expect(reader.read(Buffer.alloc(9), log.length)).toBe(0);
    }
  },
);

test("The chunks of a tail may start and end inside a secret", () => {
  const random = streamOf("chunks");
  const log = longLog(random, "\n");
  const expected = maskBytes(log, maskOf("all"));
  const masker = ChunkMasker.of(withMasks(undefined, { requested: parseMask("all"), key: KEY.toString("hex") }));
  for (let count = 0; count < 50; count += 1) {
    const offset = random.integer(0, log.length);
    const chunk = { bytes: log.subarray(offset, offset + 200), offset, file: "", node: null };
    expect(String(masker?.apply(chunk, (at, length) => log.subarray(at, at + length)).bytes)).toBe(
      expected.toString("utf8", offset, offset + 200),
    );
  }
});

test.skipIf(!existsSync(REAL_LOGS))(
  "At most one in 10,000 real lines has a false match (skipped without LOGMR_REAL_LOGS)",
  () => {
    const names = readdirSync(REAL_LOGS).filter((name) => name.endsWith(".log"));
    const lines = names.flatMap((name) => readFileSync(join(REAL_LOGS, name), "utf8").split("\n"));
    const changed = masked(lines.join("\n"), "secrets,cards")
      .split("\n")
      .filter((line, at) => line !== lines[at]);
    expect(changed.length, changed.join("\n")).toBeLessThanOrEqual(lines.length / 10_000);
  },
);
