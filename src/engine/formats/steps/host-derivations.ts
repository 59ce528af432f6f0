/** Computes the derivations that have no kernel. Strings are Latin-1, one character per byte. */

import { VALUE_REACH } from "../../time/date-values.js";
import { inLogZone } from "../../time/log-zone.js";
import { findTime } from "../../time/time-layouts.js";
import { type TimeZone, timeZoneNamed } from "../../time/time-zone.js";
import { ZONE_MINUTES } from "../../time/zone-names.js";
import { timeOfText } from "../canonical/times.js";
import type { HostDerivation } from "../model/host-derivation.js";
import { fillTemplate } from "./fill-template.js";

/** Includes the texts that are not zones, since looking one up is slow. */
const zones = new Map<string, TimeZone | undefined>();
const MAX_ZONES = 1024;
/** A bare number, such as `-120`, may count minutes or seconds, east or west. */
const OFFSET = /^(?:UTC|GMT)?[+-](?:0\d|1[0-4])(?::?[0-5]\d)?$|^(?:UTC|GMT)[+-]\d(?::[0-5]\d)?$/;

/** Resolves the value of a key such as `tz`. */
export function zoneOfText(text: string): TimeZone | undefined {
  if (Object.hasOwn(ZONE_MINUTES, text)) return { name: text, rules: `0:${(ZONE_MINUTES[text] ?? 0) * 60}` };
  if (!OFFSET.test(text) && !/^[A-Z]\w+\/[\w/+-]{2,40}$/.test(text)) return undefined;
  if (zones.size >= MAX_ZONES) zones.clear();
  if (!zones.has(text)) zones.set(text, timeZoneNamed(text));
  return zones.get(text);
}

export function deriveOnHost(
  derivation: HostDerivation,
  from: string | null,
  other: string | null,
): string | bigint | null {
  if (from === null) return null;
  if (derivation.kind === "fill-template") return fillTemplate(from, other ?? "");
  const { layout } = derivation;
  const parse = (): bigint | null =>
    layout === undefined ? timeOfText(from) : (findTime(layout, from, VALUE_REACH)?.micros ?? null);
  const zone = other === null ? undefined : zoneOfText(other);
  return zone === undefined ? parse() : inLogZone(zone, parse);
}
