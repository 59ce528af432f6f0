/** The frame around every page: the navigation and the warning bands. */

import { effect } from "@preact/signals";
import type { JSX } from "preact";
import { useEffect, useState } from "preact/hooks";
import { isPaging, rules, watchRules } from "./alerts/rules.js";
import { token } from "./api.js";
import { refusedRequests } from "./back-off.js";
import { health } from "./cluster/health.js";
import { Icon } from "./controls.js";
import { useAbortable } from "./effects.js";
import { visible } from "./format.js";
import { href, pageName, params } from "./location.js";
import { Logo } from "./logo.js";
import { nameOf, PAGES, type Page } from "./pages.js";
import { QueryRunner } from "./query/query-runner.js";
import { saved, viewLink, watchSaved } from "./saved.js";
import { Account, isFinishing, SignIn } from "./sign-in.js";
import { connection, hasStatus, status, watchStatus } from "./status.js";
import { lastRange, switchZone } from "./time-range.js";
import { zoneName } from "./times.js";
import { Toast } from "./toast.js";

/** The last parameters of each page, so that switching pages loses neither a search nor a query. */
const lastVisited = new Map<string, URLSearchParams>();
effect(() => void lastVisited.set(pageName.value, params.value));

/** Returns the link to a page as it was left, but with the current time range and zone. */
function linkTo(page: Page): string {
  const left = new URLSearchParams(lastVisited.get(nameOf(page)));
  const range = page.hasTimeRange ? lastRange.value : undefined;
  const isSame =
    range === undefined || (range.since === left.get("since") && range.until === (left.get("until") ?? undefined));
  const inOldRange = { out: undefined, select: undefined, incident: undefined, live: undefined, filters: undefined };
  return href(nameOf(page), { tz: undefined, ...(!isSame && { ...inOldRange, ...range }) }, left);
}

export function Shell(): JSX.Element {
  const [hasTried, setTried] = useState(false);
  useAbortable((abort) => token.value !== null && watchStatus(abort), [token.value]);
  if (isFinishing.value) return <main />;
  if (token.value === null) return <SignIn isRefused={hasTried} onSubmit={() => setTried(true)} />;
  return <Frame />;
}

function Frame(): JSX.Element {
  const pages = PAGES.filter(({ needsCluster }) => !needsCluster || !status.value.isLocal);
  const page = pages.find((candidate) => nameOf(candidate) === pageName.value) ?? pages[0];
  const { tone, headline } = health.value;
  const title = tone === "bad" ? `(!) ${headline.replace(/\.$/, "")}` : page?.title;
  useEffect(() => {
    document.title = `${title} - logmr`;
  }, [title]);
  useAbortable((abort) => status.value.isLocal || watchRules(abort), [status.value.isLocal]);
  useAbortable(watchSaved, [status.value.isLocal]);
  return (
    <div class="console">
      <Rail pages={pages} current={page} />
      <main class="column">
        <Band />
        <BusyBand />
        {hasStatus.value && page !== undefined && (
          <QueryRunner>
            <page.component />
          </QueryRunner>
        )}
        <div class="page-account">
          <Account />
        </div>
        <Toast />
      </main>
    </div>
  );
}

function Rail({
  pages,
  current,
}: {
  readonly pages: readonly Page[];
  readonly current: Page | undefined;
}): JSX.Element {
  const badges: Readonly<Record<string, number>> = {
    Alerts: rules.value.value?.filter(isPaging).length ?? 0,
    Overview: health.value.absent.length,
  };
  const { cluster, inputs } = status.value;
  return (
    <nav class="rail column" aria-label="Pages">
      <Logo />
      <ul>
        {pages.map((page) => (
          <li key={page.title}>
            <a href={page === current ? href(nameOf(page)) : linkTo(page)} aria-current={page === current && "page"}>
              <Icon path={page.icon} size={16} />
              {page.title}
              {(badges[page.title] ?? 0) > 0 && <span class="rail-badge">{badges[page.title]}</span>}
            </a>
          </li>
        ))}
      </ul>
      <SavedLinks />
      {hasStatus.value && (
        <p class="rail-foot caption">
          {cluster === undefined ? "Reading" : "Connected to"} <b>{cluster?.node ?? inputs.join(", ")}</b>
          <button type="button" title="Switch between UTC and local time" onClick={() => switchZone()}>
            Times are in {zoneName()}.
          </button>
        </p>
      )}
      <Account />
    </nav>
  );
}

const MAX_SAVED_LINKS = 12;

function SavedLinks(): JSX.Element | null {
  const { dashboards = [], views = [] } = saved.value ?? {};
  const links = [
    ...dashboards.map(({ definition }) => ({
      ...definition,
      link: href("dashboards", { name: definition.name }),
      icon: "M2.5 2.5h4v6h-4ZM9.5 2.5h4v3h-4ZM2.5 11.5h4v2h-4ZM9.5 8.5h4v5h-4Z",
    })),
    ...views.map((view) => ({ ...view.definition, link: viewLink(view), icon: "M4 2.5h8v11l-4-3-4 3Z" })),
  ];
  if (links.length === 0) return null;
  return (
    <section class="rail-saved" aria-label="Saved">
      <p class="caption">Saved</p>
      {links.slice(0, MAX_SAVED_LINKS).map(({ name, title, link, icon }) => (
        <a key={icon + name} href={link}>
          <Icon path={icon} />
          <span class="clip">{visible(title ?? name)}</span>
        </a>
      ))}
    </section>
  );
}

function BusyBand(): JSX.Element | null {
  if (refusedRequests.value === 0 || connection.value === "lost") return null;
  return (
    <p class="band inline warn" role="status">
      <span>
        <b>{status.value.isLocal ? "The console" : "The cluster"} is busy.</b> This page keeps its last result, and
        tries again automatically.
      </span>
    </p>
  );
}

function Band(): JSX.Element | null {
  const { cluster } = status.value;
  const { tone, headline, impact } = health.value;
  if (connection.value === "lost") {
    return (
      <p class="band inline warn" role="alert">
        <span>
          <b>logmr ui is not responding.</b> This page may be out of date. It reconnects automatically.
        </span>
      </p>
    );
  }
  const moved = cluster?.lostNode !== undefined && `The console has moved from ${cluster.lostNode} to ${cluster.node}.`;
  if (tone === "good" || pageName.value === "overview") return null;
  return (
    <p class={`band inline ${tone}`} role="alert">
      <span>
        <b>{headline}</b> {impact} {moved}
      </span>
      <a class="btn" href={href("overview")}>
        What to do
      </a>
    </p>
  );
}
