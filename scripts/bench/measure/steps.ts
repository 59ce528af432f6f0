/** The commands behind the figures of docs/internals/measurements.md and docs/accuracy.md. A test compares this list with those pages. */

/** The flag of `measure` that names a program or data set which is not in the repository. */
export type OutsideInput = "victoria-logs" | "nab" | "loghub";

export interface Step {
  /** Also names the files of its result. */
  readonly name: string;
  /** The words after `npm run tool --`. */
  readonly command: readonly string[];
  /** An outside input is appended to the command. */
  readonly needs: OutsideInput | "root" | undefined;
}

const step = (name: string, command: string, needs?: Step["needs"]): Step => ({
  name,
  command: command.split(" "),
  needs,
});

const LIVE = "bench-live --nodes 1 --only rules,search --runs 3";
const SCALE = "bench-scale --size 2GiB --nodes 1,8 --trials 3";

/** In the order of the pages, except that the longest step is last. */
export const STEPS: readonly Step[] = [
  step("everyday", "bench --table everyday"),
  step("access-logs", "bench --table 1 --runs 3"),
  step("application-logs", "bench --table 3 --runs 3"),
  step("arrays", "bench-nested"),
  step("xml", "bench --only xml-search,xml-levels --threads 1 --runs 7 --json"),
  step("parquet", "bench-parquet"),
  step("clients", "bench-clients --runs 2"),
  step("search", "bench-search --runs 3"),
  step("seek", "bench-seek --size 1GiB"),
  step("kept-search", "bench-keep --size 2GiB --only search --victoria-logs", "victoria-logs"),
  step("kept-files", "bench-keep --only files --seconds 40"),
  step("s3", "bench-s3 --size 256MiB --objects 2000 --only large,small --latency 30 --runs 3"),
  step("report", "bench-report --size 256MiB --runs 3"),
  step("console", "bench-explore --only open"),
  step("memory", "bench-memory --runs 3"),
  step("user-code", "bench-jobs --size 256MiB --job folders --runs 3"),
  step("masks", "bench-masks"),
  step("encryption", "bench-encryption --size 128MiB --runs 3"),
  step("live", LIVE),
  step("live-lines", `${LIVE} --rate 2000`),
  step("live-files", `${LIVE} --idle-files 450`),
  step("live-old-pods", `${LIVE} --old-pods 100000`),
  step("large-queries", "bench-cluster --only cpu --runs 3"),
  step("small-jobs", "bench-cluster --only small --runs 3"),
  step("idle", "bench-idle --settle 125 --seconds 60 --freezes 3"),
  step("metrics", "bench-metrics"),
  step("links", "bench-links"),
  step("neighbor", "bench-neighbor", "root"),
  ...["groups", "shuffle", "cores", "repeat", "private", "shared", "surge"].map((only) =>
    step(`scale-${only}`, `${SCALE} --only ${only}`),
  ),
  step("scale-workloads", "bench-scale --only workloads --nodes 1,8 --trials 3"),
  step("scale-workloads-large", "bench-scale --only workloads --nodes 1,8 --trials 3 --size 16GiB"),
  step("scale-pauses", "bench-scale --only pauses --trials 3"),
  step("alerts", "bench-alerts --size 1GiB --every 10"),
  step("members", "sim-scale --members 10,100 --nodes 0"),
  step("fleet", "sim-fleet"),
  step("load", "load --minutes 2"),
  step("simulated-faults", "sim --seed 1 --seeds 2000"),
  step("chaos", "chaos --seed 1 --schedules 10"),
  step("why", "check-why --seeds 5"),
  step("calm-days", "check-calm-days --first-seed 101"),
  step("anomalies", "check-nab --data", "nab"),
  step("patterns", "check-patterns --loghub", "loghub"),
  step("job-cost", "bench-job-cost"),
  step("search-cost", "bench-search-cost"),
  step("search-cost-files", "bench-search-cost --nodes 1 --files 500 --searches 9 --every 10"),
  step("search-cost-pause", "bench-search-cost --searches 4 --every 60"),
  step("overload", "bench-overload --seconds 20", "root"),
  step("simulated-overload", "sim-overload --seeds 50 --first 728380"),
  step("lasting-overload", "soak --minutes 20 --overload current --seed 8802", "root"),
  step("short-soak", "soak --minutes 30 --seed 1", "root"),
  step("soak", "soak --minutes 90 --seed 1", "root"),
];
