import type { JSX } from "preact";
import { href } from "../location.js";
import { status } from "../status.js";

interface AlertLinkProps {
  readonly class?: string;
  /** The query of a chart. */
  readonly sql: string;
  readonly inputs: readonly string[];
}

/** Leads to the form for a new rule. Rules run only on a cluster. */
export const AlertLink = ({ class: name, sql, inputs }: AlertLinkProps): JSX.Element | null =>
  status.value.isLocal ? null : (
    <a class={name} href={href("alerts", { new: "1", sql, in: inputs })}>
      Alert on this
    </a>
  );
