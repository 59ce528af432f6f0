/** Selects journal entries as `journalctl --unit` does: a unit's own, and those that systemd and privileged daemons log about it. */

import { compileGlob } from "../../base/glob.js";

/** SD_MESSAGE_COREDUMP in systemd's message catalog. */
const COREDUMP = "fc2e22bc6ee647b6b90729ab34a250b1";
/** See systemd.unit(5). A name without a type is that of a service. */
const UNIT_TYPE = /\.(?:service|socket|device|mount|automount|swap|target|path|timer|slice|scope)$/;

/** Returns the units that select an entry, starting with the one that it is about. Fields with an underscore are trusted. */
export function unitsOfEntry(fields: ReadonlyMap<string, string | readonly string[]>): readonly string[] {
  const isRoot = fields.get("_UID") === "0";
  const names = [
    fields.get("_PID") === "1" && "UNIT",
    isRoot && fields.get("MESSAGE_ID") === COREDUMP && "COREDUMP_UNIT",
    isRoot && "OBJECT_SYSTEMD_UNIT",
    "_SYSTEMD_UNIT",
    "_SYSTEMD_SLICE",
  ];
  return [...new Set(names.flatMap((name) => (name && fields.get(name)) || []))];
}

/** Returns a test of whether these values of `--unit` select an entry with some units. No values select every entry. */
export function unitSelector(patterns: readonly string[]): (units: readonly string[]) => boolean {
  // A backslash is part of a unit's name.
  const literal = (text: string): string => text.replaceAll("\\", "%");
  const tests = patterns.map((pattern): ((unit: string) => boolean) => {
    if (!/[*?[]/.test(pattern)) return (unit) => unit === (UNIT_TYPE.test(pattern) ? pattern : `${pattern}.service`);
    const { matches } = compileGlob(literal(pattern));
    return (unit) => matches(literal(unit));
  });
  return (units) => tests.length === 0 || tests.some((test) => units.some(test));
}
