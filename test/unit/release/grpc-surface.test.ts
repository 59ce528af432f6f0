import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { packageRoot } from "../../../src/base/package-root.js";

/** Returns a line for each method, field and enum value, such as `Member string id = 1`. */
function declarationsIn(directory: string): readonly string[] {
  const text = readdirSync(directory).map((name) => readFileSync(join(directory, name), "utf8"));
  const scopes: string[] = [];
  return [
    ...text
      .join("")
      .replace(/\/\/.*/g, "")
      .matchAll(/([^{};]*)([{};])/g),
  ].flatMap(([, words = "", end]) => {
    const declaration = words.trim().replace(/\s+/g, " ").replace(/ \[.*/, "");
    if (end === "{") scopes.push(declaration.split(" ")[1] ?? "");
    if (end === "}") scopes.pop();
    return end === ";" && scopes.length > 0 && !/^(reserved|option) /.test(declaration)
      ? `${scopes.join(".")} ${declaration}`
      : [];
  });
}

test("no gRPC method or field of any release has been removed or renumbered", () => {
  const current = new Set(declarationsIn(join(packageRoot(), "proto/logmr/v1")));
  const released = readFileSync(join(import.meta.dirname, "fixtures/grpc.txt"), "utf8")
    .trimEnd()
    .split("\n");
  expect(released.length).toBeGreaterThan(500);
  expect(released.filter((declaration) => !current.has(declaration))).toEqual([]);
});
