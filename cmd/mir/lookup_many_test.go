//go:build !windows

package main

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync/atomic"
	"testing"

	"mirnode/internal/base/proxied"
)

// testManyLookups counts the requests for known files, also at a node that sends no records with its answers.
func testManyLookups(t *testing.T, n *newsroom) {
	const files = 20
	for i := range files {
		n.write(fmt.Sprintf("in/%02d.txt", i), fmt.Sprint("looked up ", i))
	}
	n.run(0, "mir assert in --type ISSUED_BY --yes")
	home, err := url.Parse(n.cluster.Node(0).URL)
	n.cluster.Must(err)
	var requests atomic.Int32
	var isOlder atomic.Bool
	proxy := httputil.NewSingleHostReverseProxy(home)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/assertions") {
			requests.Add(1)
		}
		if isOlder.Load() {
			r.URL.RawQuery = strings.Replace(r.URL.RawQuery, "records=", "unknown=", 1)
			body, _ := io.ReadAll(r.Body)
			r.Body = io.NopCloser(bytes.NewReader(bytes.Replace(body, []byte(`"records"`), []byte(`"unknown"`), 1)))
		}
		proxied.Serve(proxy, w, r)
	}))
	defer front.Close()
	const withKey = "MIR_API_KEY=$(cat desk.key) "
	for _, c := range []struct {
		key   string
		older bool
		want  int32
	}{{"", false, files}, {withKey, false, 1}, {"", true, 1 + 2*files}, {withKey, true, 2 + files}} {
		requests.Store(0)
		isOlder.Store(c.older)
		command := c.key + "MIR_NODE=" + front.URL + " mir lookup in/* --json"
		output := n.run(0, command)
		if got := requests.Load(); got != c.want {
			t.Errorf("%s (older node: %t) takes %d requests, want %d", command, c.older, got, c.want)
		}
		if strings.Count(output, `"verified":true`) < 2*files || strings.Contains(output, `"unverified"`) ||
			strings.Contains(output, `"records"`) {
			t.Errorf("%s (older node: %t) prints:\n%s\nwant verified statements without records", command, c.older, output)
		}
	}
}
