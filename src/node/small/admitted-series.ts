/**
 * Remembers the queries and jobs that this node has admitted, so that the further jobs of a search or report are not refused halfway.
 * A request's own claim to continue such work proves nothing.
 */

import { BoundedMap } from "../../base/bounded-map.js";
import type { JobId } from "../../base/ids.js";
import type { Clock } from "../../ports/clock.js";

/** Later jobs of a series queue like new work. */
const SERIES_LIMITS = { jobs: 64, ageMs: 10 * 60_000 } as const;
const MAX_IDS = 4_096;

interface Series {
  readonly user: string;
  readonly admittedMs: number;
  jobs: number;
}

export class AdmittedSeries {
  readonly #clock: Pick<Clock, "nowMs">;
  /** By the IDs of each series' snapshot, queries and jobs, oldest first. */
  readonly #series = new BoundedMap<JobId, Series>(MAX_IDS);

  constructor(clock: Pick<Clock, "nowMs">) {
    this.#clock = clock;
  }

  /** Records work that has passed admission. */
  begin(user: string, ids: readonly JobId[]): void {
    const series = { user, admittedMs: this.#clock.nowMs(), jobs: 0 };
    for (const id of ids) this.#series.set(id, series);
  }

  /** Adds the job `id` to the series of that ID or of one in `earlier`. Returns false if there is none within its limits. */
  extend(user: string, id: JobId, earlier: readonly JobId[]): boolean {
    const isOpen = (series: Series | undefined): boolean =>
      series?.user === user &&
      series.jobs < SERIES_LIMITS.jobs &&
      this.#clock.nowMs() - series.admittedMs < SERIES_LIMITS.ageMs;
    const series = [id, ...earlier].map((one) => this.#series.get(one)).find(isOpen);
    if (series === undefined) return false;
    series.jobs += 1;
    this.#series.set(id, series);
    return true;
  }
}
