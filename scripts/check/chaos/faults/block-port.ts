/** Blocks one port as a firewall does: from one node to another, from one to all, from all to one, or everywhere. */

import type { FaultKind } from "../fault.js";
import type { NodeAddresses } from "../host.js";
import { type Cut, cutAll, cutsText } from "./cut-links.js";

const blockPort = (kind: string, port: keyof NodeAddresses): FaultKind => ({
  kind,
  needs: ["links"],
  isExclusive: false,
  draw: (random, nodes) => {
    const one = random.below(nodes);
    const other = (one + random.between(1, nodes - 1)) % nodes;
    const numbers = Array.from({ length: nodes }, (_, number) => number);
    const all = numbers.flatMap((from) => numbers.filter((to) => to !== from).map((to): Cut => [from, to]));
    const single: readonly Cut[] = [[one, other]];
    const shapes = [single, single, all.filter(([from]) => from === one), all.filter(([, to]) => to === one), all];
    const cuts = shapes[random.below(shapes.length)] ?? single;
    const detail = cuts === all ? "everywhere" : cutsText(cuts);
    return { kind, detail, losesDisk: false, isFirewall: true, begin: ({ arena }) => cutAll(arena, cuts, port) };
  },
});

export const blockGrpc = blockPort("blocked gRPC", "grpc");
export const blockGossip = blockPort("blocked gossip", "listen");
