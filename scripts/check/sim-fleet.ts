/** Simulates searches and jobs over the private files of a large cluster. Exits with code 1 if a result is wrong or a target is missed. */

import { messageOf } from "../../src/base/message-of.js";

import { runFleetHistory } from "../../test/sim/fleet-history.js";
import { FleetSearch } from "../../test/sim/fleet-search.js";
import { SELECTING_JOBS, SimulatedFleet } from "../../test/sim/simulated-fleet.js";
import { readFlags, wholeNumber } from "../command-line.js";

const HELP = `Usage: npm run tool -- sim-fleet [options]

  --members N   size of the cluster; 0 skips it (default 500)
  --files N     files per member (default 200)
  --seeds N     random histories of failures in small clusters (default 0)
`;

const values = readFlags(HELP, {
  members: { type: "string", default: "500" },
  files: { type: "string", default: "200" },
  seeds: { type: "string", default: "0" },
});
const members = wholeNumber("--members", values.members, 0);
const filesEach = wholeNumber("--files", values.files, 1);
const seeds = wholeNumber("--seeds", values.seeds, 0);
const SCAN_MS = 60_000;
/** Each file has 1 MiB, so a search of this many is small. */
const SEARCHED_FILES = 100;
const SEARCH_MS = 100;

function check(what: string, value: number, limit: number): void {
  if (value > limit) process.exitCode = 1;
  console.log(`${value > limit ? "MISSED" : "met"}: ${what}: ${Number(value.toFixed(2))}, at most ${limit}`);
}

/** Returns the duration of a job for which each member's two threads scan for a minute. */
function longJobMs(fleet: SimulatedFleet): number {
  for (const { id } of fleet.nodes) fleet.scanMs.set(id, (2 * SCAN_MS) / filesEach);
  const outcome = fleet.run("long", {}, 10 * SCAN_MS);
  fleet.checkResult(outcome, []);
  fleet.scanMs.clear();
  return outcome.elapsedMs;
}

/** Compares a search with the two jobs that it takes beside a node of the previous release. */
function checkSearch(): void {
  const files = Math.min(filesEach, SEARCHED_FILES);
  const fleet = new SimulatedFleet({ members, filesEach: files });
  for (const { id } of fleet.nodes) fleet.scanMs.set(id, SEARCH_MS / files);
  const busiest = (): readonly [number, number] => [
    fleet.traffic.busiest("requests"),
    fleet.traffic.busiest("bytes") / 1024,
  ];
  const first = fleet.run("fields", { sql: "SELECT 1 FROM 'web:**' LIMIT 1", dropsHolders: true }, 60_000, 1).job
    ?.status.id;
  const [fieldRequests, fieldKib] = busiest();
  fleet.checkResult(
    fleet.run("matches", { dropsHolders: true, ...(first && { continues: first, series: first }) }, 60_000, 1),
    [],
  );
  const [requests, kib] = busiest();
  for (const name of ["the first search", "a later search"]) {
    const outcome = new FleetSearch(fleet, name).next(60_000);
    fleet.checkResult(outcome, []);
    check(`jobs for ${name}`, Number(outcome.way === "job"), 0);
    check(`requests on the busiest node for ${name}`, busiest()[0], Math.max(fieldRequests, requests));
    check(`KiB on the busiest node for ${name}`, busiest()[1], Math.floor(Math.max(fieldKib, kib)));
  }
}

if (members > 0) {
  checkSearch();
  const fleet = new SimulatedFleet({ members, filesEach });
  fleet.checkResult(fleet.run("healthy", {}, 60_000), []);
  check("MiB per job", fleet.traffic.bytes / 2 ** 20, 5);
  check("requests per job", fleet.traffic.requests, 1200);
  check("KiB of its record", fleet.traffic.maxRecordBytes / 1024, 128);
  for (const job of SELECTING_JOBS) {
    fleet.runSelecting(job);
    check(`MiB per job of a ${job.name}`, fleet.traffic.bytes / 2 ** 20, 5);
    console.log(`  ${fleet.traffic.requests} requests, and a record of ${fleet.traffic.maxRecordBytes >> 10} KiB`);
  }
  check(
    "duration of a long job over that on five members",
    longJobMs(fleet) / longJobMs(new SimulatedFleet({ members: 5, filesEach })),
    1.1,
  );

  const frozen = fleet.nodes.filter((_, index) => index % Math.ceil(members / 5) === 1);
  fleet.freezeAfterListing(frozen);
  const outcome = fleet.run("frozen", { dropsHolders: true }, 120_000);
  fleet.checkResult(
    outcome,
    frozen.map(({ id }) => id),
  );
  check(`seconds with ${frozen.length} frozen holders`, outcome.elapsedMs / 1000, 15);
  check("roots of that job", outcome.roots, 4);
}

let failures = 0;
for (let seed = 1; seed <= seeds; seed += 1) {
  try {
    runFleetHistory(seed);
  } catch (error) {
    failures += 1;
    console.log(`seed ${seed}: ${messageOf(error)}`);
  }
}
if (seeds > 0) check(`failures in ${seeds} histories`, failures, 0);
