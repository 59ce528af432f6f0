/** A holder's own part of a request: it lists its files, scans them, or stores their lists for a job. */

import { gather } from "../../base/gather.js";
import { Lifetime } from "../../base/lifetime.js";
import { orElse } from "../../base/or-else.js";
import { indexNeedlesOf } from "../../engine/front/sql.js";
import type { QueryPlan } from "../../engine/plan.js";
import { computes } from "../../job/capable-members.js";
import type { ScanHeader } from "../../job/manifest.js";
import type { ManifestListing } from "../../job/manifest-entry.js";
import type { IndexNeedles } from "../../job/needles.js";
import { usesIndexes } from "../../job/request.js";
import { includesPartOf } from "../../job/source-rights.js";
import { isRepeated } from "../../planner/choose-spans.js";
import type { HeldList, HeldLists } from "../../planner/holder/held-lists.js";
import { listedFilesOf } from "../../planner/listed-jobs.js";
import { manifestListing } from "../../planner/manifest-files.js";
import { scannedFormats } from "../../planner/manifest-state.js";
import type { Cancel } from "../../ports/clock.js";
import type {
  HolderReply,
  HolderRequest,
  HolderTask,
  NotScanned,
  Question,
  Scanned,
} from "../../ports/holder-requests.js";
import type { Listing } from "../../ports/source-catalog.js";
import { combineScans, failedReply, NOTHING_SCANNED } from "./combine-replies.js";
import { isSmallScan, MAX_LISTING_MS, MAX_PARTIAL_BYTES, MAX_STORE_MS, MAX_STUCK_MS, MAX_TASK_MS } from "./limits.js";
import { type BlockScan, narrowToBlocks, type RemainingBlocks } from "./narrow-to-blocks.js";
import type { SmallPorts } from "./small-ports.js";

type List = HolderTask["lists"][number];
type NarrowedList = HeldList & Pick<Scanned, "ruledOutBytes">;
type ScanDone = (scan: Scanned | NotScanned) => void;

interface TaskEvents {
  /** A scan has read more bytes, or a listing more files. */
  onProgress(): void;
  /** Must end the lifetime, and ignore later calls. */
  onReply(reply: HolderReply): void;
  /** Nothing of the task runs any longer. It may be called twice. */
  onIdle(): void;
}

export class OwnTask {
  readonly #ports: SmallPorts;
  readonly #request: HolderRequest;
  readonly #task: HolderTask;
  readonly #lifetime: Lifetime;
  readonly #events: TaskEvents;
  #isListing = false;
  #listedAtMs = 0;
  #advancedAtMs = 0;

  constructor(ports: SmallPorts, request: HolderRequest, task: HolderTask, lifetime: Lifetime, events: TaskEvents) {
    this.#lifetime = lifetime;
    this.#ports = ports;
    this.#request = request;
    this.#task = task;
    this.#events = events;
  }

