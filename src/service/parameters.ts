/** The parameters of a request body. One definition gives the type, the validation and the OpenAPI schema. */

import { CommandError, usageError } from "../client/exit-codes.js";
import { nearestName } from "../engine/front/display.js";

export interface Parameter<Value> {
  /** JSON Schema. */
  readonly schema: Readonly<Record<string, unknown>>;
  /** Completes "must be …". */
  readonly expected: string;
  readonly isRequired: boolean;
  accepts(value: unknown): value is Value;
}

export type Parameters = Readonly<Record<string, Parameter<unknown>>>;

export type BodyOf<Given extends Parameters> = {
  readonly [Name in keyof Given]: Given[Name] extends Parameter<infer Value> ? Value : never;
};

function optional<Value>(
  schema: Parameter<Value>["schema"],
  expected: string,
  isValid: (value: unknown) => boolean,
): Parameter<Value | undefined> {
  const accepts = (value: unknown): value is Value | undefined => value === undefined || isValid(value);
  return { schema, expected, isRequired: false, accepts };
}

export const required = <Value>(parameter: Parameter<Value | undefined>): Parameter<Value> => ({
  ...parameter,
  isRequired: true,
  accepts: (value): value is Value => value !== undefined && parameter.accepts(value),
});

const isText = (value: unknown): boolean => typeof value === "string";

export const text = (description: string): Parameter<string | undefined> =>
  optional({ type: "string", description }, "a string", isText);

export const texts = (description: string): Parameter<readonly string[] | undefined> =>
  optional(
    { type: "array", items: { type: "string" }, description },
    "an array of strings",
    (value) => Array.isArray(value) && value.every(isText),
  );

export const flag = (description: string): Parameter<boolean | undefined> =>
  optional({ type: "boolean", description }, "true or false", (value) => typeof value === "boolean");

/** An object whose contents the route validates. */
export const object = (description: string): Parameter<object | undefined> =>
  optional({ type: "object", description }, "an object", (value) => value?.constructor === Object);

export const textsByName = (description: string): Parameter<Readonly<Record<string, string>> | undefined> =>
  optional(
    { type: "object", additionalProperties: { type: "string" }, description },
    "an object with string values",
    (value) => value?.constructor === Object && Object.values(value).every(isText),
  );

export const indexes = (description: string): Parameter<readonly number[] | undefined> =>
  optional(
    { type: "array", items: { type: "integer", minimum: 0 }, description },
    "an array of integers from 0",
    (value) => Array.isArray(value) && value.every((item) => Number.isInteger(item) && item >= 0),
  );

/** Both bounds are inclusive. */
export const integer = (description: string, minimum: number, maximum: number): Parameter<number | undefined> =>
  optional(
    { type: "integer", minimum, maximum, description },
    `an integer from ${minimum} to ${maximum}`,
    (value) => typeof value === "number" && Number.isInteger(value) && value >= minimum && value <= maximum,
  );

export const choice = <const Value extends string>(
  description: string,
  values: readonly Value[],
): Parameter<Value | undefined> =>
  optional({ type: "string", enum: values, description }, `one of ${values.join(", ")}`, (value) =>
    values.some((known) => known === value),
  );

/** Selects the logs that a request reads. The times fit `timesOf`. */
export const SELECTION = {
  inputs: texts("Files or sources to read, from among the inputs of the console. The default is all of them."),
  since: text("Read only records at or after this time: ISO 8601, or an age such as 1h."),
  until: text("Read only records before this time."),
  tz: text("The time zone for days and for times without an offset. The default is UTC."),
};

/** Returns the JSON Schema of a body. */
export const jsonSchemaOf = (parameters: Parameters): { readonly type: "object"; readonly [key: string]: unknown } => ({
  type: "object",
  properties: Object.fromEntries(Object.entries(parameters).map(([name, { schema }]) => [name, schema])),
  required: Object.keys(parameters).filter((name) => parameters[name]?.isRequired),
  additionalProperties: false,
});

/** Returns a valid body without its null values. Throws a {@link CommandError} that names the wrong parameter. */
export function parseBody<Given extends Parameters>(parameters: Given, json: unknown): BodyOf<Given> {
  if (typeof json !== "object" || json === null || Array.isArray(json)) {
    throw usageError("the request body must be a JSON object");
  }
  const body = Object.fromEntries(Object.entries(json).filter(([, value]) => value !== null));
  const names = Object.keys(parameters);
  const unknown = Object.keys(body).find((name) => !names.includes(name));
  if (unknown !== undefined) {
    const nearest = nearestName(unknown, names);
    const advice = nearest === undefined ? `the parameters are: ${names.join(", ") || "none"}` : `use "${nearest}"`;
    throw usageError(`unknown parameter ${JSON.stringify(unknown)}; ${advice}`);
  }
  for (const [name, parameter] of Object.entries(parameters)) {
    if (parameter.accepts(body[name])) continue;
    const problem = body[name] === undefined ? "is required and must be" : "must be";
    throw usageError(`the parameter "${name}" ${problem} ${parameter.expected}`);
  }
  return body as BodyOf<Given>;
}
