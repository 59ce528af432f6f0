/** What the job queue needs from a message broker. `adapters/nats/client.ts` implements it. */

export interface BrokerOptions {
  readonly url: string;
  /** The prefix of the streams and subjects. */
  readonly name: string;
  readonly credentials: string | undefined;
}

export interface Broker {
  readonly maxResultBytes: number;
  /** Waits a few seconds for a message. Rejects if the broker must be opened again. */
  next(): Promise<QueueMessage | undefined>;
  close(): Promise<void>;
}

export interface QueueMessage {
  /** The ID that its publisher gave it. */
  readonly id: string | undefined;
  /** Distinguishes it from all other messages, and is the same in every delivery. */
  readonly serial: string;
  readonly body: string;
  /** By the broker's clock, in Unix milliseconds. */
  readonly publishedMs: number;
  /** Includes this delivery. */
  readonly deliveries: number;
  /** Reports progress, so that the message is not delivered to another node. */
  extend(): void;
  /** Has the message delivered again after a delay. */
  release(delayMs: number): void;
  /** Stores the result under a subject that ends with `token`, and only then acknowledges the message. */
  finish(token: string, result: string): Promise<void>;
}
