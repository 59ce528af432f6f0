/** Shows both sides of each conflict, and lets the user choose. */

import type { JSX } from "preact";
import type { Side } from "../../base/three-way-merge.js";
import type { EditConflict } from "../dashboards/model.js";
import { Button } from "./controls.js";
import { visible } from "./format.js";

interface ConflictProps extends Pick<EditConflict, "conflicts" | "changedBy"> {
  onChoose(side: Side): void;
}

export const ConflictChoice = ({ conflicts, changedBy, onChoose }: ConflictProps): JSX.Element => (
  <div class="conflicts stack" role="alert">
    <p>
      <b>Not saved.</b> {visible(changedBy ?? "Someone else")} changed the same thing in the meantime. All other changes
      of both versions are kept.
    </p>
    {conflicts.map(({ subject, mine, theirs }) => (
      <div key={subject}>
        <b>{visible(subject)}</b>
        <dl>
          <dt>Yours</dt>
          <dd>{visible(mine)}</dd>
          <dt>Theirs</dt>
          <dd>{visible(theirs)}</dd>
        </dl>
      </div>
    ))}
    <p class="actions">
      <Button onClick={() => onChoose("mine")}>Keep mine</Button>
      <Button onClick={() => onChoose("theirs")}>Keep theirs</Button>
    </p>
  </div>
);
