// Starts Swagger UI on this node's own document. Nothing is fetched from anywhere else, and nothing is sent to a
// validator.

/** The first operations for each kind of user. They are tags only here, so generated clients do not change. */
const FIRST_STEPS = [
  {
    name: "Check files",
    description: "Start here as a platform or a fact-checker",
    guide: "manual/guides/check-uploads",
    operations: ["alikeAnswer", "lookUpAssertions", "listChanges"],
  },
  {
    name: "Sign files",
    description: "Start here as a newsroom or another publisher",
    guide: "manual/guides/sign-assertions",
    operations: ["createAssertion", "addContentCode", "revokeAssertion"],
  },
  {
    name: "Record events",
    description: "Start here as a shop or a marketplace",
    guide: "manual/guides/send-events",
    operations: ["sendEvents", "submitClaim", "getClaim", "resolve"],
  },
  {
    name: "Watch a node",
    description: "Start here as an operator",
    guide: "manual/guides/install-a-node",
    operations: ["node", "readyz", "coverage"],
  },
];

/** @param {any} original the OpenAPI document */
function withFirstSteps(original) {
  const described = structuredClone(original);
  const all = Object.values(described.paths).flatMap((path) => Object.values(path));
  const tags = FIRST_STEPS.map(({ name, description, guide, operations }) => {
    for (const id of operations) all.find(({ operationId }) => operationId === id).tags.push(name);
    const url = new URL(guide, location.href).href;
    return { name, description, externalDocs: { description: "Guide", url } };
  });
  described.tags.unshift(...tags);
  return described;
}

/** Keeps the operations that have all the words. Swagger UI searches only tags. @param {any} tags @param {string} phrase */
function search(tags, phrase) {
  const words = phrase.toLowerCase().split(/\s+/);
  /** @param {any} entry */
  const fits = (entry) => {
    const members = ["summary", "operationId", "tags"].map((name) => entry.getIn(["operation", name]));
    const text = JSON.stringify([entry.get("method"), entry.get("path"), members]).toLowerCase();
    return words.every((word) => text.includes(word));
  };
  return tags
    .map((/** @type {any} */ tag) => tag.set("operations", tag.get("operations").filter(fits)))
    .filter((/** @type {any} */ tag) => tag.get("operations").size > 0);
}

/** Replaces Swagger UI's field, whose label speaks of tags. @param {any} system */
const searchField = (system) => () =>
  system.React.createElement("input", {
    type: "search",
    className: "search",
    placeholder: "Search the operations",
    "aria-label": "Search the operations",
    onChange: (/** @type {any} */ event) => system.layoutActions.updateFilter(event.target.value),
  });

/** @param {(described: unknown) => unknown} update */
const updateJsonSpec = (update) => (/** @type {unknown} */ described) => update(withFirstSteps(described));

/** @param {any} system */
const guidance = (system) => ({
  fn: { opsFilter: search },
  components: { FilterContainer: searchField(system) },
  statePlugins: { spec: { wrapActions: { updateJsonSpec } } },
});

const { SwaggerUIBundle } = /** @type {any} */ (window);
SwaggerUIBundle({
  url: "openapi.json",
  dom_id: "#swagger-ui",
  presets: [SwaggerUIBundle.presets.apis],
  plugins: [guidance],
  layout: "BaseLayout",
  deepLinking: true,
  validatorUrl: null,
  queryConfigEnabled: false,
  defaultModelsExpandDepth: 0,
  tryItOutEnabled: true,
});
