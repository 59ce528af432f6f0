/** Maps a Parquet schema to column types, and to functions that write its values as JSON. */

import type { SchemaElement, SchemaTree } from "hyparquet";
import type { DeclaredColumn } from "../../engine/front/formats.js";
import {
  decimalJson,
  documentJson,
  doubleJson,
  floatJson,
  intervalJson,
  timestampFormatter,
  valueJson,
} from "./parquet-values.js";
import { UnsupportedDataError } from "./parts.js";

type Encoder = (value: unknown) => string;
type Struct = Readonly<Record<string, unknown>>;

/** A list or a map takes two levels. */
const MAX_DEPTH = 64;
export const FRACTION_DIGITS = { MILLIS: 3, MICROS: 6, NANOS: 9 } as const;
/** The library would round, reject or reshape values with these annotations. */
const READ_RAW = new Set(["DECIMAL", "JSON", "BSON", "INTERVAL", "GEOMETRY", "GEOGRAPHY", "LIST", "MAP"]);

export const annotationOf = (element: SchemaElement): string =>
  element.converted_type ?? element.logical_type?.type ?? "";

/** Returns the schema with which the library yields the values that {@link encoderOf} expects. */
export function rawSchema(node: SchemaTree, isInVariant = false): SchemaElement[] {
  if (node.path.length > MAX_DEPTH) throw new UnsupportedDataError(`more than ${MAX_DEPTH} levels of nesting`);
  const element = { ...node.element };
  const annotation = annotationOf(element);
  if (!isInVariant && READ_RAW.has(annotation)) {
    delete element.converted_type;
    delete element.logical_type;
  } else if (annotation === "DATE") element.converted_type = "DATE";
  return [element, ...node.children.flatMap((child) => rawSchema(child, isInVariant || annotation === "VARIANT"))];
}

function scalarOf(element: SchemaElement): readonly [DeclaredColumn["type"], Encoder] {
  const { type, logical_type: logical } = element;
  const annotation = annotationOf(element);
  if (annotation === "DECIMAL") {
    const scale = logical?.type === "DECIMAL" ? logical.scale : (element.scale ?? 0);
    return [scale === 0 ? "i64" : "f64", (value) => decimalJson(value as number | bigint | Uint8Array, scale)];
  }
  if (annotation.startsWith("TIMESTAMP") || type === "INT96") return ["timestamp", valueJson];
  if (annotation.startsWith("TIME")) {
    const unit = logical?.type === "TIME" ? logical.unit : type === "INT32" ? "MILLIS" : "MICROS";
    const format = timestampFormatter(FRACTION_DIGITS[unit]);
    return ["string", (value) => `"${format(BigInt(value as number | bigint)).slice(11, -1)}"`];
  }
  if (annotation === "JSON") return ["nothing", (value) => documentJson(value as Uint8Array)];
  if (annotation === "INTERVAL") return ["string", (value) => intervalJson(value as Uint8Array)];
  if (annotation === "NULL") return ["nothing", valueJson];
  if (annotation === "DATE") return ["string", valueJson];
  if (type === "DOUBLE" || annotation === "FLOAT16") return ["f64", (value) => doubleJson(value as number)];
  if (type === "FLOAT") return ["f64", (value) => floatJson(value as number)];
  if (type === "INT32" || type === "INT64") return ["i64", String];
  return [type === "BOOLEAN" ? "bool" : "string", valueJson];
}

/** Lists the columns of a field. Each member of a struct is one. */
export function columnsOf({ element, children, path }: SchemaTree): DeclaredColumn[] {
  if (element.repetition_type === "REPEATED") return [{ path, type: "nothing" }];
  if (children.length === 0) return [{ path, type: scalarOf(element)[0] }];
  return annotationOf(element) === "" ? children.flatMap(columnsOf) : [{ path, type: "nothing" }];
}

/** Returns a function that writes the values of a field as JSON. It throws if a damaged page yielded no value. */
export function encoderOf(node: SchemaTree): Encoder {
  const item = node.children.length === 0 ? scalarOf(node.element)[1] : groupEncoder(node);
  const encode = node.element.repetition_type === "REPEATED" ? joining("[", item, "]") : item;
  return (value) => {
    if (value === undefined) throw new Error(`missing value in column ${node.path.join(".")}`);
    return value === null ? "null" : encode(value);
  };
}

function joining(open: string, item: Encoder, close: string): Encoder {
  return (items) => open + (items as readonly unknown[]).map(item).join(",") + close;
}

function memberEncoder(member: SchemaTree, encode: Encoder = encoderOf(member)): Encoder {
  return (struct) => encode((struct as Struct)[member.element.name]);
}

function groupEncoder({ element, children }: SchemaTree): Encoder {
  const annotation = annotationOf(element);
  if (annotation === "VARIANT") return valueJson;
  const [entries] = children;
  if (children.length === 1 && entries?.element.repetition_type === "REPEATED") {
    const [first, second] = entries.children;
    if (annotation === "LIST") {
      // In the lists of older writers, the repeated field is itself the element.
      const isElement = second !== undefined || ["array", `${element.name}_tuple`].includes(entries.element.name);
      if (first === undefined || isElement) return memberEncoder(entries);
      return memberEncoder(entries, joining("[", memberEncoder(first), "]"));
    }
    if (annotation.startsWith("MAP") && first !== undefined && second !== undefined) {
      const [key, value] = [memberEncoder(first), memberEncoder(second)];
      const pair: Encoder = (entry) => `${quoted(key(entry))}:${value(entry)}`;
      return memberEncoder(entries, joining("{", pair, "}"));
    }
  }
  const members = children.map((child) => ({ key: JSON.stringify(child.element.name), encode: memberEncoder(child) }));
  return (struct) => `{${members.map(({ key, encode }) => `${key}:${encode(struct)}`).join(",")}}`;
}

const quoted = (json: string): string => (json.startsWith('"') ? json : JSON.stringify(json));
