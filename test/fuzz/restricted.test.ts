/** What the guard accepts from a restricted node must be usable together with the replies of honest nodes. */

import { expect, test } from "vitest";
import { deflateJson } from "../../src/base/deflated-json.js";
import { encodeResult } from "../../src/cluster/job/result-codec.js";
import { finishQuery } from "../../src/engine/finish/finish-query.js";
import { Kernels } from "../../src/engine/kernels/kernels.js";
import { vetPartial } from "../../src/engine/partial/vet-partial.js";
import { compileQuery } from "../../src/engine/sql/compile-query.js";
import { VertexAccumulator } from "../../src/engine/vertex-accumulator.js";
import { vetFormats } from "../../src/executor/vet-formats.js";
import { FeedBatch } from "../../src/generated/logmr/v1/tail.js";
import { GuardedServices } from "../../src/node/adapters/links/guard/guarded-services.js";
import { Inspector } from "../../src/node/adapters/links/guard/inspector.js";
import { formatsIn, listingReplyOf } from "../../src/node/adapters/links/guard/listing-rules.js";
import { SourceFinder } from "../../src/planner/finding/source-files.js";
import { SourcePlanner } from "../../src/planner/planner.js";
import { fieldsOfFiles } from "../../src/sources/model/format-fields.js";
import { isWellFormedListing } from "../../src/wire/listing-shapes.js";
import {
  FORMAT,
  fileDescription,
  LOG,
  liesLike,
  listDescription,
  pathsIn,
  REMARKS,
  replaced,
  TIME_MS,
  valueAt,
  withChecksum,
} from "../support/clusters/link-replies.js";
import type { RandomStream } from "../support/random-stream.js";
import { memoryReader, wholeRange } from "../unit/engine/plans.js";
import { file, memberOf } from "../unit/planner/planned-cluster.js";
import { expectSame, FuzzError, unlessRefused } from "./check.js";
import { type FuzzTarget, fuzz } from "./fuzz.js";
import { mutateBytes, mutateText } from "./mutate.js";

const LIAR = { ...memberOf({ name: "liar", own: ["app"] }), restricted: { sources: ["app"], gateways: [] } };
const VIEW = { self: "a", members: [memberOf({ name: "a", own: ["app"] }), LIAR] };
const PREFIXES = [
  "",
  "",
  "docker:",
  "cri:",
  "journald:",
  "ansi:",
  "tz(UTC):",
  'or(["gin"]):',
  "own:x?time=level:",
  'embedded([["k","i64"]]):',
];
const BASES = [
  FORMAT,
  "combined",
  "klog:2026-03",
  "w3c:date time",
  "re:(?<a>.)",
  'plain:{"time":"iso"}',
  'changing:[[0,"w3c:date"]]',
  'json:[["t","i64"],["t","_time"]]',
];
const LISTED_QUERIES = [
  "SELECT * FROM 'app:'",
  "SELECT _time, _level, _message, _raw FROM records('app:')",
  "SELECT _node, count(*) FROM 'app:' GROUP BY 1",
];

function forgedListing(random: RandomStream) {
  const valid = random.pick(PREFIXES) + random.pick(BASES);
  const format = random.chance(0.3) ? mutateText(valid, [...PREFIXES, "_", "."], random) : valid;
  let listing = {
    files: [{ ...fileDescription(), format }],
    lists: [{ ...listDescription(format), digest: "one" }],
    ...REMARKS,
  };
  for (let count = random.integer(0, 3); count > 0; count -= 1) {
    const path = random.pick(pathsIn(listing));
    listing = replaced(
      listing,
      path,
      random.pick(random.chance(0.9) ? liesLike(valueAt(listing, path)) : [null, -1, "\ud800", []]),
    );
  }
  return listing;
}

const RESTRICTED_LISTINGS: FuzzTarget = {
  name: "restricted-listings",
  weight: 4,
  async run(random) {
    const forged = forgedListing(random);
    const listing = unlessRefused(["InvalidReply", "FormatError"], forged, () => {
      const [accepted] = listingReplyOf(
        deflateJson({ listings: [forged] }),
        [{ source: "app", summary: {} }],
        ["app"],
      ).listings;
      vetFormats(formatsIn(accepted));
      return accepted;
    });
    if (listing === undefined) return 1;
    if (!isWellFormedListing(listing)) throw new FuzzError("a relay's whole reply would be rejected", forged);
    const catalog = { describe: (_, done) => done({ files: [file("own.json", 1, { format: FORMAT })] }) };
    const exchange = {
      describe: (_member, _question, done) => {
        done(listing);
        return () => undefined;
      },
    };
    const finder = new SourceFinder(catalog, exchange, { nowMs: () => 0, setTimer: () => () => undefined });
    const request = {
      sql: random.pick(LISTED_QUERIES),
      allowIncomplete: true,
      deadlineMs: 1_000,
      maxResultBytes: 1_000,
    };
    const planner = new SourcePlanner("a", finder, { wallMs: () => TIME_MS });
    const planned = await new Promise((done) =>
      planner.plan({ jobId: "job", clientKey: "", request, view: VIEW }, done),
    );
    expectSame(
      "the files of other nodes",
      planned.message ?? planned.files.filter(({ node }) => node !== "liar").map(({ path }) => path),
      ["own.json"],
      forged,
    );
    return 1;
  },
};

