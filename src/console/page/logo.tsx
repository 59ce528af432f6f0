import type { JSX } from "preact";

export const Logo = (): JSX.Element => (
  <span class="mark">
    <svg width="16" height="16" viewBox="0 0 16 16" aria-hidden="true">
      <path
        d="M2.5 14.5v-4M8 14.5v-13M13.5 14.5v-8"
        stroke="var(--accent-fill)"
        stroke-width="3"
        stroke-linecap="round"
      />
    </svg>
    logmr
  </span>
);
