import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { parquetWriteBuffer } from "hyparquet-writer";
import { afterAll, expect, test } from "vitest";
import { runLocalQuery } from "../../../src/client/local/local-query.js";
import { removeDirectory, temporaryDirectory } from "../../support/directories.js";

const directory = temporaryDirectory("cloudfront");
afterAll(() => removeDirectory(directory));

const FIELDS =
  "date time x-edge-location sc-bytes c-ip cs-method cs(Host) cs-uri-stem sc-status cs(Referer) cs(User-Agent) cs-uri-query " +
  "cs(Cookie) x-edge-result-type x-edge-request-id x-host-header cs-protocol cs-bytes time-taken x-forwarded-for";
const ROWS = [
  "2026-03-02 10:00:00 FRA 900 192.0.2.1 GET d.example /a 200 - Mozilla/5.0%20(X11) - - Hit A shop.example https 23 9.5 -",
  "2026-03-02 10:00:01 FRA 10000 2001:db8::1 POST d.example /b 503 https://shop.example/ - q=1 - Error B shop.example https 23 10.25 -",
  "2026-03-02 10:00:02 FRA 0 192.0.2.1 GET d.example /a 000 - curl/8 - - Error C shop.example https 23 0.001 -",
].map((line) => line.split(" "));

const [text, parquet] = [join(directory, "cf.log"), join(directory, "cf.parquet")];
writeFileSync(text, `#Version: 1.0\n#Fields: ${FIELDS}\n${ROWS.map((row) => `${row.join("\t")}\n`).join("")}`);
const columnData = FIELDS.split(" ").map((field, index) => ({
  name: field.replace(")", "").replace(/\W/g, "_"),
  data: ROWS.map((row) => row[index]),
}));
writeFileSync(parquet, Buffer.from(parquetWriteBuffer({ columnData })));

const rowsOf = async (sql: string, file: string) =>
  (await runLocalQuery({ sql, files: [file], threads: 1 })).table.rows;

test("CloudFront's Parquet and text logs have the same standard columns", async () => {
  const sql =
    "SELECT _time, _level, status, bytes, method, url, path, query, client_addr, referer, user_agent, host, request_time, cache_status";
  expect(await rowsOf(sql, parquet)).toEqual(await rowsOf(sql, text));
});

test.each([12, 13, 14, 15, 16, 17, 18, 19, 20, 21])("a text log with %i fields has the last one", async (count) => {
  const names = `${FIELDS} ssl-protocol`.split(" ").slice(0, count);
  const values = [...(ROWS[1] ?? []), "TLSv1.3"].slice(0, count);
  const path = join(directory, `short-${count}.log`);
  writeFileSync(path, `#Version: 1.0\n#Fields: ${names.join(" ")}\n${values.join("\t")}\n`);
  const ifListed = (name: string, value: unknown) => (names.includes(name) ? value : null);
  expect(await rowsOf("SELECT url, cache_status, host, request_time, tls_protocol, protocol", path)).toEqual([
    [
      "/b?q=1",
      ifListed("x-edge-result-type", "Error"),
      ifListed("x-host-header", "shop.example"),
      ifListed("time-taken", 10.25),
      ifListed("ssl-protocol", "TLSv1.3"),
      null,
    ],
  ]);
});

test("its own columns keep their text, and are ordered as numbers", async () => {
  expect(await rowsOf("SELECT *", parquet)).toEqual(ROWS);
  expect(await rowsOf("SELECT max(sc_bytes), max(time_taken)", parquet)).toEqual([[10_000, 10.25]]);
});

test("CloudFront's Parquet has no note on missing levels, nor has a part without rows", async () => {
  const [answered, empty] = [2, 0].map((count) => {
    const path = join(directory, `first-${count}.parquet`);
    const columns = columnData.map(({ name, data }) => ({ name, data: data.slice(0, count), type: "STRING" }));
    writeFileSync(path, Buffer.from(parquetWriteBuffer({ columnData: columns })));
    return path;
  });
  const sql = "SELECT count(_level), count(_time)";
  const { table, notes } = await runLocalQuery({ sql, files: [answered, empty], threads: 1 });
  expect([table.rows, notes]).toEqual([[[2n, 2n]], []]);
});
