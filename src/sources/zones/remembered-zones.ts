/**
 * The zones that a node has seen its logs in. A log keeps its zone while nothing shows it, as when it ends with a stack trace or
 * has just been rotated. The file table, the keepers, the feeds and the gap watchers share a thread, and so this state.
 */

import { unrotatedPath } from "../../base/rotated-names.js";
import { DAY_MS } from "../../base/time-units.js";
import { loadEntries, saveEntries } from "../files/saved-entries.js";
import type { ObservedZone } from "./zone-evidence.js";

export const ZONES_FILE = "log-zones.json";

/** The logs that were written last are kept. */
const MAX_LOGS = 10_000;
/** Many new logs cause one write. */
const SAVE_DELAY_MS = 1000;

class RememberedZones {
  readonly #statePath: string;
  /** By the absolute path of a log before rotation. This is the format of {@link ZONES_FILE}. */
  #byLog: Map<string, ObservedZone>;
  #isSaveDue = false;

  constructor(statePath: string) {
    this.#statePath = statePath;
    this.#byLog = loadEntries(statePath, isObserved);
  }

  get(location: string): ObservedZone | undefined {
    return this.#byLog.size === 0 ? undefined : this.#byLog.get(unrotatedPath(location));
  }

  set(location: string, { zone, atMs }: ObservedZone): void {
    const known = this.get(location);
    if (known !== undefined && known.atMs > atMs) return;
    this.#byLog.set(unrotatedPath(location), { zone, atMs });
    const isSaved = known?.zone === zone && Math.floor(known.atMs / DAY_MS) === Math.floor(atMs / DAY_MS);
    if (isSaved || this.#isSaveDue) return;
    this.#isSaveDue = true;
    setTimeout(() => this.#save(), SAVE_DELAY_MS).unref();
  }

  #save(): void {
    this.#isSaveDue = false;
    const newest = [...this.#byLog].sort(([, left], [, right]) => right.atMs - left.atMs).slice(0, MAX_LOGS);
    this.#byLog = new Map(newest);
    saveEntries(this.#statePath, newest);
  }
}

const isObserved = ({ zone, atMs }: ObservedZone): boolean => typeof zone === "string" && Number.isFinite(atMs);

let remembered: RememberedZones | undefined;

/** Makes this thread remember zones, in a file that it alone writes. Without this call, it remembers none. */
export function rememberZonesIn(statePath: string): void {
  remembered = new RememberedZones(statePath);
}

/** `location` is the absolute path of any file of a log. */
export const rememberedZone = (location: string): ObservedZone | undefined => remembered?.get(location);

/** An observation does not replace a later one, so that an old archive cannot change the zone of a live log. */
export const rememberZone = (location: string, observed: ObservedZone): void => remembered?.set(location, observed);
