/**
 * The exchange of a simulated full node that has restricted members. Their calls take the production routes, and have only what the guard
 * discloses. Their replies are not checked, because the toy engine has partials of its own.
 */

import { assert } from "../../src/base/assert.js";
import { Lifetime } from "../../src/base/lifetime.js";
import { orElse } from "../../src/base/or-else.js";
import { missGateways, RELINK_MS, routesTo } from "../../src/cluster/links/directory.js";
import { isBlockedIn, isFull, type Member, memberIn } from "../../src/cluster/member.js";
import { vertexKeysOf } from "../../src/job/vertex-key.js";
import { excerptFor, holderRequestFor, questionFor } from "../../src/node/adapters/links/guard/outgoing.js";
import type { Cancel } from "../../src/ports/clock.js";
import type { Exchange, PullEvents, PullRequest } from "../../src/ports/exchange.js";
import { type CallEvents, type Serve, SimulatedLink, type SimulatedLinks } from "./simulated-links.js";
import type { SimulatedNode } from "./simulated-node.js";
import { StreamEnd } from "./simulated-stream.js";

/** These are the timeouts of `LinkRouter` and of the guard. */
const CONNECT_TIMEOUT_MS = 4_000;
const LISTING_TIMEOUT_MS = 30_000;

export class LinkedExchange implements Exchange {
  readonly #direct: Exchange;
  readonly #node: SimulatedNode;
  readonly #links: SimulatedLinks;

  constructor(direct: Exchange, node: SimulatedNode, links: SimulatedLinks) {
    this.#direct = direct;
    this.#node = node;
    this.#links = links;
  }

  start(...given: Parameters<Exchange["start"]>): void {
    this.#direct.start(...given);
  }

  replicate(...[to, record, done]: Parameters<Exchange["replicate"]>): void {
    assert(isFull(to), "a restricted node is sent no job record");
    this.#direct.replicate(to, record, done);
  }

  fetchRecord(...[from, jobId, done]: Parameters<Exchange["fetchRecord"]>): void {
    assert(isFull(from), "a restricted node is asked for no job record");
    this.#direct.fetchRecord(from, jobId, done);
  }

  describe(...[from, asked, done]: Parameters<Exchange["describe"]>): void {
    if (isFull(from)) return void this.#direct.describe(from, asked, done);
    const question = questionFor(from, {
      ...asked,
      ...(asked.summary && { summary: { ...asked.summary, maxFiles: 0 } }),
    });
    const lifetime = new Lifetime();
    const end = lifetime.endWith(done);
    const serve: Serve = (handlers, reply) =>
      void handlers.onDescribe(question, (listing) =>
        reply(() => end(listing === "forbidden" ? "malformed" : listing)),
      );
    this.#list(from, serve, lifetime, () => end("interrupted"));
  }

