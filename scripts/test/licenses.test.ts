import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { builtFile } from "../../src/base/package-root.js";
import { nodeFile } from "../../test/support/spawn-node.js";

/** The operative phrase of the MIT, Apache, BSD, ISC and Blue Oak licenses and of the Unlicense. */
const GRANT =
  /permission is hereby granted|grant of copyright license|licensed under the apache license|redistribution and use in source|permission to use, copy, modify|free and unencumbered software|each contributor licenses you/i;

const sections = readFileSync(builtFile("LICENSES.txt"), "utf8").split(/^={80}\n/m);
const packages = new Map(
  sections.flatMap((section) => {
    const titles = section.split("\n\n")[0].matchAll(/^(\S+) \d+\.\d+\.\d+\S* \(/gm);
    return Array.from(titles, ([, name]) => [name, section.replace(/\s+/g, " ")] as const);
  }),
);

test("Every package in the node's bundle is listed", () => {
  // This bundle keeps its names, so esbuild names each module's function after its path.
  const text = readFileSync(nodeFile(), "utf8").replaceAll("\\\n", "");
  const paths = text.matchAll(/"([^"\s]*node_modules\/(?:@[^/]+\/)?[^/]+)\/[^"\s]*"\(/g);
  const directories = new Set([...paths].map(([, directory]) => directory));
  // libp2p's packages are in a minified bundle, for which this one has a stub per import.
  for (const [, name] of text.matchAll(/"libp2p:((?:@[^/]+\/)?[^/"]+)[^"]*"\(/g))
    directories.add(`node_modules/${name}`);
  const names = [...directories].map(
    (path) => JSON.parse(readFileSync(builtFile(`../${path}/package.json`), "utf8")).name,
  );
  expect(names).toEqual(expect.arrayContaining(["commander", "libp2p"]));
  expect(names.filter((name) => !packages.has(name))).toEqual([]);
});

test("Indirect dependencies in the bundle of libp2p are listed", () => {
  expect([...packages.keys()]).toEqual(expect.arrayContaining(["@noble/curves", "multiformats"]));
});

test("Every listed package has the text of its license", () => {
  expect(packages.size).toBeGreaterThan(100);
  expect([...packages].filter(([, text]) => !GRANT.test(text)).map(([name]) => name)).toEqual([]);
});

test("Copyright notices that exist only in source headers are included", () => {
  expect(packages.get("@bufbuild/protobuf")).toContain("Copyright 2008 Google Inc.");
  expect(packages.get("xz-decompress")).toContain("(c) 2020 Igalia");
});

test("A reference to the Apache License names a package that has its terms", () => {
  const names = [...sections.join("").matchAll(/with the terms given above for (\S+)/g)].map(([, name]) => name);
  expect(names.length).toBeGreaterThan(0);
  for (const name of names) expect(packages.get(name)).toContain("Grant of Copyright License");
});
