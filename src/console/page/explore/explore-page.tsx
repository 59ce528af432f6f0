import type { JSX } from "preact";

export const ExplorePage = (): JSX.Element => <h1>Explore</h1>;
