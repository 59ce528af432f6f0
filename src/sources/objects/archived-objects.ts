/** Objects in an archive storage class, which must be restored before they can be read. */

import { nameList } from "../../base/name-list.js";
import type { ListedObject } from "../model/object-url.js";
import { FetchError } from "./fetch-error.js";
import { probeObject } from "./fetch-object.js";

export const ARCHIVE_CLASSES: readonly string[] = ["GLACIER", "DEEP_ARCHIVE"];

/** The archived objects of one listing. */
export class ArchivedObjects {
  /** By storage class. */
  readonly #isUnreadable = new Map<string, boolean>();
  readonly #omitted: string[] = [];

  /** Tries one object of each class, because some compatible servers serve these classes at once. */
  async isUnreadable({ url }: ListedObject, storageClass: string): Promise<boolean> {
    const isUnreadable =
      this.#isUnreadable.get(storageClass) ??
      (await probeObject(url).then(
        () => false,
        (error: unknown) => error instanceof FetchError && error.status === 403,
      ));
    this.#isUnreadable.set(storageClass, isUnreadable);
    return isUnreadable;
  }

  /** Records an object that the query would have read. */
  omit(key: string): void {
    this.#omitted.push(key);
  }

  /** Throws a {@link FetchError} if archived objects leave the query with no schema, or with nothing of its time range. */
  requireReadable(hasSchema: boolean, hasMatches: boolean): void {
    if (hasMatches || (hasSchema && this.#omitted.length === 0)) return;
    const classes = [...this.#isUnreadable].flatMap(([name, isUnreadable]) => (isUnreadable ? name : []));
    if (classes.length === 0) return;
    throw new FetchError("refused", `the matching objects are archived in ${nameList(classes)}. Restore them first`);
  }

  get note(): string | undefined {
    const { length } = this.#omitted;
    if (length === 0) return undefined;
    const amount = length === 1 ? "1 archived object" : `${length} archived objects`;
    return `Skipped ${amount}, which must be restored before logmr can read ${length === 1 ? "it" : "them"}: ${nameList(this.#omitted)}.`;
  }
}
