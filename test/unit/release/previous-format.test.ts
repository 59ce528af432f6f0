import { expect, test } from "vitest";
import { corrected } from "../../../src/engine/formats/model/corrected-steps.js";
import { formatByName, previousFormat } from "../../../src/engine/front/formats.js";

test("the previous release's format has the old version of a corrected step, and lacks an added one", () => {
  const format = formatByName("combined");
  const [old, changed, added] = ["a", "b", "c"].map((text) => ({ kind: "literal", text }));
  const optional = [corrected(changed, [old]), corrected(added)];
  expect(previousFormat({ ...format, optional })).toMatchObject({ isPrevious: true, optional: [old] });
});
