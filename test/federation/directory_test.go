package federation_test

import (
	"context"
	"fmt"
	"html"
	"io"
	"net/http"
	"strings"

	"mirnode/internal/testkit/clustertest"
)

// browserSees waits until a page of a node has all the texts. Those that begin with "!" must be absent.
func browserSees(w *clustertest.Cluster, node int, path string, texts ...string) {
	w.Await(w.Node(node).Name+" shows "+path, func(ctx context.Context) error {
		request, err := http.NewRequestWithContext(ctx, http.MethodGet, w.Node(node).URL+path, nil)
		if err != nil {
			return err
		}
		request.Header.Set("Accept", "text/html")
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		body, err := io.ReadAll(answer.Body)
		page := html.UnescapeString(markup.ReplaceAllString(string(body), ""))
		for _, text := range texts {
			if wanted, absent := strings.CutPrefix(text, "!"); strings.Contains(page, wanted) == absent {
				return fmt.Errorf("the page fails %q: %s", text, page)
			}
		}
		return err
	})
}