  ask(...[holder, asked, events]: Parameters<Exchange["ask"]>): Cancel {
    if (isFull(holder)) return this.#direct.ask(holder, asked, events);
    const { header } = asked;
    const map = header && orElse(() => this.#node.planner?.planOfHeader(header).map, undefined);
    const request = holderRequestFor(holder, asked, map);
    const lifetime = new Lifetime();
    const end = lifetime.endWith(events.reply);
    const serve: Serve = (handlers, reply) =>
      handlers.onAsk(request, {
        heartbeat: () => reply(() => events.heartbeat()),
        reply: (answer) => reply(() => end(answer)),
      });
    this.#list(holder, serve, lifetime, () => end("interrupted"));
    return lifetime.end;
  }

  pull(from: Member, request: PullRequest, events: PullEvents): Cancel {
    if (isFull(from)) return this.#direct.pull(from, request, events);
    const { guarded, want, ...names } = request;
    const { planner, process } = this.#node;
    if (guarded === undefined || planner === undefined || (want?.kind ?? "value") !== "value")
      return process.clock().setTimer(0, () => events.onFailure("declined", `${from.name} is a restricted node`));
    const { manifest, vertex } = guarded;
    const excerpt = excerptFor(from, manifest, vertex, planner.planOfHeader(manifest).map);
    const sent = { ...names, excerpt, vertexKey: vertexKeysOf(manifest).keyOf(vertex) };
    const lifetime = new Lifetime();
    const end = lifetime.endWith((report: () => void) => report());
    const serve: Serve = (handlers, reply) => {
      const finish = (report: () => void): void => reply(() => end(report));
      return handlers.onPull(sent, {
        progress: (progress) => reply(() => events.onProgress({ ...progress, queuedBytes: 0 })),
        partial: (partial, origin) => finish(() => events.onPartial(partial, { ...origin, isFound: true })),
        places: () => finish(() => events.onFailure("failed", "the partial is in pieces")),
        fail: (kind, detail) => finish(() => events.onFailure(kind === "input-changed" ? kind : "failed", detail)),
      });
    };
    this.#route(from, serve, lifetime, () => end(() => events.onFailure("unreachable", "no working link")));
    return lifetime.end;
  }

  #list(member: Member, serve: Serve, lifetime: Lifetime, onFailed: () => void): void {
    lifetime.own(this.#node.process.clock().setTimer(LISTING_TIMEOUT_MS, onFailed));
    this.#route(member, serve, lifetime, onFailed);
  }

  /** Another route is tried only until the first frame. */
  #route({ id }: Member, serve: Serve, lifetime: Lifetime, onFailed: () => void): void {
    const clock = this.#node.process.clock();
    const gateway = this.#links.gateways.get(this.#node);
    const startedMs = clock.nowMs();
    const beginRound = (isLast: boolean): void => {
      const view = gateway?.currentView;
      attempt(view === undefined ? [] : routesTo(view, id, gateway?.linkOf(id)), isLast);
    };
    const attempt = ([route, ...others]: readonly (SimulatedLink | Member)[], isLast: boolean): void => {
      if (route === undefined) {
        const view = gateway?.currentView;
        if (isLast || view === undefined || memberIn(view, id)?.state === "dead") onFailed();
        else lifetime.own(clock.setTimer(startedMs + RELINK_MS - clock.nowMs(), () => beginRound(true)));
        return;
      }
      const current = gateway?.currentView;
      if (!(route instanceof SimulatedLink) && current !== undefined && isBlockedIn(current, route.id)) {
        attempt(others, isLast);
        return;
      }
      let hasFrame = false;
      const events: CallEvents = {
        onFrame: lifetime.guard((frame: () => void) => {
          hasFrame = true;
          frame();
        }),
        // As with promises, the caller continues after the gateway has handled the closure.
        onBroken: () => lifetime.own(clock.setTimer(0, () => (hasFrame ? onFailed() : attempt(others, isLast)))),
      };
      lifetime.own(route instanceof SimulatedLink ? route.call(serve, events) : this.#relay(route, id, serve, events));
    };
    lifetime.own(clock.setTimer(0, () => beginRound(false)));
  }

  #relay(gateway: Member, id: string, serve: Serve, { onFrame, onBroken }: CallEvents): Cancel {
    const lifetime = new Lifetime();
    const { driver } = this.#node;
    const call = (server: SimulatedNode | string): void => {
      if (typeof server === "string" && driver !== undefined)
        missGateways(driver.view(), id, (missed) => driver.reach.take({ kind: "missed", member: missed.id }));
      if (typeof server === "string" || server.issuer !== this.#node.issuer) return void onBroken();
      const [near, far] = StreamEnd.pair(this.#links.world, this.#node, server);
      near.onClosed = onBroken;
      lifetime.own(() => near.close("canceled"));
      near.send(() => {
        const link = this.#links.gateways.get(server)?.linkOf(id);
        const onFarBroken = (): void => far.close("no link");
        if (link === undefined) onFarBroken();
        else
          far.onClosed = link.call(serve, {
            onFrame: (frame) => far.send(() => onFrame(frame)),
            onBroken: onFarBroken,
          });
      });
    };
    const dial = (from: SimulatedNode, to: Member, done: typeof call): void =>
      this.#links.dial(from, to.grpc, CONNECT_TIMEOUT_MS, lifetime.guard(done));
    // Like all calls to a full member, this one passes through the member's relay.
    const relay = driver?.view().obstacles?.get(gateway.id)?.relay;
    if (relay === undefined) dial(this.#node, gateway, call);
    else dial(this.#node, relay, (near) => (typeof near === "string" ? call(near) : dial(near, gateway, call)));
    return lifetime.end;
  }
}
