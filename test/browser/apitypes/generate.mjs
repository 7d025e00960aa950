// Prints the TypeScript types of the operations that the package for JavaScript calls, for scripts/npm-types. The other
// operations and all refusals are left out, so that the package stays small and few edits make its types stale.
import { readFileSync } from "node:fs";
import { load } from "js-yaml";
import openapiTS, { astToString } from "openapi-typescript";

const OPERATIONS = [
  ["get", "/assertions"],
  ["post", "/assertions"],
  ["post", "/assertions/batch"],
  ["get", "/assertions/changes"],
  ["post", "/assertions/lookup"],
  ["get", "/assertions/{assertionId}"],
  ["get", "/audit/events"],
  ["get", "/claims"],
  ["post", "/events"],
  ["post", "/issuers/{issuerId}/events/erase"],
  ["get", "/issuers/{issuerId}/runs"],
  ["post", "/links"],
  ["post", "/resolve"],
];

const document = load(readFileSync(new URL("../../../api/openapi.yaml", import.meta.url), "utf8"));
const used = { openapi: document.openapi, info: document.info, paths: {}, components: {} };

/** Returns a copy of a part of the document without its examples, and adds the components that it refers to. */
function copyOf(part) {
  return JSON.parse(JSON.stringify(part), (member, value) => {
    if (member === "$ref") addComponent(value);
    return member === "examples" || member === "example" ? undefined : value;
  });
}

function addComponent(reference) {
  const [, , kind, name] = reference.split("/");
  if (kind === "examples" || used.components[kind]?.[name]) return;
  used.components[kind] ??= {};
  used.components[kind][name] = {}; // a schema may refer to itself
  used.components[kind][name] = copyOf(document.components[kind][name]);
}

for (const [method, path] of OPERATIONS) {
  const { operationId, parameters, requestBody, responses } = document.paths[path][method];
  const successes = Object.fromEntries(Object.entries(responses).filter(([status]) => status.startsWith("2")));
  used.paths[path] ??= {};
  used.paths[path][method] = copyOf({ operationId, parameters, requestBody, responses: successes });
}

const types = await openapiTS(used, { emptyObjectsUnknown: true, defaultNonNullable: false, silent: true });
process.stdout.write(`// Generated from api/openapi.yaml by scripts/npm-types. Do not edit.\n${astToString(types)}`);
