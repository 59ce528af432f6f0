import { CommandError, EXIT } from "../../client/exit-codes.js";
import { LocalAdmin } from "../../client/remote/admin-client.js";
import { localNode } from "../../client/remote/default-node.js";

/** Asks the node of this machine for what only its own user may do. Throws a CommandError with the node's reason. */
export async function withAdmin<Result>(
  dataDir: string | undefined,
  use: (admin: LocalAdmin) => Promise<Result>,
): Promise<Result> {
  const admin = new LocalAdmin(localNode(dataDir));
  try {
    return await use(admin);
  } catch (error) {
    if (error instanceof CommandError) throw error;
    throw new CommandError(EXIT.usage, error instanceof Error ? error.message : String(error), error);
  } finally {
    admin.close();
  }
}
