/** The current and future silences that have labels or a start. */

import type { JSX } from "preact";
import type { ListedRule } from "../../../cluster/alerts/listed-rule.js";
import { scopeText } from "../../../cluster/alerts/silences.js";
import { Button } from "../controls.js";
import { visible } from "../format.js";
import { clock } from "../times.js";
import { endSilence } from "./rules.js";

export function SilenceList({ rules }: { readonly rules: readonly ListedRule[] }): JSX.Element | null {
  const all = rules.flatMap(({ name, silences = [] }) => silences.map((silence) => ({ ...silence, name })));
  if (all.length === 0) return null;
  return (
    <section class="card silence-list" aria-label="Silences">
      <h2>Silences</h2>
      {all.map(({ name, id, labels, from, until, by, comment }) => (
        <div key={`${name} ${id}`} class="inline">
          <p class="grow">
            <b>{name}</b> {visible(scopeText(labels))}
            <small>
              {clock(from)} to {clock(until)}
              {by && ` by ${visible(by)}`}
              {comment && `: “${visible(comment)}”`}
            </small>
          </p>
          <Button onClick={() => endSilence(name, id)}>{Date.parse(from) > Date.now() ? "Remove" : "End"}</Button>
        </div>
      ))}
    </section>
  );
}
