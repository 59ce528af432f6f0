/** The state of the cluster: the verdict, what to do, the nodes, the running jobs, and which node has which logs. */

import type { JSX } from "preact";
import { useState } from "preact/hooks";
import { LOW_DISK_SHARE } from "../../../base/disk-space.js";
import type { Diagnosis, Problem } from "../../../client/doctor/diagnosis.js";
import { percentText } from "../../../client/doctor/findings-text.js";
import { MAX_LISTED_MEMBERS } from "../../../client/fleet-summary.js";
import type { ListedFile } from "../../../service/operations/sources.js";
import type { ListedMember } from "../../../wire/wire-cluster.js";
import { Button } from "../controls.js";
import { bytes, counted, duration, listed } from "../format.js";
import { href } from "../location.js";
import { Card, CommandBox, Dot, Grid, Head, Verdict, WrappingGrid } from "../parts.js";
import { isReachable, status } from "../status.js";
import { clock } from "../times.js";
import { Findings, KeptLogs, toneOfProblem, useDiagnosis } from "./findings.js";
import { health, sourceNames, stateOf, toneOf } from "./health.js";
import { RunningJobs, useJobs } from "./jobs-page.js";
import { totalBytes, useSources } from "./sources-page.js";
import { type Usage, useUsage } from "./use-usage.js";

export function OverviewPage(): JSX.Element {
  const jobs = useJobs();
  const files = useSources().value?.files;
  const { members, tone } = health.value;
  const checked = useDiagnosis();
  const { problems, sources = [] } = checked.value ?? {};
  const isNew = tone === "good" && problems?.length === 0 && sourceNames(members).length === 0;
  return (
    <div class="page stack">
      <div class="overview-top">
        {isNew ? <FirstSteps /> : <Findings {...checked} />}
        <Changes />
      </div>
      <div class="overview-cards">
        <div class="stack">
          <Nodes problems={problems ?? []} />
          {sources.length > 0 && <KeptLogs sources={sources} />}
        </div>
        <div class="stack">
          <RunningJobs {...jobs} />
          {!isNew && (members.length > MAX_LISTED_MEMBERS ? <SourceCounts /> : <Holdings files={files} />)}
        </div>
      </div>
    </div>
  );
}

function FirstSteps(): JSX.Element {
  const { members } = health.value;
  return (
    <Verdict tone="good" headline="No problems found. There are no logs yet.">
      <p class="muted">No node offers a source that you may read.</p>
      <ol class="overview-steps">
        <li>
          <b>Offer a directory.</b> Restart the node with a name for its logs.
          <CommandBox command="logmr-node --logs web=/var/log/nginx" />
        </li>
        <li>
          <b>Add machines.</b>{" "}
          {members.length > 1 ? "Done." : "Run this on each of them, with a token if the cluster is secured."}
          <CommandBox command={`logmr-node --join ${members[0]?.listen} --logs web=/var/log/nginx`} />
        </li>
        <li>
          <b>Search.</b> The logs appear in <a href={href("explore")}>Explore</a> at once.
        </li>
      </ol>
    </Verdict>
  );
}

function Changes(): JSX.Element {
  const changes = status.value.cluster?.changes ?? [];
  return (
    <section class="overview-changes">
      <h2>Recent changes</h2>
      {changes.length === 0 && <p class="muted">None since the console started.</p>}
      {changes.slice(0, 6).map(({ atMs, node, text }) => (
        <p key={`${atMs} ${node}`}>
          <span class="muted">{clock(atMs)}</span> <b>{node}</b> <span class="muted">{text}</span>
        </p>
      ))}
    </section>
  );
}

interface Files {
  readonly files: readonly ListedFile[] | undefined;
}

const heldBy = (files: readonly ListedFile[], node: string): readonly ListedFile[] =>
  files.filter(({ holders }) => holders.includes(node));

function Nodes({ problems }: Pick<Diagnosis, "problems">): JSX.Element {
  const { members, absent } = health.value;
  const usage = useUsage();
  const [showsAll, setShowsAll] = useState(false);
  const worst = new Map(problems.toReversed().map((problem) => [problem.node, problem]));
  const hasProblem = ({ name, state }: ListedMember): boolean => state !== "alive" || worst.has(name);
  const shown = showsAll || members.length <= MAX_LISTED_MEMBERS ? members : members.filter(hasProblem);
  const zones = [...new Set(shown.map(({ zone }) => zone))].sort();
  return (
    <Card
      title="Nodes"
      note={isReachable.value ? `${members.length - absent.length} of ${members.length} up` : "state unknown"}
    >
      <WrappingGrid label="Nodes" names={["Node", "State", ">Reads", ">Disk free", ">Threads", ">Version"]}>
        {zones.map((zone) => (
          <tbody key={zone}>
            {zones.join() !== "" && (
              <tr class="grid-group">
                <th scope="rowgroup" colSpan={6}>
                  {zone === "" ? "No zone" : `Zone ${zone}`}
                </th>
              </tr>
            )}
            {shown.map(
              (member) =>
                member.zone === zone && (
                  <NodeRow
                    key={member.id}
                    member={member}
                    usage={usage.get(member.id)}
                    problem={worst.get(member.name)}
                  />
                ),
            )}
          </tbody>
        ))}
      </WrappingGrid>
      {usage.size > 0 && shown.some(({ id, state }) => state === "alive" && !usage.has(id)) && (
        <p class="page-empty">
          Figures are blank for the nodes that the console cannot connect to. With local access, it reaches only its own
          node; run <code>logmr login</code> to see the others.
        </p>
      )}
      {shown.length < members.length && (
        <p>
          <Button onClick={() => setShowsAll(true)}>Show {counted(members.length - shown.length, "other node")}</Button>
        </p>
      )}
    </Card>
  );
}

