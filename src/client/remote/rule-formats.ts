import { isOutdated } from "../../job/releases.js";
import { CommandError, EXIT } from "../exit-codes.js";
import { withNode } from "./connect.js";

/** Throws a {@link CommandError} if the node would store rules without their formats, because it is too old to know the field. */
export async function checkRuleFormats(node: Parameters<typeof withNode>[0]): Promise<void> {
  const { self, members } = await withNode(node, (client) => client.cluster());
  const entry = members.find(({ id }) => id === self);
  if (entry === undefined || isOutdated(entry))
    throw new CommandError(
      EXIT.failed,
      `the node ${entry?.name ?? self} is too old to store formats with rules; upgrade it`,
    );
}
