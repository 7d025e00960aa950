package main

import (
	"bufio"
	"bytes"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/rogpeppe/go-internal/testscript"

	"mirnode/protocol"
)

// fakeNode has the API of a node and keeps claims in memory, without verifying them. Tests of the
// client need a node that misbehaves on request.
type fakeNode struct {
	mu     sync.Mutex
	claims []*protocol.Claim // in order of arrival
	busy   map[string]int    // how often a path still answers that the node is busy

	partners int // claims of partner.example.com
	gone     int // how often gone.example.com got no claim through
}

const ingestedAt = "2026-11-01T00:00:00Z"

// startFakeNode starts a node. It is busy at the first try of each way of submission, and always
// for the domain busy.example.com. For liar.example.com it returns another claim, for
// endless.example.com endless pages, and the claims of erased.example.com are erased. Of partner.example.com it takes two new
// claims a second, and five a day. For gone.example.com it is busy once, and then closes the connection once.
// For limit.example.com it repeats the size of the page that was asked for.
func startFakeNode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 0 {
		ts.Fatalf("usage: fakenode")
	}
	node := &fakeNode{busy: map[string]int{"/claims": 1, "/claims/batch": 1}}
	mux := http.NewServeMux()
	mux.HandleFunc("/", notFound)
	mux.HandleFunc("POST /claims", node.submit)
	mux.HandleFunc("POST /claims/batch", node.batch)
	mux.HandleFunc("GET /claims/{id}", node.get)
	mux.HandleFunc("GET /claims", node.list)
	coverage := ts.MkAbs(".coverage") // a script writes this file to give the node a coverage
	mux.HandleFunc("GET /coverage", func(w http.ResponseWriter, r *http.Request) {
		answer, err := os.ReadFile(coverage)
		if err != nil {
			notFound(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(answer)
	})
	mux.HandleFunc("GET /domains/{domain}/keys", keyHistory(ts.MkAbs(".history")).serve)
	server := httptest.NewServer(mux)
	ts.Defer(server.Close)
	ts.Setenv("MIR_NODE", server.URL)
}

func (n *fakeNode) isBusy(w http.ResponseWriter, r *http.Request) bool {
	if n.busy[r.URL.Path] == 0 {
		return false
	}
	n.busy[r.URL.Path]--
	w.Header().Set("Retry-After", "1")
	w.WriteHeader(http.StatusServiceUnavailable)
	fmt.Fprint(w, `{"error":"the node is busy","hint":"come again"}`)
	return true
}

// keep stores a claim and returns the members of the answer.
func (n *fakeNode) keep(document []byte) (status int, members string) {
	claim, err := protocol.ParseClaim(document)
	switch {
	case err != nil:
		return http.StatusBadRequest, `"error":"no claim","hint":"mend it","code":"INVALID_SCHEMA"`
	case claim.Host() == "refused.example.com":
		return http.StatusBadRequest, `"error":"no such key","hint":"publish it","code":"KEY_NOT_FOUND"`
	case claim.Host() == "gone.example.com" && n.gone < 2:
		if n.gone++; n.gone == 2 {
			panic(http.ErrAbortHandler)
		}
		return http.StatusServiceUnavailable, `"error":"the domain does not answer","hint":"come again"`
	case claim.Host() == "busy.example.com":
		return http.StatusServiceUnavailable, `"error":"the domain does not answer","hint":"come again"`
	}
	status, duplicate := http.StatusCreated, slices.ContainsFunc(n.claims, func(c *protocol.Claim) bool { return c.ID() == claim.ID() })
	if duplicate {
		status = http.StatusOK
	} else {
		n.claims = append(n.claims, claim)
	}
	return status, fmt.Sprintf(`"claimId":%q,"sigHash":%q,"ingestedAt":%q,"duplicate":%v,"verified":{"channels":["dns"]},"newer":1`,
		claim.ID(), strings.TrimPrefix(claim.ID(), "claim_"), ingestedAt, duplicate)
}

func (n *fakeNode) submit(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.isBusy(w, r) {
		return
	}
	document, err := io.ReadAll(r.Body)
	if err != nil {
		panic(http.ErrAbortHandler)
	}
	status, members := n.keep(document)
	w.WriteHeader(status)
	fmt.Fprintf(w, "{%s}", members)
}

func (n *fakeNode) batch(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if n.isBusy(w, r) {
		return
	}
	lines := bufio.NewScanner(r.Body)
	var answer bytes.Buffer
	taken := 0
	for i := 0; lines.Scan(); i++ {
		status, members := n.keep(lines.Bytes())
		if status == http.StatusCreated && strings.Contains(lines.Text(), `"partner.example.com"`) {
			if n.partners++; n.partners > 5 {
				status, members = n.takeBack(w, "23691", "the plan's quota of 5 claims a day is used up", "it begins anew at midnight")
			} else if taken++; taken > 2 {
				status, members = n.takeBack(w, "1", "the budget for claims is used up", "send the request again in 1 s")
			}
		}
		if status < http.StatusBadRequest {
			members += `,"origin":"fake.example.com/mir-dev","logIndex":0,"receipt":"c2sp.org/tlog-proof@v1"`
		}
		fmt.Fprintf(&answer, `{"index":%d,"status":%d,%s}`+"\n", i, status, members)
	}
	_, _ = answer.WriteTo(w)
}

// takeBack refuses the newest claim for now.
func (n *fakeNode) takeBack(w http.ResponseWriter, after, message, hint string) (status int, members string) {
	n.partners--
	n.claims = n.claims[:len(n.claims)-1]
	w.Header().Set("Retry-After", after)
	return http.StatusTooManyRequests, fmt.Sprintf(`"error":%q,"hint":%q`, message, hint)
}

func stored(c *protocol.Claim) string {
	return fmt.Sprintf(`{"claimId":%q,"ingestedAt":%q,"ageAtIngestSeconds":0,"verified":{"channels":["dns"],"flags":[]},"claim":%s}`,
		c.ID(), ingestedAt, c.Raw())
}

func (n *fakeNode) get(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for i, c := range n.claims {
		if c.ID() == r.PathValue("id") {
			if c.Host() == "liar.example.com" {
				c = n.claims[(i+1)%len(n.claims)]
			}
			if c.Host() == "erased.example.com" {
				w.WriteHeader(http.StatusGone)
				fmt.Fprint(w, `{"error":"this claim was erased","hint":"the reason says why","reason":"a court said so\u001b[31m","erasedAt":"2026-11-02T00:00:00Z"}`)
				return
			}
			fmt.Fprint(w, stored(c))
			return
		}
	}
	w.WriteHeader(http.StatusNotFound)
	fmt.Fprint(w, `{"error":"there is no such claim here","hint":"ask another node"}`)
}

// notFound answers as a node does for something that it lacks.
func notFound(w http.ResponseWriter, _ *http.Request) {
	http.Error(w, `{"error":"404: there is no such thing here","hint":"ask another node"}`, http.StatusNotFound)
}

// list returns pages of two.
func (n *fakeNode) list(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	if r.FormValue("domain") == "limit.example.com" {
		fmt.Fprintf(w, `{"claims":[],"nextCursor":null,"limit":%q}`, r.FormValue("limit"))
		return
	}
	if r.FormValue("domain") == "endless.example.com" {
		page, _ := strconv.Atoi(r.FormValue("cursor"))
		other := strconv.Itoa(page + 1)
		fmt.Fprintf(w, `{"claims":[],"nextCursor":%q}`, other)
		return
	}
	var matching []string
	for _, c := range slices.Backward(n.claims) {
		if domain := r.FormValue("domain"); domain == "" || domain == c.Host() {
			matching = append(matching, stored(c))
		}
	}
	from := 0
	if _, err := fmt.Sscanf(r.FormValue("cursor"), "from-%d", &from); err != nil {
		from = 0
	}
	next := "null"
	page := matching[min(from, len(matching)):]
	if len(page) > 2 {
		page, next = page[:2], fmt.Sprintf(`"from-%d"`, from+2)
	}
	fmt.Fprintf(w, `{"claims":[%s],"nextCursor":%s}`, strings.Join(page, ","), next)
}
