package reply_test

import (
	"net/http"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"mirnode/internal/format/reply"
)

// documented returns the operations of the OpenAPI document as patterns, such as "GET /claims/*".
func documented(t *testing.T) (operations []string) {
	t.Helper()
	text, err := os.ReadFile("../../../api/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var document struct {
		Paths map[string]map[string]yaml.Node
	}
	if err := yaml.Unmarshal(text, &document); err != nil {
		t.Fatal(err)
	}
	placeholder := regexp.MustCompile(`\{\w+\}`)
	for target, item := range document.Paths {
		for _, method := range []string{"get", "post", "put", "patch", "delete"} {
			if _, exists := item[method]; exists {
				operations = append(operations, strings.ToUpper(method)+" "+placeholder.ReplaceAllString(target, "*"))
			}
		}
	}
	return operations
}

func TestRoutesMatchTheOpenAPIDocument(t *testing.T) {
	operations := documented(t)
	for _, operation := range operations {
		method, target, _ := strings.Cut(operation, " ")
		route := reply.RouteOf(method, strings.ReplaceAll(target, "*", "id_1")+"?next=/a/b")
		if method != http.MethodGet && route.Pattern != operation {
			t.Errorf("%s has the row %q, want a row of its own in routes.go", operation, route.Pattern)
		}
		if method == http.MethodGet && route.Effect != reply.Reads {
			t.Errorf("%s has the effect %d, want Reads", operation, route.Effect)
		}
	}
	for i, route := range reply.Routes {
		if !slices.Contains(operations, route.Pattern) && !strings.Contains(route.Pattern, " /admin/") {
			t.Errorf("openapi.yaml lacks %s, want its row removed", route.Pattern)
		}
		for _, earlier := range reply.Routes[:i] {
			if hides, err := path.Match(earlier.Pattern, route.Pattern); hides || err != nil {
				t.Errorf("the row %s hides the row %s (%v), want each to be reached", earlier.Pattern, route.Pattern, err)
			}
		}
	}
}

// The node gives such an event the time of its arrival if it has none, so a repetition would count again.
func TestAHostedClientsEventIsSentOnce(t *testing.T) {
	if got := reply.RouteOf(http.MethodPost, "/v1/events").Effect; got != reply.Once {
		t.Errorf("POST /v1/events has the effect %d, want Once", got)
	}
}

func TestAnUnknownWriteIsSentOnce(t *testing.T) {
	for _, method := range []string{http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete} {
		if got := reply.RouteOf(method, "/of-a-later-release").Effect; got != reply.Once {
			t.Errorf("an unknown %s has the effect %d, want Once", method, got)
		}
	}
}
