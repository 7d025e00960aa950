package clients_test

import (
	"bufio"
	"bytes"
	"encoding/json"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
)

// request is what a proxy has received.
type request struct {
	method, path, query string
	header              http.Header
	body                []byte
}

// answer is what a proxy sends.
type answer struct {
	status int
	header http.Header
	body   []byte
}

// A fault is a way in which a middlebox or a half-broken deployment treats a request.
type fault func(p *proxy, r request) answer

func fixed(status int, contentType, body string) fault {
	return func(*proxy, request) answer {
		return answer{status, http.Header{"Content-Type": {contentType}}, []byte(body)}
	}
}

// rewriting returns the fault that changes the body of the node's answer.
func rewriting(change func(body []byte) []byte) fault {
	return func(p *proxy, r request) answer {
		a := p.pass(r)
		a.body = change(a.body)
		return a
	}
}

// commonFaults are those that every method of a client must notice.
var commonFaults = map[string]fault{
	"html":      fixed(http.StatusOK, "text/html", "<html>\n<body>Please wait while we check your browser</body>\n</html>\n"),
	"object":    fixed(http.StatusOK, "application/json", "{}"),
	"array":     fixed(http.StatusOK, "application/json", "[]"),
	"null":      fixed(http.StatusOK, "application/json", "null"),
	"status-ok": fixed(http.StatusOK, "application/json", `{"status":200,"message":"OK"}`),
	"empty":     fixed(http.StatusOK, "application/json", ""),
	"204":       fixed(http.StatusNoContent, "", ""),
	"queued":    fixed(http.StatusAccepted, "application/json", `{"queued":true}`),
	"404":       fixed(http.StatusNotFound, "text/html", "<html>404 Not Found</html>"),
	"502":       fixed(http.StatusBadGateway, "text/html", "<html>502 Bad Gateway</html>"),
	"sign-in": func(p *proxy, _ request) answer {
		return answer{status: http.StatusFound, header: http.Header{"Location": {p.url + "/" + loginPage}}}
	},
	"prefix": func(p *proxy, r request) answer {
		r.path = "/mir" + r.path
		return p.pass(r)
	},
	"wrapped": func(p *proxy, r request) answer {
		body, _ := json.Marshal(map[string]any{"statusCode": 200, "body": string(p.pass(r).body)})
		return fixed(http.StatusOK, "application/json", string(body))(p, r)
	},
	cut: rewriting(func(body []byte) []byte { return body[:max(0, len(body)-2)] }),
}

// The faults that not every method can notice.
const (
	cut        = "cut"         // a proxy hides that the connection has broken
	otherID    = "other-id"    // the answer is about another hash or ID
	sameCursor = "same-cursor" // every page leads to the same one
)

var hashOrID = regexp.MustCompile(`[0-9a-f]{8,}|\b(key|hook)_\w+`)

// specialFaults matter only for some requests.
var specialFaults = map[string]fault{
	"none": (*proxy).pass,
	otherID: rewriting(func(body []byte) []byte {
		if bytes.HasPrefix(body, []byte(`{"challenge":`)) { // the node itself would refuse another one
			return body
		}
		return hashOrID.ReplaceAllFunc(body, func(id []byte) []byte {
			other := bytes.Clone(id)
			other[len(id)-1] = '0'
			if bytes.Equal(other, id) {
				other[len(id)-1] = '1'
			}
			return other
		})
	}),
	sameCursor: func(p *proxy, r request) answer {
		r.query = regexp.MustCompile(`cursor=[^&]*&?`).ReplaceAllString(r.query, "")
		a := p.pass(r)
		a.body = regexp.MustCompile(`"nextCursor":(null|"[^"]*")`).ReplaceAll(a.body, []byte(`"nextCursor":"1"`))
		return a
	},
	"no-query": func(p *proxy, r request) answer {
		r.query = ""
		return p.pass(r)
	},
	"other-proof": func(p *proxy, r request) answer {
		r.path = "/proof/" + *p.otherClaim.Load()
		return p.pass(r)
	},
	"no-body": func(p *proxy, r request) answer {
		r.body = nil
		return p.pass(r)
	},
	"headers-only": rewriting(func([]byte) []byte { return nil }),
	"half":         rewriting(func(body []byte) []byte { return body[:len(body)/2] }),
	"301": func(p *proxy, r request) answer {
		return answer{status: http.StatusMovedPermanently, header: http.Header{"Location": {p.url + "/none" + r.path}}}
	},
}

