/** Decrypts files in the age format (https://age-encryption.org/v1), binary or ASCII-armored, with age's own library. */

import { Decrypter, type Stanza } from "age-encryption";
import { ageIdentityFile, readAgeIdentities } from "./age-identity.js";
import { MissingKeyError, type Parts, UNEXPECTED_END, UnsupportedDataError } from "./parts.js";

const ARMOR_START = "-----BEGINAGEENCRYPTEDFILE-----";
const ARMOR_END = "-----ENDAGEENCRYPTEDFILE-----";
const DASH = 0x2d;

/** Throws a {@link MissingKeyError} if the file cannot be read or has an invalid identity. */
export function decrypterFor(identityFile: string): Decrypter {
  const decrypter = new Decrypter();
  for (const { line, identity } of readAgeIdentities(identityFile)) {
    try {
      decrypter.addIdentity(identity);
    } catch {
      // The library's message can quote the secret.
      throw new MissingKeyError(`line ${line} of ${identityFile} is not a valid identity. Copy the file again`);
    }
  }
  return decrypter;
}

/** Yields only authenticated text. Throws a {@link MissingKeyError} if no identity matches. */
export async function* decryptAge(parts: Parts): Parts {
  const identityFile = ageIdentityFile();
  if (identityFile === undefined) {
    throw new MissingKeyError("no identity was given. Pass --age-identity FILE, or set age-identity on the node");
  }
  const decrypter = decrypterFor(identityFile);
  // The library tries identities in order, so this one is reached only if no other matches.
  decrypter.addIdentity({
    unwrapFileKey(stanzas: readonly Stanza[]) {
      if (stanzas.some(({ args }) => args[0] === "scrypt")) throw new UnsupportedDataError("a passphrase");
      throw new MissingKeyError(
        `no identity in ${identityFile} matches its recipients. Add the right one to that file`,
      );
    },
  });
  const input = withoutArmor(parts);
  const stream = new ReadableStream<Uint8Array>(
    {
      async pull(controller) {
        const next = await input.next();
        if (next.done === true) controller.close();
        else controller.enqueue(next.value);
      },
      // The caller closes the file once this generator returns, so no read may remain in progress.
    },
    { highWaterMark: 0 },
  );
  try {
    yield* await decrypter.decrypt(stream);
  } finally {
    await input.return(undefined);
  }
}

/** The library removes armor only from a whole file. Lenient decoding is safe, because the result is authenticated. */
async function* withoutArmor(parts: Parts): AsyncGenerator<Uint8Array> {
  let state: "start" | "binary" | "header" | "body" = "start";
  let text = "";
  for await (const part of parts) {
    if (state === "start" && part.length > 0) state = part[0] === DASH ? "header" : "binary";
    if (state === "binary") {
      yield part;
      continue;
    }
    text += Buffer.from(part.buffer, part.byteOffset, part.length).toString("latin1").replace(/\s+/g, "");
    if (state === "header" && text.length >= ARMOR_START.length)
      [state, text] = ["body", text.slice(ARMOR_START.length)];
    if (state !== "body") continue;
    const dash = text.indexOf("-");
    const end = dash < 0 ? text.length - (text.length % 4) : dash;
    if (end > 0) yield Buffer.from(text.slice(0, end), "base64");
    text = text.slice(end);
    if (dash >= 0 && !ARMOR_END.startsWith(text)) throw new Error("unexpected text at the end of the armor");
  }
  if (state !== "binary" && text !== ARMOR_END) throw new Error(UNEXPECTED_END);
}
