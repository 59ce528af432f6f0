import { expect, test } from "vitest";
import { requestInZone } from "../../../src/engine/front/formats.js";
import { withMasks } from "../../../src/job/masks.js";
import { readingFlags } from "../../../src/planner/reading-flags.js";

test.each([undefined, "combined"])(
  "A suggested command repeats --log-tz and --mask next to the format %s",
  (format) => {
    const requested = withMasks(requestInZone(format, "Europe/Berlin"), { requested: "ips" });
    expect(readingFlags(requested)).toEqual({ format, mask: "ips", "log-tz": "Europe/Berlin" });
  },
);
