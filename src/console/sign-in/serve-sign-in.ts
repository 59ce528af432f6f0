/** Maps the paths below `/sso/` to the steps of a sign-in. */

import type { IncomingMessage, ServerResponse } from "node:http";
import { MEDIA_TYPES } from "../../service/route.js";
import { bearerOf } from "../access.js";
import { checkMethod, readJson } from "../read-request.js";
import type { SignInMethods } from "./model.js";
import type { SignIn } from "./sign-in.js";

/** Returns false if the path is none of them. */
export async function serveSignIn(
  request: IncomingMessage,
  response: ServerResponse,
  signIn: SignIn | undefined,
  hasToken: boolean,
): Promise<boolean> {
  const { pathname, searchParams } = new URL(request.url ?? "", "http://console");
  const send = (value: object): true => {
    response.setHeader("Content-Type", `${MEDIA_TYPES.json}; charset=utf-8`).write(`${JSON.stringify(value)}\n`);
    return true;
  };
  if (pathname === "/sso/methods") {
    const provider = signIn === undefined ? null : await signIn.providerHost().catch(() => "");
    return send({ provider, hasToken } satisfies SignInMethods);
  }
  if (pathname === "/sso/sign-out") {
    checkMethod(request, response, ["POST"]);
    signIn?.sessions.close(bearerOf(request.headers) ?? "");
    return send({});
  }
  if (signIn === undefined) return false;
  if (pathname === "/sso/start" || pathname === "/sso/callback") {
    checkMethod(request, response, ["GET"]);
    const next = pathname === "/sso/start" ? signIn.start(searchParams) : signIn.callback(searchParams);
    response.writeHead(303, { Location: await next });
    return true;
  }
  if (pathname !== "/sso/finish") return false;
  checkMethod(request, response, ["POST"]);
  const { code = "", state = "" }: Readonly<Record<string, unknown>> = { ...((await readJson(request)) as object) };
  return send({ token: signIn.finish(String(code), String(state)) });
}
