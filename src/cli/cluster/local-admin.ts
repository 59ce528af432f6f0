import { messageOf } from "../../base/message-of.js";
import { CommandError, usageError } from "../../client/exit-codes.js";
import { type LocalAdmin, openAdmin } from "../../client/remote/admin-client.js";
import { localNode } from "../../client/remote/default-node.js";

/** Calls the admin service of a local node. Throws a CommandError with the node's message if the call fails. */
export async function withAdmin<Result>(
  dataDir: string | undefined,
  use: (admin: LocalAdmin) => Promise<Result>,
): Promise<Result> {
  const admin = openAdmin(localNode(dataDir));
  try {
    return await use(admin);
  } catch (error) {
    if (error instanceof CommandError) throw error;
    throw usageError(messageOf(error), error);
  } finally {
    admin.close();
  }
}
