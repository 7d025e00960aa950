//go:build !windows

package command

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/clustertest"
)

// trouble says what a proxy does to the first attempt at each request.
type trouble struct {
	status    int      // the proxy answers with this status
	drop      bool     // the proxy closes the connection
	delivered bool     // the node carries out the request first
	always    bool     // every attempt fails
	method    string   // only these requests fail; "" for all
	path      string   // only requests for this path fail; "" for all
	except    []string // requests for these paths never fail
	hold      bool     // the proxy never answers
	cut       bool     // the proxy closes the connection in the middle of an answer
	interrupt bool     // the user presses Ctrl-C after ten and a half seconds
}

var noTrouble trouble

// troubledProxy stands in front of a node.
type troubledProxy struct {
	node http.Handler

	mu      sync.Mutex
	trouble trouble
	seen    map[string]bool
}

func (p *troubledProxy) cause(t trouble) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.trouble = t
	p.seen = map[string]bool{}
}

func (p *troubledProxy) troubleFor(r *http.Request) trouble {
	body, _ := io.ReadAll(r.Body) // the node refuses an incomplete body
	r.Body = io.NopCloser(bytes.NewReader(body))
	request := r.Method + r.RequestURI + string(body)
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.seen[request] || (p.trouble.method != "" && p.trouble.method != r.Method) {
		return noTrouble
	}
	if (p.trouble.path != "" && p.trouble.path != r.URL.Path) || slices.Contains(p.trouble.except, r.URL.Path) {
		return noTrouble
	}
	p.seen[request] = !p.trouble.always
	return p.trouble
}

func (p *troubledProxy) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	t := p.troubleFor(r)
	if t.delivered && r.Method != http.MethodGet {
		p.node.ServeHTTP(httptest.NewRecorder(), r)
	}
	switch {
	case t.hold:
		<-r.Context().Done()
	case t.cut:
		w.Header().Set("Content-Length", "1000")
		w.Header().Set("Content-Type", "application/zstd") // only a backup is cut
		fmt.Fprint(w, "the first few bytes")
	case t.drop:
		panic(http.ErrAbortHandler)
	case t.status != 0:
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(t.status)
	default:
		p.node.ServeHTTP(w, r)
	}
}

// desk is the folder of a new issuer, with its keys and files, and a node behind a troubled proxy.
type desk struct {
	t      *testing.T
	proxy  *troubledProxy
	env    []string
	values map[string]string // of $NAME in a command line
}

func newDesk(t *testing.T) *desk {
	t.Helper()
	c := clustertest.Start(t, cluster.Options{Accounts: true})
	node := c.Node(0)
	target, err := url.Parse(node.URL)
	c.Must(err, c.Announce())
	forward := httputil.NewSingleHostReverseProxy(target)
	forward.ErrorLog = log.New(io.Discard, "", 0)
	home := t.TempDir()
	t.Chdir(home)
	d := &desk{t: t, proxy: &troubledProxy{node: forward}, env: []string{"HOME=" + home}}
	state := c.State()
	for _, variable := range state.Environment() {
		d.env = append(d.env, variable[0]+"="+variable[1])
	}
	d.values = map[string]string{
		"NODE": node.Domain, "URL": node.URL, "PROXY": bubble.NewServer(t, d.proxy).URL,
		"DOMAIN": "shop.test", "CLUSTER": state.Dir, "OPERATOR": state.Nodes[0].Operator,
	}
	c.Must(os.Mkdir("folder", 0o700))
	d.write("a.txt", "A statement")
	d.write("folder/b.txt", "Another statement")
	d.write("secret.txt", strings.Repeat("0123456789abcdef", 4))
	d.write("events.csv", "userExternalId,eventType,occurredAt\nanna,account.created,2030-01-02T03:04:05Z\n")
	for _, key := range []string{"domain.pem", "first.pem", "second.pem"} {
		d.must("key new --out " + key)
	}
	d.must("cluster publish $DOMAIN --dir $CLUSTER --key domain.pem")
	d.must("cluster publish $DOMAIN --dir $CLUSTER --key first.pem")
	d.must("key revoke $DOMAIN --key first.pem --network development --save revocation.json")
	d.write("claims.ndjson", d.must("claim sign events.csv --guessable-ids --key domain.pem --domain $DOMAIN"))
	d.keep(`ISSUER=issuer_\w+`, d.must("admin issuer new Shop --api-key-file api.key"))
	return d
}

func (d *desk) write(file, text string) {
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		d.t.Fatal(err)
	}
}

// outcome is the result of one command line.
type outcome struct {
	line, output, messages string
	exit                   int
}

func (o outcome) waited() bool { return strings.Contains(o.messages, "trying again in") }

func (o outcome) String() string {
	return fmt.Sprintf("mir %s exited with %d:\n%.400s%s", o.line, o.exit, o.output, o.messages)
}

// run runs a command line while the proxy causes some trouble.
func (d *desk) run(t trouble, line string) outcome {
	d.proxy.cause(t)
	args := strings.Fields(line)
	for i := range args {
		args[i] = os.Expand(args[i], func(name string) string { return d.values[name] })
	}
	ctx, cancel := context.WithTimeout(cli.WithEnvironment(d.t.Context(), d.env), 5*time.Minute)
	defer cancel()
	var input io.Reader = strings.NewReader("")
	if t.interrupt {
		defer time.AfterFunc(10500*time.Millisecond, cancel).Stop()
		silent, keyboard := io.Pipe()
		context.AfterFunc(ctx, func() { keyboard.CloseWithError(cli.ErrInterrupted) }) // as with a terminal
		input = silent
	}
	var output, messages strings.Builder
	exit := Run(ctx, args, cli.Streams{In: input, Out: &output, Err: &messages})
	return outcome{line, output.String(), messages.String(), exit}
}

// expect runs a command line, and ends the test unless it has this exit code and message.
func (d *desk) expect(t trouble, line string, exit int, message string) outcome {
	d.t.Helper()
	got := d.run(t, line)
	if got.exit != exit || !strings.Contains(got.messages, message) {
		d.t.Fatalf("%v\nwant exit code %d and the message %q", got, exit, message)
	}
	return got
}

// must returns the output of a command line that has to succeed.
func (d *desk) must(line string) string {
	d.t.Helper()
	return d.expect(noTrouble, line, 0, "").output
}

// keep takes NAME=PATTERN, and saves the pattern's first match in a text as $NAME.
func (d *desk) keep(rule, text string) {
	name, pattern, _ := strings.Cut(rule, "=")
	d.values[name] = regexp.MustCompile(pattern).FindString(text)
}

// followUp does what a user would do with the output of a step.
func (d *desk) followUp(s step, got outcome) {
	d.t.Helper()
	if s.save != "" {
		d.write(s.save, got.output)
	}
	if s.keep != "" {
		d.keep(s.keep, got.output+got.messages)
	}
	if s.dns {
		d.values["RECORD"] = strings.TrimSpace(got.output)
		d.must("cluster publish $DOMAIN --dir $CLUSTER --record $RECORD")
		time.Sleep(2 * time.Second) // virtual time, in which the node's cache of keys expires
	}
}