const kernels = Kernels.instantiate();
const OWNER = { node: "liar", sources: ["app"], slots: [{ first: 1, count: 1 }] };
const CORPUS = [
  "SELECT _node, _file, _time, message, amount",
  "SELECT _node, _raw ORDER BY _time DESC LIMIT 5",
  "SELECT _node, level, count(*), avg(amount), min(message), max(time) GROUP BY ALL",
  "SELECT _node, count(DISTINCT message), mode(level), median(amount), approx_count_distinct(level) GROUP BY 1",
  "SELECT _node, histogram(amount), stddev(amount), approx_quantile(amount, 0.99), first(level), last(amount), sum(amount::double) GROUP BY 1",
  "SELECT _node, list(amount), string_agg(level, ','), arg_max(level, amount) GROUP BY 1",
].map((sql) => {
  const plan = compileQuery(sql, { nowMs: 0, ...fieldsOfFiles([FORMAT]) });
  const [honest, own] = ["a", "liar"].map((nodeName, fileIndex) => {
    const accumulator = new VertexAccumulator(kernels, plan.map);
    accumulator.scan(memoryReader(LOG), { ...wholeRange(LOG, FORMAT), fileName: "app:app.json", nodeName, fileIndex });
    return accumulator.seal().slice();
  });
  return { sql, plan, honest, own };
});

/** Merges the partials on two levels of a tree, and returns the rows that are not the liar's. */
function otherRowsOf(plan, partials: readonly Uint8Array[]) {
  const inner = new VertexAccumulator(kernels, plan.map);
  for (const partial of partials) inner.absorb(partial);
  const merged = inner.seal().slice();
  const root = new VertexAccumulator(kernels, plan.map);
  root.absorb(merged);
  const result = finishQuery(plan, root.rows(), root.counters);
  encodeResult(result);
  return [...result.rows].filter(([node]) => node !== "liar");
}

const RESTRICTED_PARTIALS: FuzzTarget = {
  name: "restricted-partials",
  weight: 12,
  run(random) {
    const { sql, plan, honest, own } = random.pick(CORPUS);
    const bytes = Buffer.from(random.chance(0.2) ? mutateBytes(own, random) : own);
    for (let count = random.integer(0, 2); count > 0; count -= 1)
      bytes.writeUInt32LE(
        random.pick([0, 1, 8, 0xff, 0x7ff80000, 0x7fffffff, 0x80000000, 0xffffffff]),
        random.integer(0, bytes.length - 4) & ~3,
      );
    const [forged, input] = [withChecksum(bytes), { sql, partial: bytes.toString("hex") }];
    const isAccepted = unlessRefused(Buffer.compare(forged, own) === 0 ? [] : ["PartialError"], input, () => {
      vetPartial(new VertexAccumulator(kernels, plan.map), plan.map, forged, OWNER);
      return true;
    });
    if (isAccepted)
      expectSame(
        "other rows",
        unlessRefused([], input, () => otherRowsOf(plan, [honest, forged])),
        otherRowsOf(plan, [honest]),
        input,
      );
    return 1;
  },
};

const BATCH = FeedBatch.encode({
  ...{
    feed: "other",
    path: "app.json",
    gaps: [{ kind: "removed", path: "old", message: "lost" }],
    positions: [],
    removed: [1, 2],
  },
  records: [
    {
      time: 1n,
      offset: 2n,
      raw: "line",
      level: "info",
      isContext: false,
      values: [{ kind: { $case: "real", value: 1.5 } }],
    },
  ],
  notes: { notes: [{ code: "gaps", files: ["a"], parameters: { key: "value" }, text: "text", gaps: [] }] },
}).finish();

const RESTRICTED_BATCHES: FuzzTarget = {
  name: "restricted-batches",
  weight: 6,
  async run(random) {
    const forged = mutateBytes(BATCH, random);
    async function* send() {
      yield { data: Buffer.concat([Buffer.of(0), forged]), isLast: true };
    }
    const services = new GuardedServices(new Inspector({ send, log: { warn: () => undefined } }));
    const { value, message } = await services
      .follow(LIAR, { source: "app" }, new AbortController().signal)
      .next()
      .catch((error) => error);
    if (value !== undefined)
      expectSame("the feed", FeedBatch.decode(FeedBatch.encode(value).finish()).feed, "", forged);
    else if (!message.startsWith("sent an invalid reply") || Buffer.compare(forged, BATCH) === 0)
      throw new FuzzError(message, forged);
    return 1;
  },
};

const SEED = 20_270_102;
const EXECUTIONS_PER_WEIGHT = process.env.LOGMR_SUITE === "full" ? 1_000 : 100;

test.each([RESTRICTED_LISTINGS, RESTRICTED_PARTIALS, RESTRICTED_BATCHES])(
  `$name, from seed ${SEED}`,
  async (target) => {
    const { failures } = await fuzz(SEED, target.weight * EXECUTIONS_PER_WEIGHT, [target]);
    expect(failures.map(({ round, error }) => `round ${round}: ${error}`)).toEqual([]);
  },
);
