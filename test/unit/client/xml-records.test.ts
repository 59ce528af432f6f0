import { expect, test } from "vitest";
import { query } from "./query-lines.js";

const COUNTS = "SELECT count(*), count(_time), count_if(_level = 'error')";
const timeOf = (n: number): string => new Date(Date.UTC(2026, 2, 2) + n * 1000).toISOString();
const entry = (n: number, name = "entry"): string =>
  `<${name} time="${timeOf(n)}" level="${n % 10 ? "INFO" : "ERROR"}"><message>step ${n}</message></${name}>`;
const windowsEvent = (n: number): string =>
  `<Event xmlns='urn:events'><System><Provider Name='Disk'/><Level>${n % 10 ? 4 : 2}</Level>` +
  `<TimeCreated SystemTime='${timeOf(n)}'/></System><EventData><Data Name='Rights'>read${n % 7 ? "" : "\r\n\t\t\twrite"}</Data></EventData></Event>`;
const javaRecord = (n: number, indent: string): string =>
  ["<record>", ` <date>${timeOf(n)}</date>`, ` <level>${n % 10 ? "INFO" : "SEVERE"}</level>`, "</record>"]
    .map((line) => indent + line)
    .join("\n");

const LAYOUTS: Readonly<Record<string, (all: readonly number[]) => readonly string[]>> = {
  "a second element at the end": (all) =>
    all.map((n) => entry(n, n * 2 > all.length && n % 5 === 0 ? "alarm" : "entry")),
  "three wrappers": (all) => [
    "<a>",
    " <b>",
    "  <c>",
    ...all.map((n) => `      ${entry(n)}`),
    "  </c>",
    " </b>",
    "</a>",
  ],
  "a wrapper with a time": (all) => [`<log created="${timeOf(0)}">`, ...all.map((n) => entry(n)), "</log>"],
  "a wrapper for every ten": (all) =>
    all.map((n) => `${n % 10 ? "" : "<batch>"}${entry(n)}${n % 10 === 9 ? "</batch>" : ""}`),
  "records in comments": (all) => all.flatMap((n) => [entry(n), ...(n % 10 === 9 ? ["<!--", entry(0), "-->"] : [])]),
  "one line": (all) => [all.map((n) => entry(n)).join("")],
  "an export of Event Viewer": (all) => ['<?xml version="1.0"?>', `<Events>${all.map(windowsEvent).join("")}</Events>`],
  "one line after a declaration": (all) => ['<?xml version="1.0"?>', `<log>${all.map((n) => entry(n)).join("")}</log>`],
  "deeply indented lines": (all) => ["<log>", "<run>", ...all.map((n) => javaRecord(n, " ".repeat(20)))],
  "a document for every ten": (all) =>
    all.map(
      (n) => `${n % 10 ? "" : '<?xml version="1.0"?>\n<log>\n'}${javaRecord(n, "")}${n % 10 === 9 ? "\n</log>" : ""}`,
    ),
};

test.each(Object.keys(LAYOUTS).flatMap((name) => [20, 3000].map((count) => [name, count] as const)))(
  "each XML record is a row in a log with %s, of %d records",
  async (name, count) => {
    const lines = LAYOUTS[name]?.([...Array(count).keys()]) ?? [];
    expect(await query(lines, COUNTS)).toEqual({ rows: [`${count}|${count}|${count / 10}`], notes: "", unparsed: 0 });
  },
);

test("text and elements that are not records are counted as unparsed", async () => {
  const lines = [entry(1), "disk is full", entry(2), "<summary><total>2</total></summary>"];
  expect(await query(lines, "SELECT _message")).toMatchObject({ rows: ["step 1", "step 2"], unparsed: 2 });
});

test("a record without its end does not hide the next one", async () => {
  const { rows } = await query([entry(1), entry(2).slice(0, -20), entry(3)], "SELECT second(_time)");
  expect(rows).toEqual(["1", "2", "3"]);
});

