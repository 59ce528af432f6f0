/** The message templates of the matches, new ones first. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import type { Pattern } from "../../../analysis/patterns/pattern-model.js";
import { exampleOf } from "../../../analysis/patterns/pattern-text.js";
import { percentText } from "../../../analysis/series/phrases.js";
import type { SearchSelection } from "../../../charts/line-selection.js";
import type { PatternsEvent } from "../../explore/analysis-routes.js";
import { Sparkline } from "../charts/sparkline.js";
import { Button } from "../controls.js";
import { counted, numberOf, visible } from "../format.js";
import { clockOf } from "../times.js";
import { useAnswer } from "../use-stream.js";
import { addTerm, type Narrowing } from "./narrowing.js";
import { Gap, Level, Pending, Template } from "./parts.js";
import { openAround } from "./view.js";

const PAGE_PATTERNS = 200;

interface PatternRowProps extends Pick<PatternsProps, "narrowing"> {
  readonly pattern: Pattern;
  readonly total: number;
  readonly index: number;
}

function PatternRow({ pattern, total, index, narrowing }: PatternRowProps): JSX.Element {
  const { level, lines, firstSeen, counts, first, search } = pattern;
  const [isOpen, setOpen] = useState(false);
  const timeMs = firstSeen === null ? null : Date.parse(firstSeen);
  const terms = search === null ? undefined : `(${search})`;
  const example = exampleOf(pattern);
  return (
    <li>
      <button
        type="button"
        class={`row pattern is-${level}`}
        tabIndex={index === 0 ? 0 : -1}
        aria-expanded={isOpen}
        onClick={() => setOpen(!isOpen)}
      >
        <b class="figure">{numberOf(lines)}</b>
        <span class="figure muted">{percentText(lines / total)}</span>
        <Sparkline values={counts} color="var(--level-color)" />
        <Level level={level} />
        <span class="text clip">
          <Template pattern={pattern.signature ?? pattern.pattern} />
          {example !== "" && <span class="muted">: {visible(example)}</span>}
        </span>
        {pattern.new && firstSeen !== null && (
          <span class="pill">new since {clockOf(Date.parse(firstSeen)).slice(0, 5)}</span>
        )}
      </button>
      {isOpen && first !== null && terms !== undefined && (
        <div class="detail stack">
          <div class="actions">
            <Button onClick={() => addTerm(terms, narrowing, { tab: undefined })}>Show these lines</Button>
            <Button onClick={() => addTerm(`-${terms}`, narrowing)}>Hide this pattern</Button>
            <Button onClick={() => openAround({ ...first, timeMs })}>Lines around the first</Button>
          </div>
          <pre class="code">{visible(first.raw)}</pre>
        </div>
      )}
    </li>
  );
}

interface PatternsProps {
  readonly search: SearchSelection;
  readonly narrowing: Narrowing | undefined;
}

export function PatternsTab({ search, narrowing }: PatternsProps): JSX.Element {
  const request = useAnswer<PatternsEvent>("explore/patterns", search);
  const [shown, setShown] = useState(PAGE_PATTERNS);
  if (request.answer === undefined) return <Pending request={request} doing="Finding patterns" />;
  const { patterns, lines, hasBaseline } = request.answer.value;
  const fresh = patterns.filter((pattern) => pattern.new).length;
  return (
    <>
      <p class="subhead actions">
        <b>
          {counted(patterns.length, "pattern")} in {counted(lines, "line")}
        </b>
        <span class="muted">
          {hasBaseline || fresh > 0
            ? `${numberOf(fresh)} new in this time range`
            : "New patterns cannot be identified without earlier lines."}
        </span>
      </p>
      <Gap coverage={request.answer.coverage} />
      <div class="scroller">
        <ol>
          {patterns.slice(0, shown).map((pattern, index) => (
            <PatternRow key={pattern.search} {...{ pattern, index, narrowing, total: lines }} />
          ))}
        </ol>
        {shown < patterns.length && (
          <button type="button" class="link aside" onClick={() => setShown(shown + PAGE_PATTERNS)}>
            Show more
          </button>
        )}
      </div>
    </>
  );
}
