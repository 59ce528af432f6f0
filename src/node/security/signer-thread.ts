/** Signs a certificate for `own-credential.ts`. */

import { issueNodeCredential } from "../../credentials/certificates.js";
import { serveCalls } from "../../runtime/service-thread.js";
import type { SignerOperations } from "./own-credential.js";

serveCalls<SignerOperations>({ issue: ({ file, id }) => issueNodeCredential(file, id) });
