package api_test

import (
	"net/http"
	"strings"
	"testing"

	"mirnode/internal/format/lookupfilter"
)

// A route that ignored a filter would accept it without a value.
func TestEveryLookUpReadsAndDocumentsEveryFilter(t *testing.T) {
	f := newFixture(t, unlimited)
	news := f.publisher(t, "Harbour News")
	paths := loadDocument(t, f.api).Paths
	hash := strings.Repeat("ab", 32)
	for _, name := range lookupfilter.Names() {
		refusal := name + " is empty"
		for _, query := range []string{"hash=" + hash, "similar=" + imageCode} {
			target := "/assertions?" + query + "&" + name + "="
			answered(t, target, f.get(t, target), http.StatusBadRequest, refusal)
		}
		if paths.Value("/assertions").Get.Parameters.GetByInAndName("query", name) == nil {
			t.Errorf("openapi.yaml lacks the parameter %s of GET /assertions", name)
		}
		for path, question := range map[string]string{
			"/assertions/lookup":  `"hashes":["` + hash + `"]`,
			"/assertions/similar": `"code":"` + imageCode + `"`,
		} {
			body := "{" + question + `,"` + name + `":""}`
			answered(t, path+" with "+body, news.post(t, path, body), http.StatusBadRequest, refusal)
			if paths.Value(path).Post.RequestBody.Value.Content["application/json"].Schema.Value.Properties[name] == nil {
				t.Errorf("openapi.yaml lacks the member %s of POST %s", name, path)
			}
		}
	}
}
