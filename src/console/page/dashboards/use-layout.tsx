/** Saves each move, resize and deletion of a panel at once. A change is shown while it is saved. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { type IdentifiedPanel, identified } from "../../../analysis/dashboards/panel-ids.js";
import type { Dashboard } from "../../../job/dashboard.js";
import type { Choice } from "../../dashboards/model.js";
import { messageOf } from "../api.js";
import { ConflictChoice } from "../conflict-choice.js";
import { QuietButton } from "../controls.js";
import { visible } from "../format.js";
import { ConflictError } from "../modal-form.js";
import { Problem } from "../parts.js";
import { editDashboard } from "./saving.js";

type Panels = readonly IdentifiedPanel[];

export interface Layout {
  readonly panels: Panels;
  readonly isSaving: boolean;
  /** A failure, a conflict, or the offer to undo. */
  readonly notice: JSX.Element | undefined;
  /** `undoable` describes a change that the user may want to undo. */
  change(panels: Panels, undoable?: string): void;
}

export function useLayout(dashboard: Dashboard): Layout {
  const [pending, setPending] = useState<Panels>();
  const [notice, setNotice] = useState<JSX.Element>();
  const save = async (before: Panels, after: Panels, undoable?: string, choice?: Choice): Promise<void> => {
    setNotice(undefined);
    setPending(after);
    try {
      const [base, definition] = [before, after].map((panels) => ({ ...dashboard, panels })) as [Dashboard, Dashboard];
      await editDashboard({ base, definition }, choice);
      if (undoable === undefined || choice?.side === "theirs") return;
      setNotice(
        <p class="card dashboard-notice inline" role="alert">
          {visible(undoable)}
          <QuietButton onClick={() => void save(after, before)}>Undo</QuietButton>
        </p>,
      );
    } catch (error) {
      if (!(error instanceof ConflictError))
        return setNotice(<Problem text={visible(`Not saved: ${messageOf(error)}`)} />);
      const { version } = error.found;
      setNotice(
        <ConflictChoice {...error.found} onChoose={(side) => void save(before, after, undoable, { side, version })} />,
      );
    } finally {
      setPending(undefined);
    }
  };
  const panels = pending ?? identified(dashboard.panels);
  return {
    panels,
    notice,
    isSaving: pending !== undefined,
    change(after, undoable) {
      if (pending === undefined) void save(panels, after, undoable);
      else setNotice(<Problem text="Not saved: the previous change is still being saved." />);
    },
  };
}
