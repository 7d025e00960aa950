package api_test

import (
	"encoding/json"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"mirnode/api"
	"mirnode/protocol"
	"mirnode/verifier"
)

func loadDocument(t *testing.T, a *api.API) *openapi3.T {
	t.Helper()
	document, err := openapi3.NewLoader().LoadFromData(a.OpenAPIJSON())
	if err != nil {
		t.Fatal(err)
	}
	return document
}

func TestDocumentIsValidWithItsExamples(t *testing.T) {
	document := loadDocument(t, newFixture(t).api)
	if err := document.Validate(t.Context(), openapi3.EnableExamplesValidation(), openapi3.EnableSchemaFormatValidation()); err != nil {
		t.Fatal(err)
	}
	if !strings.HasPrefix(document.OpenAPI, "3.1") {
		t.Errorf("the document is of OpenAPI %s", document.OpenAPI)
	}
}

// The document and the handlers have the same routes.
func TestDocumentHasTheRoutes(t *testing.T) {
	f := newFixture(t)
	var documented []string
	for path, item := range loadDocument(t, f.api).Paths.Map() {
		for method := range item.Operations() {
			documented = append(documented, method+" "+path)
		}
	}
	parameter := regexp.MustCompile(`[:*]([A-Za-z]+)`)
	var served []string
	for _, route := range f.api.Routes() {
		served = append(served, parameter.ReplaceAllString(route, "{$1}"))
	}
	slices.Sort(documented)
	slices.Sort(served)
	if !slices.Equal(documented, served) {
		t.Errorf("documented: %q\nserved:     %q", documented, served)
	}
}

// Every operation documents its errors and has examples.
func TestDocumentIsComplete(t *testing.T) {
	for path, item := range loadDocument(t, newFixture(t).api).Paths.Map() {
		for method, operation := range item.Operations() {
			if operation.Summary == "" || operation.OperationID == "" || len(operation.Tags) == 0 {
				t.Errorf("%s %s lacks a summary, an operationId or a tag", method, path)
			}
			for status, answer := range operation.Responses.Map() {
				if answer.Value.Headers["X-Request-Id"] == nil {
					t.Errorf("%s %s %s lacks X-Request-Id", method, path, status)
				}
				for kind, content := range answer.Value.Content {
					if kind == "application/json" && len(content.Examples) == 0 && path != "/openapi.json" {
						t.Errorf("%s %s %s has no example", method, path, status)
					}
				}
			}
		}
	}
}

func TestEveryOperationListsTheUsualAnswers(t *testing.T) {
	f := newFixture(t)
	published, err := openapi3.NewLoader().LoadFromData(f.get(t, "/openapi.json").Body.Bytes())
	must(t, err)
	for path, item := range published.Paths.Map() {
		hasBudget := path != "/healthz" && path != "/readyz"
		for method, operation := range item.Operations() {
			want := []string{"500"}
			if hasBudget {
				want = append(want, "429", "503")
			}
			if operation.RequestBody != nil {
				want = append(want, "400", "408", "413", "415")
			}
			if operation.Security != nil && slices.ContainsFunc(*operation.Security, isAPIKey) {
				want = append(want, "401", "403")
			}
			for _, status := range want {
				if operation.Responses.Value(status) == nil {
					t.Errorf("%s %s lacks the answer %s", method, path, status)
				}
			}
			for status, answer := range operation.Responses.Map() {
				headers := answer.Value.Headers
				listsBudget := headers["RateLimit"] != nil && headers["RateLimit-Policy"] != nil
				if strings.HasPrefix(status, "2") && listsBudget != hasBudget {
					t.Errorf("%s %s %s lists the RateLimit headers: %t, want %t", method, path, status, listsBudget, hasBudget)
				}
			}
		}
	}
}

func isAPIKey(scheme openapi3.SecurityRequirement) bool {
	_, found := scheme["ApiKey"]
	return found
}

// The example claim in the document verifies with the example key.
func TestExampleClaimVerifies(t *testing.T) {
	examples := loadDocument(t, newFixture(t).api).Components.Examples
	claim, err := json.Marshal(examples["Claim"].Value.Value)
	if err != nil {
		t.Fatal(err)
	}
	keys, err := json.Marshal(examples["KeyDocument"].Value.Value)
	if err != nil {
		t.Fatal(err)
	}
	document, err := protocol.ParseKeyDocument(keys)
	if err != nil || len(document.Problems) > 0 {
		t.Fatal(err, document.Problems)
	}
	verdict, err := verifier.New(verifier.StaticKeys(document.Keys...), verifier.Options{Now: (&clock{now: start}).Now}).Verify(t.Context(), claim, verifier.Policy{})
	if err != nil || !verdict.Accepted() {
		t.Errorf("verifying the example gives %v, %s: %s, want it accepted", err, verdict.Code, verdict.Reason)
	}
	if kept := examples["Kept"].Value.Value.(map[string]any); kept["claimId"] != verdict.Claim.ID() {
		t.Errorf("the example's claim ID is %v, want %s", kept["claimId"], verdict.Claim.ID())
	}
}

// A client that was generated from the published document must accept a newer node's answers.
func TestPublishedAnswersAreOpen(t *testing.T) {
	f := newFixture(t)
	published, err := openapi3.NewLoader().LoadFromData(f.get(t, "/openapi.json").Body.Bytes())
	must(t, err)
	must(t, published.Validate(t.Context(), openapi3.EnableExamplesValidation()))
	seen := map[*openapi3.Schema]bool{}
	var check func(where string, schema *openapi3.SchemaRef)
	check = func(where string, schema *openapi3.SchemaRef) {
		if schema == nil || seen[schema.Value] {
			return
		}
		s := schema.Value
		seen[s] = true
		if allowed := s.AdditionalProperties.Has; allowed != nil && !*allowed {
			t.Errorf("%s forbids further members", where)
		}
		for name, member := range s.Properties {
			check(where+"."+name, member)
		}
		for _, part := range append(slices.Concat(s.OneOf, s.AnyOf, s.AllOf), s.Items, s.AdditionalProperties.Schema) {
			check(where, part)
		}
	}
	for _, item := range published.Paths.Map() {
		for _, operation := range item.Operations() {
			for _, answer := range operation.Responses.Map() {
				for _, content := range answer.Value.Content {
					check(operation.OperationID, content.Schema)
				}
			}
		}
	}
	newer := map[string]any{"state": "a new state", "logs": 1.0, "aNewMember": true}
	if err := published.Components.Schemas["Coverage"].Value.VisitJSON(newer); err != nil {
		t.Errorf("the published document refuses the coverage %v: %v", newer, err)
	}
	if loadDocument(t, f.api).Components.Schemas["Coverage"].Value.VisitJSON(newer) == nil {
		t.Errorf("the tests' document accepts the coverage %v", newer)
	}
	request := published.Paths.Value("/assertions/similar").Post.RequestBody.Value.Content["application/json"]
	if request.Schema.Value.VisitJSON(map[string]any{"code": imageCode, "typo": true}) == nil {
		t.Error("the published document accepts an unknown member in a request, which the node refuses")
	}
}
