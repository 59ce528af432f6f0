/** Lets a console call the cluster with the certificate of the person who sent a request, instead of its own. */

import { AsyncLocalStorage } from "node:async_hooks";
import { assert } from "../../base/assert.js";
import type { Credential } from "../../credentials/certificates.js";

/** A person's certificate, or `self` for the credentials of the user who runs this process. */
export type Actor = Credential | "self";

let actors: AsyncLocalStorage<Actor> | undefined;

/** Runs `act`, and all that it starts, as `actor`. From then on, every call to a cluster must have an actor. */
export function actAs<Result>(actor: Actor, act: () => Result): Result {
  actors ??= new AsyncLocalStorage();
  return actors.run(actor, act);
}

/** Returns the person's certificate, or undefined if the process acts as itself. */
export function actingPerson(): Credential | undefined {
  const actor = actors === undefined ? "self" : actors.getStore();
  assert(actor !== undefined, "a call to the cluster belongs to a request");
  return actor === "self" ? undefined : actor;
}