interface NodeProps {
  readonly member: ListedMember;
  readonly usage: Usage | undefined;
  /** Its worst problem. */
  readonly problem: Problem | undefined;
}

function NodeRow({ member, usage, problem }: NodeProps): JSX.Element {
  const { name, grpc, threads, version, absentMs } = member;
  const tone = isReachable.value ? toneOf(member) : "warn";
  const { cause, node } = status.value.cluster ?? {};
  const isSilent = cause === "all-nodes" || (cause === "own-node" && name === node);
  const state = isReachable.value ? stateOf(member) : isSilent ? "not responding" : "unknown";
  const { uptimeMs, bytesPerSecond, freeDisk }: Partial<Usage> = (tone === "good" && usage) || {};
  const sinceMs = isReachable.value ? (absentMs ?? uptimeMs) : undefined;
  return (
    <tr class={`is-${tone}`}>
      <th scope="row" title={grpc}>
        <Dot tone={tone === "good" ? toneOfProblem(problem) : tone} /> {name}{" "}
        {name === node && isReachable.value && <span class="page-tag">connected</span>}
      </th>
      <td>
        {tone === "good" ? "up" : <b class={tone}>{state}</b>}
        {tone === "good" && problem !== undefined ? (
          <span class={toneOfProblem(problem)} title={problem.summary}>
            , with {problem.severity === "error" ? "an error" : "a warning"}
          </span>
        ) : (
          sinceMs !== undefined && ` for ${duration(sinceMs)}`
        )}
      </td>
      <td class="right">
        {bytesPerSecond !== undefined && (bytesPerSecond > 0 ? `${bytes(bytesPerSecond)}/s` : "idle")}
      </td>
      <td class={(freeDisk ?? 1) < LOW_DISK_SHARE ? "right warn" : "right"}>
        {freeDisk !== undefined && percentText(freeDisk)}
      </td>
      <td class="right">{threads}</td>
      <td class="right muted">{version}</td>
    </tr>
  );
}

/** A large cluster has too many nodes for a column each. */
function SourceCounts(): JSX.Element {
  const { members } = health.value;
  return (
    <Card title="Sources">
      <Grid label="Sources">
        <Head names={["Source", ">Nodes", "Missing"]} />
        <tbody>
          {sourceNames(members).map((source) => {
            const holders = members.filter(({ sources }) => sources.some(({ name }) => name === source));
            const absent = holders.filter(({ state }) => state !== "alive").map(({ name }) => name);
            return (
              <tr key={source}>
                <th scope="row">
                  <a href={href("sources")}>{source}</a>
                </th>
                <td class="right">
                  {holders.length - absent.length} of {holders.length}
                </td>
                <td class="bad">{absent.length > 0 && listed(absent)}</td>
              </tr>
            );
          })}
        </tbody>
      </Grid>
    </Card>
  );
}

function Holdings({ files = [] }: Files): JSX.Element {
  const members = health.value.members.filter(({ sources }) => sources.length > 0);
  const cell = (source: string, { name: node, sources, state }: ListedMember): JSX.Element | undefined => {
    const offer = sources.find(({ name }) => name === source);
    if (offer === undefined) return undefined;
    if (state !== "alive") return <span class="holding missing">down</span>;
    const held = heldBy(files, node).filter((file) => file.source === `${source}:`);
    const size = files.length === 0 ? "–" : bytes(totalBytes(held));
    return <span class={offer.shared ? "holding shared" : "holding"}>{offer.shared ? `${size}, shared` : size}</span>;
  };
  return (
    <Card title="Sources by node" note="size of the files">
      <Grid label="Sources by node">
        <Head names={["Source", ...members.map(({ name }) => name)]} />
        <tbody class="holdings">
          {sourceNames(members).map((source) => (
            <tr key={source}>
              <th scope="row">
                <a href={href("sources")}>{source}</a>
              </th>
              {members.map((member) => (
                <td key={member.id}>{cell(source, member)}</td>
              ))}
            </tr>
          ))}
        </tbody>
      </Grid>
    </Card>
  );
}
