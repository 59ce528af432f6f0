/** Generates requests from the proto descriptors and from the console's schemas, so that new methods and fields are covered. */

import { loadFileDescriptorSetFromBuffer } from "@grpc/proto-loader";
import { descriptorSetBase64 } from "../../src/generated/descriptor-set.js";

/** Values for text fields, by the field's name in lowercase. A field with another name gets `input`. */
export type Aim = Readonly<Record<string, unknown>> & { readonly input: string };

const definitions = loadFileDescriptorSetFromBuffer(Buffer.from(descriptorSetBase64, "base64"), {
  longs: String,
  defaults: false,
});

export const METHODS = Object.entries(definitions)
  .filter(([name, definition]) => name.startsWith("logmr.") && !("format" in definition))
  .flatMap(([, service]) => Object.values(service));

/** Without these, a request is refused as malformed before it can reach any data. */
const ESSENTIAL = /^(?:request|query|sql|rows|search|key|clientkey|jobid|name|yaml|file)$/;

const plain = (name: string): string => name.replaceAll("_", "").toLowerCase();
const fieldsOf = ({ typeName }) => {
  const name = typeName.replace(/^\./, "");
  return (definitions[name] ?? definitions[`logmr.v1.${name}`])?.type.field ?? [];
};
const isMessage = (field): boolean => field.type === "TYPE_MESSAGE";
const isEssential = (field, owner: string): boolean =>
  (ESSENTIAL.test(plain(field.name)) && !(owner === "QueryRequest" && field.name === "request")) ||
  (owner.endsWith("TailQuery") && field.name === "inputs");

function numberFor(name: string): number {
  if (/until.*micros/.test(name)) return -1;
  if (name.includes("until")) return Date.now() + 60_000;
  if (/since.*ms|seekms/.test(name)) return Date.now() - 3_600_000;
  return /(?:deadline|age|duration)ms|bytes/.test(name) ? 3_600_000 : 1;
}

const textFor = (name: string, aim: Aim): unknown =>
  name.endsWith("key") ? crypto.randomUUID() : (aim[name] ?? aim.input);

/** Returns the essential fields of a message, and those along `path`. */
function build(owner: string, fields, path: readonly string[], given: Aim): object {
  const chosen = fields.filter((field) => field.name === path[0] || isEssential(field, owner));
  // With inputs, a query must read them FROM logs.
  const aim = path[0] === "inputs" ? { ...given, sql: String(given.sql).replace(/'.*'/, "logs") } : given;
  return Object.fromEntries(
    chosen.map((field) => {
      const name = owner === "ListSourcesRequest" && field.name === "name" ? "source" : plain(field.name);
      const value = isMessage(field)
        ? build(field.typeName, fieldsOf(field), field.name === path[0] ? path.slice(1) : [], aim)
        : ({ TYPE_STRING: textFor(name, aim), TYPE_BYTES: aim[name] ?? Buffer.from(aim.input), TYPE_BOOL: true }[
            field.type
          ] ?? numberFor(name));
      return [field.name, field.label === "LABEL_REPEATED" ? [value] : value];
    }),
  );
}

const pathsOf = (fields, depth: number): readonly string[][] =>
  fields.flatMap((field) => [
    [field.name],
    ...(isMessage(field) && depth > 0 ? pathsOf(fieldsOf(field), depth - 1) : []).map((rest) => [field.name, ...rest]),
  ]);

/** Returns a minimal request of a method, and one for each of its fields down to `depth`, by the path of that field. */
export function requestsOf(
  { requestType: { type } },
  aim: Aim,
  depth: number,
): readonly (readonly [field: string, request: object])[] {
  return [[], ...pathsOf(type.field, depth)].map((path) => [path.join("."), build(type.name, type.field, path, aim)]);
}

function valueOfSchema(name: string, schema, aim: Aim): unknown {
  if (schema.enum !== undefined) return schema.enum.at(-1);
  if (schema.type === "array") return [valueOfSchema(name, schema.items, aim)];
  const text = textFor(plain(name), aim);
  return { string: text, boolean: true, integer: Math.max(1, schema.minimum), object: aim[name] ?? {} }[schema.type];
}

/** Returns the required parameters of a console route, and those with each optional one. */
export function bodiesOf({ body }, aim: Aim): readonly (readonly [parameter: string, body: object])[] {
  const entries = Object.entries(body).map(([name, { schema }]) => [name, valueOfSchema(name, schema, aim)] as const);
  const base = Object.fromEntries(entries.filter(([name]) => body[name].isRequired || name === "inputs"));
  if ("sql" in base && "inputs" in base) base.sql = "SELECT * FROM logs";
  const optional = entries.filter(([name]) => !(name in base));
  return [["", base], ...optional.map(([name, value]) => [name, { ...base, [name]: value }] as const)];
}
