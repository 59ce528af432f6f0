/** Defines the pod columns that a query names for Docker's containers, and notes the containers that lack them. */

import { nameList } from "../../base/name-list.js";
import { call, columnNamesOf, type FieldName } from "../../engine/front/sql.js";
import type { Expression } from "../../engine/plan.js";
import { containerIdOf, containerOf, NAME_COLUMNS } from "../../job/containers.js";
import { type Note, noteOf } from "../../job/note.js";
import { LABEL_PREFIX, podValue } from "../../job/pods.js";
import { fieldsOfFormats } from "../../sources/model/format-fields.js";
import { hasWrapper, isPodColumn, pathColumnOf, podField } from "../../sources/model/pod-columns.js";
import { queriesOf } from "./computed-fields.js";
import type { QueryState } from "./query-state.js";
import { nextSearch } from "./unknown-columns.js";

type State = Pick<QueryState, "request" | "formats" | "traitsOf">;

const BARE_NAMES = ["namespace", "workload", "container"];
/** The pod column that each name stands for. */
const COLUMNS: ReadonlyMap<string, string> = new Map([
  ...Object.entries(NAME_COLUMNS),
  ...BARE_NAMES.map((name) => [name, name] as const),
  ...[...BARE_NAMES, "pod", "image"].map((name) => [`_${name}`, name] as const),
]);
/** Saves parsing most queries. */
const MAY_NAME = /namespace|workload|container(?! text)|_pod|_image|label\.|"docker /i;

const isLabel = (name: string): boolean => name.toLowerCase().startsWith(LABEL_PREFIX);

const isContainerColumn = (name: string): boolean => isLabel(name) || COLUMNS.has(name.toLowerCase());

/** Whether every line of a pod's or a container's log has this column, whatever its text. */
export const isFileColumn = (format: string, name: string): boolean =>
  isPodColumn(format, name) || (isContainerColumn(name) && hasWrapper([format], "docker"));

function namedColumns(state: State): readonly string[] {
  const texts = queriesOf(state.request).filter((text) => MAY_NAME.test(text));
  const names = texts.flatMap(columnNamesOf).filter(isContainerColumn);
  return [...new Set(names.map((name) => (isLabel(name) ? name : name.toLowerCase())))];
}

const isKeyIn = (formats: readonly string[], name: string): boolean =>
  fieldsOfFormats(formats).some((field) => field.name.toLowerCase() === name.toLowerCase());

/** Whether the logs must first be searched for a field of this name, which their samples may have missed. */
function mayBeOwnField(state: QueryState, name: string): boolean {
  const isAmbiguous = isLabel(name)
    ? state.formats.every((_, file) => podValue(state.traitsOf(file).pod, name) === null)
    : BARE_NAMES.includes(name);
  return isAmbiguous && nextSearch(state, name) !== undefined;
}

/** Adds hidden columns to the `fields` of these `formats`. A log's own key of such a name stays as it is. */
export function withContainerColumns(
  fields: readonly FieldName[],
  formats: readonly string[],
  state: QueryState,
): readonly FieldName[] {
  const names = namedColumns(state);
  if (names.length === 0) return fields;
  const others = state.formats.filter((_, file) => containerOf(state.traitsOf(file).pod) === undefined);
  const hasContainers = others.length < state.formats.length;
  // With Docker as its runtime, the kubelet links to such logs under the names of their pods.
  const hasLinks = hasWrapper([...new Set(others)], "docker");
  const columns = new Map(fields.map((one) => [one.name, one]));
  for (const name of names) {
    const applies = hasContainers || name in NAME_COLUMNS || (hasLinks && name.startsWith("_"));
    if (!applies || isKeyIn(formats, name)) continue;
    if (!columns.has(name) && mayBeOwnField(state, name)) continue;
    const column = COLUMNS.get(name) ?? name;
    const fromPath = hasLinks && !(name in NAME_COLUMNS) ? pathColumnOf(column) : undefined;
    const ofPods = columns.get(name)?.definition ?? fromPath;
    // No file has both a Kubernetes path and a container.
    const definition: Expression =
      ofPods === undefined ? podField(column) : call("coalesce", "string", podField(column), ofPods);
    columns.set(name, { name, type: "string", isHidden: true, definition });
  }
  return [...columns.values()];
}

/** It has the code of the note on pods, with which a rule is `unknown`. */
export function noteOnUnknownContainers(files: readonly string[]): Note {
  const pods = nameList([...new Set(files.map((file) => `container ${containerIdOf(file)?.slice(0, 12)}`))]);
  const cause =
    "Docker's config.v2.json beside the log is missing, incomplete or unreadable; usually only root may read it.";
  return noteOf(
    "pod-labels-unknown",
    `The name and labels of ${pods} are unknown, so they count as absent. ${cause}`,
    files,
    { pods },
  );
}

export function containerNotes(state: State): readonly Note[] {
  const names = namedColumns(state);
  const logs = (names.length === 0 ? [] : state.formats).flatMap((format, file) => {
    const { name, pod, isEmpty } = state.traitsOf(file);
    const container = isEmpty ? undefined : containerOf(pod);
    return container === undefined ? [] : { name, format, isUnknown: container.name === "" };
  });
  const formats = logs.map(({ format }) => format);
  const keys = names.filter((name) => isKeyIn(formats, name));
  const unknown = logs.flatMap(({ name, isUnknown }) => (isUnknown && keys.length < names.length ? name : []));
  return [
    ...(unknown.length === 0 ? [] : [noteOnUnknownContainers(unknown)]),
    ...BARE_NAMES.filter((name) => keys.includes(name)).map((name) =>
      noteOf(
        "shadowed-field",
        `"${name}" is a key of some records. For the Docker container that wrote a record, use _${name}.`,
        [],
        { name },
      ),
    ),
  ];
}
