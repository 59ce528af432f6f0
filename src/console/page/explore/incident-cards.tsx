/** A card for each incident. Selecting one marks its time in the histogram, and narrows the tabs to it. */

import type { JSX } from "preact";
import type { Incident } from "../../../analysis/series/why-model.js";
import type { Interval } from "../../explore/model.js";
import { Sparkline } from "../charts/sparkline.js";
import { visible } from "../format.js";
import { incidentText } from "./incident-text.js";
import { Mark } from "./parts.js";
import { incidentKey } from "./use-incidents.js";
import { selectIncident } from "./view.js";

const MAX_CARDS = 4;

interface CardsProps {
  readonly incidents: readonly Incident[];
  readonly selected: Incident | undefined;
  readonly range: Interval;
}

export const IncidentCards = ({ incidents, selected, range }: CardsProps): JSX.Element => (
  <section class="incidents" aria-label="Incidents">
    {incidents
      .map((incident) => ({ incident, ...incidentText(incident, range) }))
      .sort((left, right) => Number(right.tone === "error") - Number(left.tone === "error"))
      .slice(0, MAX_CARDS)
      .map(({ incident, tone, title, figures, cause }) => {
        const key = incidentKey(incident);
        return (
          <button
            type="button"
            key={key}
            class={`card incident is-${tone}`}
            aria-pressed={incident === selected}
            onClick={() => selectIncident(incident === selected ? undefined : key)}
          >
            <Mark tone={tone} />
            <b>{visible(title)}</b>
            <Sparkline values={incident.timeline.matches} color="var(--trend)" />
            <small>
              {figures} <em>{visible(cause)}</em>
            </small>
          </button>
        );
      })}
  </section>
);