  run(): void {
    const { action, questions } = this.#request;
    const { holder, lists } = this.#task;
    const { onReply, onIdle } = this.#events;
    const reply = (scan: Scanned | NotScanned, listings: readonly Listing[] = []): void =>
      onReply({ holders: [{ holder, listings }], scan });
    const stopTimer = this.#limitTime(() => {
      onReply(failedReply([holder], "timed-out"));
      onIdle();
    });
    // A listing cannot be canceled, so it can outlast the lifetime.
    const settle = (): void => {
      if (this.#isListing || !this.#lifetime.isOver) return;
      stopTimer();
      onIdle();
    };
    this.#lifetime.own(settle);
    const asked = this.#task.questions.flatMap(({ index }) => questions[index] ?? []);
    if (!asked.every(({ source, submitter }) => includesPartOf(submitter?.sources ?? "all", source)))
      onReply(failedReply([holder], "malformed"));
    else if (action === "scan") this.#scan(lists, reply);
    else if (action === "store") this.#store(() => reply(NOTHING_SCANNED));
    else
      this.#list(asked, (listings) =>
        this.#lifetime.isOver ? settle() : this.#scan(this.#newLists(listings), (scan) => reply(scan, listings)),
      );
  }

  /** The time counts from the last progress of the listing. */
  #limitTime(onTimeout: () => void): Cancel {
    const { clock } = this.#ports;
    const startMs = clock.nowMs();
    this.#listedAtMs = startMs;
    const check = (): void => {
      const leftMs = Math.min(this.#listedAtMs + MAX_TASK_MS, startMs + MAX_LISTING_MS) - clock.nowMs();
      if (leftMs <= 0) onTimeout();
      else stop = clock.setTimer(Math.ceil(leftMs), check);
    };
    let stop = clock.setTimer(MAX_TASK_MS, check);
    return () => stop();
  }

  #list(questions: readonly Question[], done: (listings: readonly Listing[]) => void): void {
    const terms = { isOfSnapshot: this.#request.isOfSnapshot };
    this.#isListing = true;
    this.#watchListing(() => this.#isListing);
    gather<Question, Listing>(
      questions,
      (question, listed) => this.#ports.lists.list(question, terms, listed),
      (listings) => {
        this.#isListing = false;
        done(listings);
      },
    );
  }

  /** The first listing of thousands of files takes long, but the node is not late while it works through them. */
  #watchListing(isRunning: () => boolean): void {
    const { clock, driver, newFileCount } = this.#ports;
    if (newFileCount === undefined) return;
    const count = newFileCount();
    const check = (): void => {
      if (!isRunning()) return;
      if (newFileCount() !== count) {
        this.#listedAtMs = clock.nowMs();
        this.#advancedAtMs = this.#listedAtMs;
        this.#events.onProgress();
      }
      this.#watchListing(isRunning);
    };
    this.#lifetime.own(clock.setTimer(driver.protocol.pullProgressMs, check));
  }

  /** A job can also read a list that is not stored yet, although it then caches nothing. */
  #store(done: () => void): void {
    const { clock, lists } = this.#ports;
    this.#lifetime.own(clock.setTimer(MAX_STORE_MS, done));
    gather<List, void>(
      this.#task.lists,
      ({ entry }, stored) => lists.store(entry, this.#request.submitter, stored),
      done,
    );
  }

  /** Returns undefined unless each listing has at most one list, and room for its files. */
  #newLists(listings: readonly Listing[]): readonly List[] | undefined {
    const { holder, questions } = this.#task;
    const lists: List[] = [];
    for (const [position, { index, slots }] of questions.entries()) {
      const { files = [], lists: [list, ...others] = [] } = listings[position] ?? {};
      if (others.length > 0 || files.some(({ problem }) => problem === undefined)) return undefined;
      if (list === undefined) continue;
      if (slots === undefined || list.fileCount > slots.count) return undefined;
      const source = this.#request.questions[index]?.source ?? "";
      lists.push({ entry: manifestListing({ source, node: holder, holders: [], list }, false), slots });
    }
    return lists;
  }

  #scan(lists: readonly List[] | undefined, done: ScanDone): void {
    const { header } = this.#request;
    const { driver, planner } = this.#ports;
    // A guessed header may not even compile.
    const plan =
      header && lists && computes(header)(driver.self)
        ? orElse(() => planner.planOfHeader(header), undefined)
        : undefined;
    if (header === undefined || lists === undefined || plan === undefined) {
      done("unscanned");
      return;
    }
    this.#watchProgress(() => done("too-large"));
    gather(
      lists,
      this.#lifetime.guard((list: List, scanned: ScanDone) =>
        this.#scanList(header, plan, list, (scan) => (typeof scan === "string" ? done(scan) : scanned(scan))),
      ),
      (scans) => done(combineScans(scans)),
    );
  }

  #watchProgress(onStuck: () => void): void {
    const { clock } = this.#ports;
    this.#advancedAtMs = clock.nowMs();
    const check = (): void => {
      const leftMs = this.#advancedAtMs + MAX_STUCK_MS - clock.nowMs();
      if (leftMs <= 0) onStuck();
      else this.#lifetime.own(clock.setTimer(Math.ceil(leftMs), check));
    };
    check();
  }

  #scanList(header: ScanHeader, plan: QueryPlan, list: List, done: ScanDone): void {
    const { lists } = this.#ports;
    const held = lists.get(list.entry, header.request.submitter);
    const needles =
      !usesIndexes(header.request) || hasClauses(list.entry)
        ? undefined
        : orElse(() => indexNeedlesOf(plan.map, scannedFormats({ ...header, files: [] })), undefined);
    const narrow = (rest: NarrowedList): void =>
      this.#narrowToBlocks(
        header,
        list,
        { oldPrefixOf: this.#ports.driver.oldPrefixes(header, plan.map), needles },
        rest,
        done,
      );
    if (held === undefined) done("unscanned");
    else if (needles === undefined) narrow({ ...held, ruledOutBytes: 0 });
    else this.#searchIndexes(held, needles, (rest) => narrow({ ...held, ...rest }));
  }

  /** This lists the compressed files again. */
  #searchIndexes(held: HeldList, needles: IndexNeedles, done: Parameters<HeldLists["narrow"]>[2]): void {
    const search = new Lifetime(this.#lifetime);
    this.#watchListing(() => !search.isOver);
    this.#ports.lists.narrow(held, needles, search.endWith(done));
  }

  /** A repeated query has the time summaries of its own scans, and must not add blocks to a node that nobody searches. */
  #narrowToBlocks(
    header: ScanHeader,
    list: List,
    terms: Pick<BlockScan, "oldPrefixOf" | "needles">,
    held: NarrowedList,
    done: ScanDone,
  ): void {
    const { request } = header;
    const mayUseBlocks = usesIndexes(request) && !hasClauses(list.entry) && !isRepeated(request);
    const files = (mayUseBlocks && listedFilesOf(header, list.entry, held.files)) || [];
    narrowToBlocks(
      this.#ports.catalog,
      { ...terms, header, source: list.entry.source, files },
      this.#lifetime.guard((remaining) => this.#scanFiles(header, list, held, remaining, done)),
    );
  }

  #scanFiles(
    header: ScanHeader,
    { entry, slots }: List,
    held: NarrowedList,
    blocks: RemainingBlocks,
    done: ScanDone,
  ): void {
    const isLeft = (_: unknown, index: number): boolean => blocks.ranges[index]?.length !== 0;
    const files = held.files.filter(isLeft);
    const ruledOutBytes = held.ruledOutBytes + blocks.ruledOutBytes;
    const manifest = this.#ports.planner.expandHeld(header, entry, { ...held, files }, slots.first);
    let skippedBytes = blocks.oldBytes;
    if (manifest === undefined || files.length === 0) {
      done(manifest === undefined ? "unscanned" : { ...NOTHING_SCANNED, ruledOutBytes, skippedBytes });
      return;
    }
    const { driver, planner } = this.#ports;
    const { seekMs, extent } = held.question;
    const cancel = driver.scan(manifest, {
      ranges: blocks.ranges.filter(isLeft),
      usesZones: (seekMs ?? extent?.sinceMs) !== undefined,
      admits: (ranges, oldBytes) => {
        skippedBytes = blocks.oldBytes + oldBytes;
        return isSmallScan(ranges, planner.planOfHeader(header).map, files.length, isRepeated(header.request));
      },
      onDone: (partial) =>
        done(partial.length > MAX_PARTIAL_BYTES ? "too-large" : { partials: [partial], ruledOutBytes, skippedBytes }),
      onProgress: () => {
        this.#advancedAtMs = this.#ports.clock.nowMs();
        this.#events.onProgress();
      },
      onTooLarge: () => done("too-large"),
      onFailed: () => done("unscanned"),
    });
    this.#lifetime.own(cancel);
  }
}

/** The needles of one scan do not apply to the other side of a join. */
const hasClauses = ({ clauses }: ManifestListing): boolean => clauses !== undefined;
