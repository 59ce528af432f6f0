/** The sign-in page, and the account in the navigation. See ../sign-in/sign-in.ts for the steps of single sign-on. */

import { signal } from "@preact/signals";
import type { JSX, TargetedSubmitEvent } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { SignInMethods } from "../sign-in/model.js";
import { endReason, messageOf, post, setToken, token } from "./api.js";
import { PrimaryButton } from "./controls.js";
import { clearDrafts } from "./drafts.js";
import { Logo } from "./logo.js";
import { clearHistory } from "./query/history.js";
import { status } from "./status.js";
import { stampOf } from "./times.js";

/** In session storage: the secret of the sign-in that this tab started, and the page to return to. */
const STATE_KEY = "logmr-sign-in-state";
const RETURN_KEY = "logmr-sign-in-return";

const problem = signal<string | undefined>(undefined);
/** True while the page trades the provider's response for a token. */
export const isFinishing = signal(false);

/** Completes a sign-in that has returned from the provider. */
export async function finishSignIn(): Promise<void> {
  const [, code] = /^#sign-in=(\w+)$/.exec(location.hash) ?? [];
  if (code === undefined) return;
  isFinishing.value = true;
  // The previous person's session may have expired in this browser.
  clearHistory();
  const state = sessionStorage.getItem(STATE_KEY);
  sessionStorage.removeItem(STATE_KEY);
  location.replace(sessionStorage.getItem(RETURN_KEY) || "#/explore");
  try {
    setToken((await (await post("sso/finish", { code, state })).json()).token);
    localStorage.removeItem(OTHER_KEY);
  } catch (error) {
    problem.value = messageOf(error);
  }
  isFinishing.value = false;
}

/** In local storage, from a sign-out to the next sign-in: every tab asks for the account, instead of reusing the provider's session. */
const OTHER_KEY = "logmr-sign-in-other";

function startSignIn(): void {
  const state = crypto.getRandomValues(new BigUint64Array(2)).join("");
  const isOther = problem.value !== undefined || localStorage.getItem(OTHER_KEY) !== null;
  sessionStorage.setItem(STATE_KEY, state);
  sessionStorage.setItem(RETURN_KEY, location.hash);
  location.assign(`sso/start?state=${state}${isOther ? "&other" : ""}`);
}

/** Reloads the page, so that nothing of this person remains in it. */
async function signOut(): Promise<void> {
  // Until the status arrives, the page cannot tell a session from a fixed token.
  localStorage.setItem(OTHER_KEY, "");
  await post("sso/sign-out", {}).catch(() => undefined);
  setToken(null);
  clearHistory();
  clearDrafts();
  history.replaceState(null, "", "#/explore");
  location.reload();
}

export function SignIn(props: { readonly isRefused: boolean; onSubmit(): void }): JSX.Element {
  const [methods, setMethods] = useState<SignInMethods>();
  useEffect(() => {
    void post("sso/methods", {})
      .then((response) => response.json())
      .then(setMethods, () => setMethods({ provider: null, hasToken: true }));
  }, []);
  if (methods === undefined) return <main />;
  const reason = problem.value ?? endReason.value;
  return (
    <main>
      <div class="card sign-in">
        <Logo />
        <h1>Sign in</h1>
        {methods.provider === null ? (
          <TokenForm {...props} isPrimary />
        ) : (
          <>
            {reason === undefined ? (
              <p class="muted">Use your work account. You then return to the link that you opened.</p>
            ) : (
              <p class="bad" role="alert">
                You are not signed in: {reason}
              </p>
            )}
            <PrimaryButton onClick={startSignIn}>Continue with {methods.provider || "single sign-on"}</PrimaryButton>
            {methods.hasToken && (
              <details open={props.isRefused}>
                <summary>Use a token instead</summary>
                <TokenForm {...props} isPrimary={false} />
              </details>
            )}
          </>
        )}
      </div>
    </main>
  );
}

function TokenForm(props: { readonly isRefused: boolean; readonly isPrimary: boolean; onSubmit(): void }): JSX.Element {
  const submit = (event: TargetedSubmitEvent<HTMLFormElement>): void => {
    event.preventDefault();
    props.onSubmit();
    const entered = String(new FormData(event.currentTarget).get("token")).trim();
    // A header cannot hold other characters, and no token has them.
    setToken(entered.replace(/[^!-~]/g, "?"));
  };
  return (
    <form onSubmit={submit}>
      <p class="muted">
        Open the link that <code>logmr ui</code> printed, or enter the token from its <code>--token-file</code>.
      </p>
      <label>
        Token <input class="field" name="token" type="password" autocomplete="current-password" required />
      </label>
      {props.isRefused && (
        <p class="bad" role="alert">
          The console did not accept this token.
        </p>
      )}
      <button type="submit" class={props.isPrimary ? "btn primary" : "btn"}>
        Sign in
      </button>
    </form>
  );
}

/** Offers to sign out. With single sign-on, it also shows who is signed in, and their rights. */
export function Account(): JSX.Element | null {
  const { person } = status.value;
  if (token.value === null) return null;
  return (
    <p class="rail-foot caption account" title={person && `Signed in until ${stampOf(person.expiresMs)}`}>
      {person && <b>{person.name}</b>}
      {person && <span>{person.rights}</span>}
      <button type="button" onClick={signOut}>
        Sign out
      </button>
    </p>
  );
}
