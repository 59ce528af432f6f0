import { expect, test } from "vitest";
import type { Line } from "../../../src/console/explore/model.js";
import { columnsOf, detailsOf, messageIn, suggestedColumns } from "../../../src/console/page/explore/columns.js";
import { shortLabels } from "../../../src/console/page/explore/short-labels.js";

const lines = Array.from({ length: 12 }, (_, offset): Line => {
  const [node, client] = [`web-${offset % 2}`, `10.0.0.${offset % 3}`];
  const fields = { host: node, remote_addr: client, client_addr: client, status: "200", request_time: "0.25" };
  return {
    ...{ node, file: "web:access.log", offset, timeMs: 0, level: "info", raw: "", marks: [], folded: 0 },
    message: "GET / 200",
    details: `${client} 200 "-" "a bot" rt=0.250`,
    fields: Object.entries(fields),
    hasKeys: false,
  };
});

test("A row of an access log shows each value once", () => {
  const all = columnsOf(lines, ["request_time"], ({ file }) => file);
  const names = suggestedColumns(all, [], [], ["request_time"]);
  expect(names).toEqual(["remote_addr", "status", "request_time"]);
  const shown = all.filter(({ name }) => names.includes(name));
  const texts = lines.map((line) => `${messageIn(line, shown)} | ${detailsOf(line, shown)}`);
  expect(new Set(texts)).toEqual(new Set(['GET / | 200 "-" "a bot"']));
});

test("Beside an application's log, only the file and the status of an access log get a column", () => {
  const others = lines.slice(0, 5).map((line): Line => ({ ...line, file: "web:app.log", details: "", fields: [] }));
  const all = columnsOf([...lines, ...others], [], ({ file }) => file);
  expect(suggestedColumns(all, [], [], [])).toEqual(["_file", "status"]);
});

test("Labels that differ only in their middle lose their beginning", () => {
  const files = ["nginx/access.log", "gunicorn/app-1.access.log", "gunicorn/app-2.access.log", "celery/worker.log"];
  expect(shortLabels(files)).toEqual([files[0], "…/app-1.access.log", "…/app-2.access.log", files[3]]);
});
