/** Describes the routes in OpenAPI 3.1. */

import { packageVersion } from "../base/package-root.js";
import { jsonSchemaOf } from "../service/parameters.js";
import { MEDIA_TYPES, type Route } from "../service/route.js";

const STRING = { type: "string" };

const ERROR = {
  description:
    "400: invalid request or query. 401: missing or wrong token. 403: foreign origin or forbidden input. " +
    "409: someone else changed the item. 422: unavailable input or failed job. 503: no node responds, or too many requests.",
  content: {
    [MEDIA_TYPES.json]: {
      schema: {
        type: "object",
        properties: { error: { type: "object", properties: { code: STRING, message: STRING } } },
      },
    },
  },
};

function pathItem({ name, summary, body, outputs }: Route): object {
  const content = Object.fromEntries(outputs.map((output) => [MEDIA_TYPES[output], {}]));
  const operation = {
    operationId: name.replace(/\W/g, "-"),
    summary,
    responses: { 200: { description: "The result.", content }, default: { $ref: "#/components/responses/Error" } },
  };
  if (Object.keys(body).length === 0) return { get: operation };
  const schema = jsonSchemaOf(body);
  return { post: { ...operation, requestBody: { required: true, content: { [MEDIA_TYPES.json]: { schema } } } } };
}

export const openApiOf = (routes: readonly Route[]): object => ({
  openapi: "3.1.0",
  info: { title: "logmr", version: packageVersion(), description: "The HTTP API of logmr ui." },
  security: [{ token: [] }],
  paths: Object.fromEntries(routes.map((route) => [`/api/v1/${route.name}`, pathItem(route)])),
  components: { securitySchemes: { token: { type: "http", scheme: "bearer" } }, responses: { Error: ERROR } },
});
