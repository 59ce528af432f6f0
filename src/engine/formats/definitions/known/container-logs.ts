/** Wrappers that container runtimes and their log viewers put around an application's lines. */

import { type FieldOperation, fieldNamed } from "../../model/format.js";
import { levelPattern } from "../../model/levels.js";
import type { Wrapper } from "../../model/wrapper.js";
import { enterRest } from "../wrappers.js";
import { until } from "./message-log.js";

const TIME: FieldOperation = { kind: "time", layout: "iso", field: "container_time" };
const SPACE: FieldOperation = { kind: "literal", text: " " };

const INSIDE = enterRest("container_line");

/** Compose colors service names on a terminal, and `script` records those codes. */
const COLOR: FieldOperation = { kind: "between", open: "\x1b[", close: "m", field: null };

/** Compose erases its progress line before it prints a log line. */
const EMPTIES_LINE: FieldOperation = { kind: "skip", text: "\x1b[2K" };

/** Stern announces each container that it starts or stops following. */
const POD_NOTICES = ["+ ", "- "].map((text): FieldOperation => ({ kind: "not", text }));

const LEVEL = levelPattern("trace", "fatal", "notice", "warning", "critical");

/** Requires a numbered or padded name, because other logs also contain `|`, often after a level. */
const COMPOSE_LINE = new RegExp(
  String.raw`^(?:.\[2K)?(?:.\[[\d;]*m)?(?!${LEVEL} )(?:[a-z][\w.-]*[-_]\d+ +|[a-z][\w.@-]* {2,})\|`,
  "i",
);

/** Output of `docker logs --timestamps` and `kubectl logs --timestamps`, recognized by its long fraction. */
const TIMESTAMPS: Wrapper = {
  name: "timestamps",
  description: "the output of docker logs --timestamps",
  operations: [TIME, SPACE, ...INSIDE],
  derivations: [],
  streams: [],
  fields: [fieldNamed("container_time")],
  needsInnerFormat: true,
  looksLike: /^[^ ]{19}\.\d{7,9}(?:Z|[+-]\d\d:\d\d) /,
};

export const CONTAINER_WRAPPERS: readonly Wrapper[] = [
  {
    name: "docker",
    description: "Docker's json-file",
    operations: [
      {
        kind: "json",
        fields: [
          { field: "container_line", path: ["log"], conversion: { type: "string" }, isRequired: true },
          { field: "stream", path: ["stream"], conversion: { type: "string" } },
          {
            field: "container_time",
            path: ["time"],
            conversion: { type: "timestamp", layout: "iso" },
            isRequired: true,
          },
        ],
      },
      { kind: "enter", field: "container_line" },
    ],
    derivations: [],
    streams: ["stream"],
    part: { field: "container_line", kind: "no-line-end" },
    markers: ['"stream":'],
    fields: [fieldNamed("container_time"), fieldNamed("stream")],
    looksLike: /^\{(?=.*"stream":).*"time":/s,
    isUnambiguous: true,
  },
  {
    name: "cri",
    description: "CRI",
    operations: [TIME, SPACE, until(" ", "stream"), until(" ", "tag"), ...INSIDE],
    derivations: [],
    streams: ["stream"],
    part: { field: "tag", kind: "tag" },
    markers: [" stdout ", " stderr "],
    fields: [fieldNamed("container_time"), fieldNamed("stream")],
    looksLike: /^[^ ]+ (?:stdout|stderr) [FP]/,
    isUnambiguous: true,
  },
  {
    name: "compose",
    description: "docker compose logs",
    operations: [
      // `docker compose up` starts with "Attaching to" and the names of the services.
      { kind: "not", text: "Attachin" },
      EMPTIES_LINE,
      COLOR,
      { kind: "until-any", delimiters: " |", field: "service" },
      { kind: "spaces" },
      { kind: "literal", text: "|" },
      COLOR,
      { kind: "skip", text: " " },
      COLOR,
      ...INSIDE,
    ],
    derivations: [],
    streams: ["service"],
    fields: [fieldNamed("service")],
    looksLike: COMPOSE_LINE,
    program: /^([\w.@-]+) +\| .*\S/,
  },
  {
    name: "kubectl",
    description: "kubectl logs --prefix",
    operations: [{ kind: "literal", text: "[pod/" }, until("/", "pod"), until("] ", "container"), ...INSIDE],
    derivations: [],
    streams: ["pod", "container"],
    fields: [fieldNamed("pod"), fieldNamed("container")],
    looksLike: /^\[pod\//,
  },
  {
    name: "stern",
    description: "stern",
    operations: [...POD_NOTICES, until(" ", "pod"), until(" ", "container"), ...INSIDE],
    derivations: [],
    streams: ["pod", "container"],
    fields: [fieldNamed("pod"), fieldNamed("container")],
    // Pod names end in an ordinal or in five random characters without vowels.
    looksLike: /^[a-z0-9][a-z0-9.-]*-(?:\d+|[bcdfghjklmnpqrstvwxz2456789]{5}) [a-z0-9-]+ /,
  },
  TIMESTAMPS,
];
