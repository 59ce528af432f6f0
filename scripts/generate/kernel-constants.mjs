/**
 * Derives TypeScript constants from the declarations in a kernel's source that have a tag in their comment.
 *
 * - `@shared NAME` on a constant gives its value. Without `NAME`, it keeps its name. A 64-bit integer becomes a BigInt.
 * - `@shared NAME` on a class gives the offsets of its fields in bytes, and `sizeBytes`.
 * - `@sharedGroup NAME` gives an object with all constants up to the next blank line. `PLAIN_STRING` becomes the key `plainString`.
 */

const TAG = /@(shared|sharedGroup)\b(?: ([A-Z]\w*))?\s*\*\/\n/g;
const CONSTANT = /^(?:export )?const (\w+)(?:: (\w+))? = (.+);/gm;
const CLASS = /^@unmanaged\n(?:export )?class \w+ \{\n(.*?)^\}/msy;
/** Any other type is 32 bits wide, or a reference. */
const FIELD_BYTES = { bool: 1, u8: 1, i8: 1, u16: 2, i16: 2, u64: 8, i64: 8, f64: 8, v128: 16 };

/** Evaluates integer arithmetic on literals and on the other constants of `source`. */
function evaluate(expression, source) {
  const literals = expression.replace(/\b\w+\b/g, (word) => {
    const [, , , definition] = [...source.matchAll(CONSTANT)].find(([, name]) => name === word) ?? [];
    return `(${definition === undefined ? BigInt(word) : evaluate(definition, source)}n)`;
  });
  return new Function(`return ${literals};`)();
}

const literalOf = ([, , type, expression], source) =>
  `${evaluate(expression, source)}${type?.endsWith("64") ? "n" : ""}`;

const camelCase = (name) => name.toLowerCase().replace(/_(.)/g, (_, letter) => letter.toUpperCase());

const objectOf = (entries) => `{ ${entries.map(([key, value]) => `${key}: ${value}`).join(", ")} } as const`;

/** AssemblyScript aligns each field to its own size. */
function offsetsOf(body) {
  let sizeBytes = 0;
  const offsets = [...body.matchAll(/^ {2}(\w+): (\w+).*;/gm)].map(([, name, type]) => {
    const bytes = FIELD_BYTES[type] ?? 4;
    const offset = Math.ceil(sizeBytes / bytes) * bytes;
    sizeBytes = offset + bytes;
    return [name, offset];
  });
  return [...offsets, ["sizeBytes", sizeBytes]];
}

/** Returns a line such as `export const BATCH_ROWS = 8192;` for each tag. Throws if a value is not integer arithmetic. */
export function sharedConstantsOf(source) {
  return [...source.matchAll(TAG)].map(({ 0: text, 1: tag, 2: name, index }) => {
    const rest = source.slice(index + text.length);
    const [, body] = new RegExp(CLASS).exec(rest) ?? [];
    if (body !== undefined) return `export const ${name} = ${objectOf(offsetsOf(body))};`;
    const constants = [...rest.split("\n\n", 1)[0].matchAll(CONSTANT)];
    if (tag === "shared") return `export const ${name ?? constants[0][1]} = ${literalOf(constants[0], source)};`;
    return `export const ${name} = ${objectOf(constants.map((one) => [camelCase(one[1]), literalOf(one, source)]))};`;
  });
}
