//go:build !windows

package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"
)

// verifyWholeRuns verifies the files of two runs, which have 100 and 21 receipts.
func verifyWholeRuns(t *testing.T, n *newsroom) {
	home, err := url.Parse(n.cluster.Node(0).URL)
	n.cluster.Must(err)
	var requests atomic.Int32
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		httputil.NewSingleHostReverseProxy(home).ServeHTTP(w, r)
	}))
	defer front.Close()
	verify := fmt.Sprintf("MIR_WELL_KNOWN_PORT=%d mir assertion verify ", n.cluster.State().WellKnownPort)

	n.run(0, "cat .mir/receipts/*.gz > all.gz; gzip -dc all.gz > all.jsonl")
	n.run(0, verify+"all.gz --node "+front.URL, "has signed 121 valid receipts", "121 receipts, 121 valid, 0 invalid")
	if got := requests.Load(); got > 5 {
		t.Errorf("verifying 121 receipts took %d requests to the node, want at most 5", got)
	}
	n.run(0, verify+`all.jsonl --json | grep -c '^{"line":[0-9]*,"result":"ACCEPT"'`, "121")
	n.run(1, "head -3 all.jsonl | sed 2s/ISSUED_BY/NOT_ISSUED_BY/ | "+verify+"-",
		"REJECT line 2, assertion_", "3 receipts, 2 valid, 1 invalid")
	n.run(1, "head -c $(($(wc -c < all.gz) - 4)) all.gz | "+verify+"-", "121 valid", "the compressed file is cut off")
	n.run(1, "(head -1 all.jsonl; head -c 500 all.jsonl) | "+verify+"-", "line 2: the receipt is cut off")
	n.run(1, "gzip < /dev/null | "+verify+"-", "is empty")
	n.run(2, verify+"all.gz --file all.gz", "--file is for a single receipt")
	n.run(2, "mir receipt verify all.gz", "mir assertion verify all.gz")
	n.run(2, "mir receipt verify all.jsonl", "mir assertion verify all.jsonl")
}
