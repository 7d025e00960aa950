package conformance

import (
	"context"
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"io"
	"net/http"
	"strings"
	"sync"
	"time"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
)

// watchLogsEvery is how often the suite looks whether a node's log has grown.
const watchLogsEvery = 200 * time.Millisecond

// passHints tells all other nodes whenever a node's log grows, until stop is called.
//
// Real nodes tell each other over memberlist, which another implementation lacks. They send hints over
// HTTP only to a few of their peers and poll the rest in turn, so among the suite's hundred peers a
// record could take over a minute to get from one implementation to the other.
func passHints(nodes []cluster.Node) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	client := probeClient()
	var watching sync.WaitGroup
	for _, from := range nodes {
		watching.Go(func() {
			for last := ""; cli.Sleep(ctx, watchLogsEvery); {
				hint := hintAbout(from.Domain, exchange(ctx, client, http.MethodGet, from.URL+"/log/checkpoint", ""))
				if hint == "" || hint == last {
					continue
				}
				last = hint
				for _, to := range nodes {
					if to.Domain != from.Domain {
						exchange(ctx, client, http.MethodPost, to.URL+"/hint", hint)
					}
				}
			}
		})
	}
	return func() { cancel(); watching.Wait() }
}

// hintAbout returns the request that announces a node's checkpoint, or "" if the text is not one.
func hintAbout(domain, checkpoint string) string {
	var origin, encoded string
	var size uint64
	_, malformed := fmt.Sscanln(strings.Replace(checkpoint, "\n", " ", 2), &origin, &size, &encoded)
	root, err := base64.StdEncoding.DecodeString(encoded)
	if malformed != nil || err != nil || len(root) != sha256.Size {
		return ""
	}
	return fmt.Sprintf(`{"from":%q,"hints":[{"origin":"%x","size":%d,"root":"%x"}]}`,
		domain, sha256.Sum256([]byte(origin)), size, root[:4])
}

// exchange sends a request, and returns the beginning of the answer. It returns "" for a node that
// does not answer, since cases stop nodes on purpose.
func exchange(ctx context.Context, client *http.Client, method, url, body string) string {
	request, err := http.NewRequestWithContext(ctx, method, url, strings.NewReader(body))
	if err != nil {
		return ""
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := client.Do(request)
	if err != nil {
		return ""
	}
	defer func() { _ = response.Body.Close() }() // read as far as needed
	answer, _ := io.ReadAll(io.LimitReader(response.Body, maxProbeAnswer))
	return string(answer)
}
