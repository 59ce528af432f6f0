/** The fields of the form for a rule. */

import type { JSX, TargetedEvent } from "preact";
import type { ListedReceiver } from "../../../generated/logmr/v1/alerts.js";
import { Checkbox, Select } from "../controls.js";
import { status } from "../status.js";
import { usePolled } from "../use-polled.js";
import { type Draft, TESTS } from "./draft.js";

const RECEIVERS_POLL_MS = 30_000;

interface FieldsProps {
  readonly draft: Draft;
  onChange(changes: Partial<Draft>): void;
}

type TextKey = "name" | "text" | "limit" | "window" | "every" | "for" | "keepFiringFor" | "description";

const bind = ({ draft, onChange }: FieldsProps, key: TextKey) => ({
  class: "field",
  value: draft[key],
  onInput: ({ currentTarget }: TargetedEvent<HTMLInputElement | HTMLTextAreaElement>) =>
    onChange({ [key]: currentTarget.value }),
});

function Duration(
  props: FieldsProps & { readonly of: TextKey; readonly label: string; readonly usual: readonly string[] },
): JSX.Element {
  const { draft, of, label, usual, onChange } = props;
  const options = [...new Set([...usual, draft[of]])].map((value) => [value, value || "as in the SQL"] as const);
  return <Select label={label} value={draft[of]} options={options} onChange={(value) => onChange({ [of]: value })} />;
}

interface ChoicesProps {
  readonly legend: string;
  /** Each value, with an optional remark. */
  readonly options: readonly (readonly [string, string?])[];
  readonly chosen: readonly string[];
  onChange(chosen: readonly string[]): void;
}

function Choices({ legend, options, chosen, onChange }: ChoicesProps): JSX.Element {
  return (
    <fieldset>
      <legend>{legend}</legend>
      {options.map(([value, remark]) => (
        <Checkbox key={value} {...{ value, chosen, onChange }}>
          {value} {remark && <small>{remark}</small>}
        </Checkbox>
      ))}
    </fieldset>
  );
}

/** What the rule tests. The name of a rule that exists cannot change. */
export function ConditionFields(
  props: FieldsProps & { readonly isNew: boolean; readonly sources: readonly string[] },
): JSX.Element {
  const { draft, onChange } = props;
  const tests = draft.isSql
    ? (["above", "below", "rows"] as const)
    : (["above", "below", "anomaly", "new-pattern"] as const);
  const offered = status.value.inputs.map((input) => input.replace(/:$/, ""));
  return (
    <>
      <label>
        Name <input {...bind(props, "name")} readOnly={!props.isNew} required />
      </label>
      {!status.value.isLocal && (
        <Choices
          legend="Sources"
          options={[...new Set([...props.sources, ...offered])].map((source) => [source])}
          chosen={draft.sources}
          onChange={(sources) => onChange({ sources })}
        />
      )}
      <label class="is-code">
        {draft.isSql ? "SQL" : "Search"}
        <textarea {...bind(props, "text")} rows={draft.isSql ? 3 : 1} spellcheck={false} />
      </label>
      <div class="rule-row">
        <Select
          label={`Fire if the ${draft.isSql ? "query" : "count"}`}
          value={draft.test}
          options={tests.map((test) => [test, TESTS[test]])}
          onChange={(test) => onChange({ test: test as Draft["test"] })}
        />
        {(draft.test === "above" || draft.test === "below") && (
          <label>
            Threshold <input type="number" step="any" required {...bind(props, "limit")} />
          </label>
        )}
        <Duration {...props} of="window" label="In" usual={["1m", "5m", "15m", "1h"]} />
        <Duration {...props} of="every" label="Check every" usual={["30s", "1m", "5m", "15m"]} />
        <Duration {...props} of="for" label="For" usual={["0", "2m", "5m", "15m"]} />
        <Duration {...props} of="keepFiringFor" label="Keep firing for" usual={["0", "5m", "15m", "1h"]} />
      </div>
    </>
  );
}

/** Whom the rule tells, on a cluster. */
export function NotifyFields(props: FieldsProps): JSX.Element {
  const { value: receivers, error } = usePolled<readonly ListedReceiver[]>("alerts/receivers", RECEIVERS_POLL_MS);
  const options = (receivers ?? []).map(({ name, kind }) => [name, kind] as const);
  return (
    <>
      {options.length > 0 ? (
        <Choices
          legend="Notify"
          options={options}
          chosen={props.draft.notify}
          onChange={(notify) => props.onChange({ notify })}
        />
      ) : (
        <p class="muted">
          {error ?? (receivers && "There are no receivers yet. An admin defines them with logmr alerts apply.")}
        </p>
      )}
      <label>
        Description or runbook <input {...bind(props, "description")} />
      </label>
    </>
  );
}