// loginPage is where the fault "sign-in" leads.
const loginPage = "sign-in-first"

// proxy stands in front of a node. The first segment of a request's path names its fault, as in
// /html/claims. With /html~domains, only the paths that begin with /domains meet that fault.
//
// The node gets each request once, and the proxy repeats its answer. A write can therefore be sent
// through every fault.
type proxy struct {
	t          *testing.T
	url, node  string
	otherClaim atomic.Pointer[string] // the ID for the fault "other-proof"
	leaks      atomic.Int32           // requests that have taken an API key to the log-in page

	mu      sync.Mutex
	answers map[string]answer
	played  map[string]any // the answers to the routes that the proxy plays itself, such as "GET /node"
}

func newProxy(t *testing.T, node string) *proxy {
	p := &proxy{t: t, node: node, answers: map[string]answer{}, played: map[string]any{}}
	server := httptest.NewUnstartedServer(p)
	p.url = "http://" + server.Listener.Addr().String()
	server.Start()
	t.Cleanup(server.Close)
	return p
}

func (p *proxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	first, path, _ := strings.Cut(r.URL.EscapedPath()[1:], "/")
	name, only, _ := strings.Cut(first, "~")
	if name == loginPage {
		name = "html"
		if r.Header.Get("X-Api-Key") != "" {
			p.leaks.Add(1)
		}
	}
	if !strings.HasPrefix(path, strings.ReplaceAll(only, "~", "/")) {
		name = "none"
	}
	treat, common := commonFaults[name]
	if !common {
		treat = specialFaults[name]
	}
	body, _ := io.ReadAll(r.Body)
	a := treat(p, request{r.Method, "/" + path, r.URL.RawQuery, r.Header, body})
	maps.Copy(w.Header(), a.header)
	w.Header().Del("Content-Length")
	w.WriteHeader(a.status)
	_, _ = w.Write(a.body)
}

// pass returns the node's answer.
func (p *proxy) pass(r request) answer {
	p.mu.Lock()
	defer p.mu.Unlock()
	if value, ok := p.played[r.method+" "+r.path]; ok {
		body, _ := json.Marshal(value)
		return fixed(http.StatusOK, "application/json", string(body))(p, r)
	}
	key := strings.Join([]string{r.method, r.path, r.query, string(r.body)}, " ")
	if _, ok := p.answers[key]; !ok {
		a, err := p.ask(r)
		if err != nil {
			p.t.Errorf("the proxy's %s %s failed: %v", r.method, r.path, err)
			return answer{status: http.StatusBadGateway}
		}
		p.answers[key] = a
	}
	return p.answers[key]
}

func (p *proxy) ask(r request) (answer, error) {
	sent, err := http.NewRequestWithContext(p.t.Context(), r.method, p.node+r.path+"?"+r.query, bytes.NewReader(r.body))
	if err != nil {
		return answer{}, err
	}
	sent.Header = r.header.Clone()
	sent.Header.Del("Accept-Encoding")
	got, err := http.DefaultClient.Do(sent)
	if err != nil {
		return answer{}, err
	}
	defer got.Body.Close()
	a := answer{status: got.StatusCode, header: got.Header}
	if got.Header.Get("Content-Type") != "text/event-stream" {
		a.body, err = io.ReadAll(got.Body)
		return a, err
	}
	// The feed never ends, so its first event has to do.
	lines := bufio.NewReader(got.Body)
	for err == nil && (!bytes.Contains(a.body, []byte("data: ")) || !bytes.HasSuffix(a.body, []byte("\n\n"))) {
		var line []byte
		line, err = lines.ReadBytes('\n')
		a.body = append(a.body, line...)
	}
	return a, err
}
