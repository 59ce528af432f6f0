/** Finds the members that an upgrade has not reached yet. */

import { nameList } from "../../base/name-list.js";
import { versionText } from "../../cluster/work-view.js";
import type { ListedMember } from "../../wire/wire-cluster.js";
import { type Problem, problemOf } from "./diagnosis.js";

const { compare: compareNumbered } = new Intl.Collator("en", { numeric: true });

const compareVersions = (left: ListedMember, right: ListedMember): number =>
  left.semanticsVersion - right.semanticsVersion || compareNumbered(left.version ?? "", right.version ?? "");

/** `members` are those that have not left. One that is down counts with the version that it ran last. */
export function versionProblems(members: readonly ListedMember[]): readonly Problem[] {
  const newest = members.toSorted(compareVersions).at(-1);
  if (newest === undefined) return [];
  const upgraded = members.filter((member) => compareVersions(member, newest) === 0).map(({ name }) => name);
  const others = `${nameList(upgraded)} ${upgraded.length === 1 ? "runs" : "run"} ${versionText(newest)}`;
  return members
    .filter((member) => compareVersions(member, newest) < 0)
    .map((member) =>
      problemOf(
        "node-outdated",
        { node: member.name },
        member.semanticsVersion === newest.semanticsVersion
          ? [`${member.name} runs ${versionText(member)}.`, `Meanwhile, ${others}.`, "Upgrade it."]
          : [
              `The upgrade is unfinished: ${member.name} has ${versionText(member)}.`,
              `It shares no work with the upgraded nodes, so queries and rules on each side lack the logs of the other (${others}).`,
              "Upgrade it and keep its data directory, which has its rules and dashboards, or roll the others back.",
            ],
      ),
    );
}
