/** Decides whether a keeper pauses, and attributes the losses of that time to the pause. */

import type { Gap } from "../job/gaps.js";
import type { DiskReserve } from "./disk-reserve.js";
import { DISK_BYTES } from "./keep-settings.js";
import type { KeeperOptions } from "./keeper-options.js";
import type { KeeperStatus } from "./keeper-status.js";
import { totalBytesOf } from "./retention.js";

export class Pause {
  reason: KeeperStatus["pause"] = "starting";
  readonly #options: KeeperOptions;
  readonly #disk: DiskReserve;
  /** The latest pause, in Unix milliseconds. */
  #fromMs = Number.POSITIVE_INFINITY;
  #toMs = Number.POSITIVE_INFINITY;

  constructor(options: KeeperOptions, disk: DiskReserve) {
    this.#disk = disk;
    this.#options = options;
  }

  async update(): Promise<void> {
    const { archive, source, log, local, maxBytes, globs, clock } = this.#options;
    const before = this.reason;
    const isSpoolFull = archive.spoolBytes >= Math.min(DISK_BYTES, totalBytesOf({ maxBytes, rules: globs }) / 2);
    this.reason = (await this.#disk.hasRoom("local")) ? (isSpoolFull ? "spool-full" : undefined) : "disk-full";
    if (this.reason === before) return;
    // A pause of the previous process has lasted until now.
    if (before === "starting")
      this.#fromMs = archive.set.state?.isPaused ? 0 : this.reason ? clock.wallMs() + 1 : this.#fromMs;
    else if (before === undefined) this.#fromMs = clock.wallMs();
    this.#toMs = this.reason === undefined ? clock.wallMs() : Number.POSITIVE_INFINITY;
    if (this.reason === "disk-full")
      log.warn(
        { source, path: local.location },
        "Keeping is paused, because the disk has too little free space; see --keep-min-free",
      );
    else if (this.reason === "spool-full") log.warn({ source }, "Keeping is paused until segments have been uploaded");
    else if (before !== "starting") log.info({ source }, "Keeping has resumed");
  }

  /** Gives a gap the kind `paused` if its files were removed during the latest pause. */
  readonly attribute = (gap: Gap): Gap => {
    const isRemoval = gap.kind === "removed" || gap.kind === "vacuumed" || gap.kind === "downtime";
    return isRemoval && gap.toMs >= this.#fromMs && gap.fromMs < this.#toMs ? { ...gap, kind: "paused" } : gap;
  };
}
