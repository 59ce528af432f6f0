import { expect, test } from "vitest";
import { YamlFile } from "../../../src/base/yaml-file.js";

const YAML = "rules:\n  - name: a\n    sources: [web, app]\n";

test.each([
  ["a code fence", `\n\`\`\`yaml\n${YAML}\`\`\`\n`],
  ["a fence of tildes, a BOM and CRLF", `\uFEFF~~~\n${YAML}~~~`.replaceAll("\n", "\r\n")],
  ["no-break spaces", YAML.replaceAll(" ", "\u00a0")],
  ["spaces before colons and line ends", YAML.replaceAll(":", "\u202f:").replaceAll("\n", "\u00a0\n")],
])("A file with %s is read", (_, text) => {
  expect(new YamlFile("f", text).toJs()).toEqual({ rules: [{ name: "a", sources: ["web", "app"] }] });
});

test("Values keep their no-break spaces and code fences", () => {
  const text = 'a: x\u00a0:\u00a0y\nb: ["x\u00a0y"]\nc: |\n  ```\n';
  expect(new YamlFile("f", text).toJs()).toEqual({ a: "x\u00a0:\u00a0y", b: ["x\u00a0y"], c: "```\n" });
});

test("A code fence among other text is named with its line", () => {
  expect(() => new YamlFile("f", `Use this file:\n\n\`\`\`yaml\n${YAML}\`\`\`\n`)).toThrow(
    "f:3: this line is a Markdown code fence",
  );
});
