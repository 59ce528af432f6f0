import { afterAll, expect, test } from "vitest";
import { type Finished, Processes, runClient } from "../../support/node-process.js";
import { hasSeaweed, seaweedEnvironment, startSeaweed } from "../../support/servers/seaweed.js";

const processes = new Processes();
afterAll(() => processes.close());

const line = (day: string): string =>
  `10.0.0.1 - - [${day}/Mar/2026:10:00:00 +0000] "GET / HTTP/1.1" 200 1 "-" "curl"\n`;

test.skipIf(!hasSeaweed())("A real S3 server accepts the requests (skipped without SeaweedFS's weed)", async () => {
  const { port, put } = await startSeaweed(processes);
  const odd = "odd/a b+c&ü%41=(1)'.log";
  await put(odd, Buffer.from(line("02")));
  await put("odd/large.log", Buffer.from(line("02").repeat(100_000)));
  // More than a page, so that the listing skips the rest of the partition.
  for (let first = 0; first < 1050; first += 50) {
    await Promise.all(
      Array.from({ length: 50 }, (_, at) => put(`days/2026/03/02/${first + at}`, Buffer.from(line("02")))),
    );
  }
  for (const key of ["2026/03/10/a", "2026/03/10/b", "2026/04/01/a"]) await put(`days/${key}`, Buffer.from(line("10")));
  const count = (words: readonly string[], variables: NodeJS.ProcessEnv = {}): Promise<Finished> =>
    runClient(["query", "SELECT count(*) AS n", ...words], { ...seaweedEnvironment(port), ...variables });

  expect(await count(["s3://logs/odd"])).toEqual({ code: 0, stdout: '{"n":100001}\n', stderr: "" });
  expect(await count([`s3://logs/${odd}`, "s3://logs/odd/a b+*"])).toEqual({
    code: 0,
    stdout: '{"n":1}\n',
    stderr: "",
  });
  await put("lambda/[$LATEST]a1/0.log", Buffer.from(line("02").repeat(2000)));
  for (const input of ["lambda/[$LATEST]a1/", "lambda/*/"]) {
    expect(await count([`s3://logs/${input}`])).toEqual({ code: 0, stdout: '{"n":2000}\n', stderr: "" });
  }
  expect(await count(["s3://logs/days/"])).toEqual({ code: 0, stdout: '{"n":1053}\n', stderr: "" });
  expect(await count(["s3://logs/days/", "--since", "2026-03-09"])).toEqual({
    code: 0,
    stdout: '{"n":3}\n',
    stderr: "logmr: Skipped 1 date partition outside the time range: days/2026/03/02/.\n",
  });
  expect(await count(["s3://logs/odd/"], { AWS_SECRET_ACCESS_KEY: "wrong" })).toMatchObject({
    code: 3,
    stderr: expect.stringContaining("403 SignatureDoesNotMatch"),
  });
});
