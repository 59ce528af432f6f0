import { MessageChannel, type MessagePort } from "node:worker_threads";

/** A smaller buffer may be part of Node's pool. */
const MIN_BYTES = 64 * 1024;

let closedPort: MessagePort | undefined;

/**
 * Frees a large buffer that nothing else uses, by transferring it to a closed port. Ciphers and decompressors allocate one for every
 * block, and leaving those to the garbage collector costs time and dozens of megabytes.
 */
export function freeBuffer({ buffer, length }: Buffer): void {
  if (length < MIN_BYTES || !(buffer instanceof ArrayBuffer)) return;
  if (closedPort === undefined) {
    closedPort = new MessageChannel().port1;
    closedPort.close();
  }
  closedPort.postMessage(null, [buffer]);
}
