import { expect, test } from "vitest";
import { type ControlMessage, decodeControl, encodeControl } from "../../../src/node/driver/wire.js";
import { SIDE_CHANNEL_TAGS } from "../../../src/node/side-channel.js";

const HINT: ControlMessage = { core: "reduction", message: { scanned: [], split: [] } };

test.each<ControlMessage>([HINT, { core: "small", message: {} }])("no side channel swallows $core messages", (sent) => {
  const bytes = encodeControl(sent);
  expect(Object.values(SIDE_CHANNEL_TAGS)).not.toContain(bytes[0]);
  expect(decodeControl(bytes)).toMatchObject(sent);
});
