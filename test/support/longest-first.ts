/** Starts the long test files first, so that none runs alone at the end. In a fresh checkout, vitest knows only their sizes. */

import { BaseSequencer, type TestSpecification } from "vitest/node";

/** Files that match nothing run last. `CI=true npm test` lists the time of each file. */
const LONGEST_FIRST = [
  /\/(?:docs|pack\.long|installed-commands\.long|chaos|simulation|keeper|mutations)\.test\.ts$/,
  /\/e2e\/.*\/(?:rolling-upgrade|corpus-since-previous|parity|masks|stored-columns)\.test\.ts$/,
  /\/scripts\/test\/|\/test\/(?:e2e|browser|differential|property|fuzz)\//,
];

function rankOf({ moduleId }: TestSpecification): number {
  const rank = LONGEST_FIRST.findIndex((pattern) => pattern.test(moduleId));
  return rank < 0 ? LONGEST_FIRST.length : rank;
}

export class LongestFirst extends BaseSequencer {
  /** The files of a project stay together, because only then do they share a process. */
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return (await super.sort(files)).sort(
      (a, b) => a.project.name.localeCompare(b.project.name) || rankOf(a) - rankOf(b),
    );
  }
}
