/** The gap watchers of a node, which share one file in the data directory. */

import { loadRecords, saveRecords } from "./gap-records.js";
import { GapWatcher, type WatchedSource } from "./gap-watcher.js";

export class GapWatchers {
  readonly #dataDir: string;
  #watchers: ReadonlyMap<string, GapWatcher> = new Map();

  constructor(dataDir: string) {
    this.#dataDir = dataDir;
  }

  get(source: string): GapWatcher | undefined {
    return this.#watchers.get(source);
  }

  /** Replaces the sources. One that is no longer declared loses its gaps. */
  watch(sources: readonly WatchedSource[]): void {
    const before = this.#watchers;
    const saved = loadRecords(this.#dataDir);
    const watcherOf = (watched: WatchedSource): GapWatcher => {
      const running = before.get(watched.source);
      if (running !== undefined && JSON.stringify(running.watched) === JSON.stringify(watched)) return running;
      return new GapWatcher(watched, running?.record ?? saved.get(watched.source), () => this.#save());
    };
    this.#watchers = new Map(sources.map((watched) => [watched.source, watcherOf(watched)]));
    for (const [source, watcher] of before) if (this.#watchers.get(source) !== watcher) watcher.stop();
    // The files of a source that is now kept must not be compared with those from before.
    if (sources.some(({ source, isKept }) => isKept && (saved.get(source)?.files.length ?? 0) > 0)) this.#save();
  }

  #save(): void {
    saveRecords(this.#dataDir, new Map([...this.#watchers].map(([source, { record }]) => [source, record])));
  }
}
