/** The sign-in types that the server and the page share. */

/** How people can sign in. */
export interface SignInMethods {
  /** The host of the identity provider. Empty if it is not known yet, and null without single sign-on. */
  readonly provider: string | null;
  readonly hasToken: boolean;
}
