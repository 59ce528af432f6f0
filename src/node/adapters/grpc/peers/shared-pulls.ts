/**
 * Multiplexes pulls from one node over a single call. Opening a call costs about as much as sending a megabyte, which
 * is more than most responses contain. The call stays open briefly after the last pull, in case more follow.
 */

import type { ExchangeClient, PullResponse } from "../../../../generated/logmr/v1/exchange.js";
import type { Cancel } from "../../../../ports/clock.js";
import type { PullRequest } from "../../../../ports/exchange.js";
import { readStream } from "../../../../transport/grpc/read-stream.js";
import { taskToWire } from "../../../../wire/wire-wants.js";
import { openPullStream, Pull, type PullStream, type TransferEvents } from "./pull-client.js";

/** An unused call is closed after one to two of these intervals. */
const IDLE_MS = 1000;

interface SharedCall {
  readonly stream: PullStream;
  readonly pulls: Map<number, Pull>;
  readonly idleTimer: NodeJS.Timeout;
  isUsed: boolean;
}

export class SharedPulls {
  readonly #channel: ExchangeClient;
  #call: SharedCall | undefined;
  #nextNumber = 1;

  constructor(channel: ExchangeClient) {
    this.#channel = channel;
  }

  start(request: PullRequest, events: TransferEvents): Cancel {
    this.#call ??= this.#open();
    const call = this.#call;
    call.isUsed = true;
    const number = this.#nextNumber;
    this.#nextNumber += 1;
    const pull = new Pull(request, events);
    call.pulls.set(number, pull);
    call.stream.write({ number, task: taskToWire(request) });
    return () => {
      if (!call.pulls.has(number)) return;
      pull.withdraw();
      this.#withdraw(call, number);
    };
  }

  #open(): SharedCall {
    const stream = openPullStream(this.#channel);
    const idleTimer = setInterval(() => this.#endIfIdle(call), IDLE_MS);
    const call: SharedCall = { stream, pulls: new Map(), idleTimer, isUsed: true };
    readStream(
      call.stream,
      (answer) => this.#handle(call, answer),
      (error) => {
        clearInterval(idleTimer);
        if (this.#call === call) this.#call = undefined;
        const pulls = [...call.pulls.values()];
        call.pulls.clear();
        for (const pull of pulls) pull.end(error);
      },
    );
    return call;
  }

  #handle(call: SharedCall, response: PullResponse): void {
    for (const progress of response.progress) call.pulls.get(progress.number)?.handleProgress(progress);
    const { number } = response;
    const pull = call.pulls.get(number);
    if (pull === undefined) return;
    if (!pull.handle(response)) this.#withdraw(call, number);
    else if (pull.isDone) call.pulls.delete(number);
  }

  /** Withdraws a pull on the server. */
  #withdraw(call: SharedCall, number: number): void {
    call.stream.write({ number, task: undefined });
    call.pulls.delete(number);
  }

  #endIfIdle(call: SharedCall): void {
    if (!call.isUsed && call.pulls.size === 0) {
      clearInterval(call.idleTimer);
      this.#call = undefined;
      call.stream.end();
    }
    call.isUsed = false;
  }
}