test("a CDATA section without its end does not hide the next records", async () => {
  const withData = (n: number): string => entry(n).replace(`step ${n}`, "<![CDATA[step]]>");
  const lines = [entry(1), withData(2).split("]]>")[0] ?? "", entry(3), withData(4)];
  expect((await query(lines, "SELECT second(_time)")).rows).toEqual(["1", "2", "3", "4"]);
});

const sysmonEvent = (n: number, rendering = ""): string =>
  `<Event><System><Provider Name='Sysmon'/><EventID>1</EventID><Level>4</Level><TimeCreated SystemTime='${timeOf(n)}'/>` +
  "<Execution ProcessID='956'/></System><EventData><Data Name='Description'>PowerShell</Data>" +
  `<Data Name='Name'>job</Data><Data Name='Level'>2</Data><Data Name='EventId'>9</Data>${n === 1 ? "<Data Name='ProcessId'>5001</Data>" : ""}` +
  `</EventData>${rendering}</Event>`;

test("the data of a Windows event hides its header, which qualified names still reach", async () => {
  const sql = "SELECT ProcessId, Execution.ProcessID, Name, Provider.Name, EventID, EventData.EventId, _level";
  expect((await query([sysmonEvent(1), sysmonEvent(2)], sql)).rows).toEqual([
    "5001|956|job|Sysmon|1|9|info",
    "956|956|job|Sysmon|1|9|info",
  ]);
});

test("the message of a Windows event is the rendered one, and never a description", async () => {
  const rendered = sysmonEvent(1, "<RenderingInfo><Message>Process Create</Message></RenderingInfo>");
  expect((await query([rendered, sysmonEvent(2)], "SELECT message")).rows).toEqual(["Process Create", "null"]);
  expect((await query([sysmonEvent(1), sysmonEvent(2)], "SELECT message")).rows).toEqual(["null", "null"]);
});

test.each([
  [' timeMillis="1772445600123"', "", "123000"],
  ["", '<Instant epochSecond="1772445600" nanoOfSecond="4567000"/>', "004567"],
  [' timeMillis="1772445600004"', '<Instant epochSecond="1772445600" nanoOfSecond="4567000"/>', "004567"],
])("Log4j 2's XmlLayout is read with the time in %j and %j", async (millis, instant, micros) => {
  const event = [
    "",
    `  <Event xmlns="http://logging.apache.org/log4j/2.0/events"${millis} thread="main" level="WARN" loggerName="a.B">`,
    `    ${instant}<ContextMap><item key="message" value="other"/><item key="cart" value="7"/></ContextMap>`,
    "    <Message>slow</Message>",
    "  </Event>",
  ];
  const sql = "SELECT epoch_us(_time), _level, _message, cart, ContextMap.message";
  const row = `1772445600${micros}|warn|slow|7|other`;
  expect(await query([...event, ...event], sql)).toEqual({ rows: [row, row], notes: "", unparsed: 0 });
});

test("Log4j 1's split CDATA sections and its MDC are read", async () => {
  const event = [
    '<log4j:event logger="a.B" timestamp="1772445600123" level="INFO" thread="main">',
    "<log4j:message><![CDATA[a[b[0]]>]]&gt;<![CDATA[1]]></log4j:message>",
    '<log4j:properties><log4j:data name="cart" value="7"/></log4j:properties>',
    "</log4j:event>",
  ];
  expect((await query([...event, ...event], "SELECT message, cart")).rows).toEqual(["a[b[0]]>1|7", "a[b[0]]>1|7"]);
});

test("a search with a prefilter finds whole records, and counts all lines", async () => {
  const lines = ["<log>", ...Array.from({ length: 5000 }, (_, n) => javaRecord(n, "")), "</log>"];
  const sql = "SELECT count(*), min(len(_raw)) FROM records() WHERE _raw LIKE '%SEVERE%'";
  expect((await query(lines, sql)).rows).toEqual([`500|${javaRecord(0, "").length}`]);
});
