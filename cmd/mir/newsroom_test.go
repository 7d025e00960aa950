//go:build !windows

package main

import (
	"bytes"
	"crypto/sha256"
	"crypto/tls"
	"encoding/binary"
	"errors"
	"fmt"
	"image"
	"image/jpeg"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"golang.org/x/image/draw"

	"mirnode/client"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/proctest"
)

// newsroom is an issuer with a verified domain, its folder, and its website.
type newsroom struct {
	t           *testing.T
	cluster     *clustertest.Cluster
	domain, dir string
	env         []string

	mu       sync.Mutex
	pages    map[string][]byte // by path and query
	requests []string          // each as its status and its path
}

func newNewsroom(t *testing.T, c *clustertest.Cluster, domain string) *newsroom {
	t.Helper()
	n := &newsroom{t: t, cluster: c.In(t), domain: domain, dir: t.TempDir(), pages: map[string][]byte{}}
	state := c.State()
	n.env = append(asUser(t, n.dir), "DOMAIN="+domain, "CLUSTER="+state.Dir)
	for _, variable := range state.Environment() {
		n.env = append(n.env, variable[0]+"="+variable[1])
	}
	n.run(0, `mir issuer new --api-key-file desk.key --issuer "$(mir admin issuer new $DOMAIN --api-key-file desk.key | sed -n 's/^issuer *//p')"
		mir cluster publish $DOMAIN --dir "$CLUSTER" --key .mir/issuer-key.pem --record "$(mir issuer verify-domain $DOMAIN)"
		mir issuer verify-domain $DOMAIN --wait 1m`)
	return n
}

// serve starts the website on loopback, and has the program reach it at https://DOMAIN.
func (n *newsroom) serve(site http.Handler) {
	certificate, err := n.cluster.Certificate(n.domain)
	n.cluster.Must(err)
	server := httptest.NewUnstartedServer(site)
	server.TLS = &tls.Config{Certificates: []tls.Certificate{*certificate}}
	server.StartTLS()
	n.t.Cleanup(server.Close)
	n.env = append(n.env, "MIR_WELL_KNOWN_PORT="+server.URL[strings.LastIndex(server.URL, ":")+1:])
}

// ServeHTTP serves the pages, with validators for everything but HTML, as most sites do.
func (n *newsroom) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	n.mu.Lock()
	defer n.mu.Unlock()
	content, found := n.pages[r.URL.RequestURI()]
	if modern := n.pages[r.URL.RequestURI()+" as WebP"]; modern != nil {
		if w.Header().Set("Vary", "Accept"); strings.Contains(r.Header.Get("Accept"), "image/webp") {
			content = modern
			w.Header().Set("Content-Type", "image/webp")
		}
	}
	status, tag := http.StatusOK, fmt.Sprintf(`"%x"`, sha256.Sum256(content))
	target, redirects := bytes.CutPrefix(content, []byte("redirect "))
	switch {
	case !found:
		status = http.StatusNotFound
	case redirects:
		status = http.StatusFound
		w.Header().Set("Location", string(target))
	case r.Header.Get("If-None-Match") == tag:
		status = http.StatusNotModified
	case !bytes.HasPrefix(content, []byte("<!doctype")):
		w.Header().Set("ETag", tag)
	}
	n.requests = append(n.requests, fmt.Sprint(status, " ", r.URL.RequestURI()))
	w.WriteHeader(status)
	w.Write(content)
}

// publish adds or replaces pages, which come as pairs of a path and a text. SITE stands for the site's URL.
func (n *newsroom) publish(pairs ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	for pair := range slices.Chunk(pairs, 2) {
		n.pages[pair[0]] = []byte(strings.ReplaceAll(pair[1], "SITE/", "https://"+n.domain+"/"))
	}
}

// asked returns the requests since the last call.
func (n *newsroom) asked() string {
	n.mu.Lock()
	defer n.mu.Unlock()
	defer func() { n.requests = nil }()
	return strings.Join(n.requests, ", ")
}

// write writes files, which come as pairs of a path and a text.
func (n *newsroom) write(pairs ...string) {
	for pair := range slices.Chunk(pairs, 2) {
		path := filepath.Join(n.dir, pair[0])
		n.cluster.Must(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(pair[1]), 0o600))
	}
}

func (n *newsroom) command(script string) *exec.Cmd {
	shell := proctest.Command(n.t.Context(), n.t, "bash", "-eu", "-o", "pipefail", "-c", script)
	shell.Dir, shell.Env = n.dir, n.env
	return shell
}

// run runs a script, and expects its exit code, and that it prints the texts in any order.
func (n *newsroom) run(code int, script string, wants ...string) string {
	n.t.Helper()
	shell := n.command(script)
	output, err := shell.CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited || shell.ProcessState.ExitCode() != code {
		n.t.Fatalf("%s\nends with %v, want exit code %d:\n%s", script, err, code, output)
	}
	for _, want := range wants {
		if !bytes.Contains(output, []byte(want)) {
			n.t.Errorf("%s\ndoes not print %q:\n%s", script, want, output)
		}
	}
	return string(output)
}

// claim returns the newsroom's active ISSUED_BY about a file, or nil.
func (n *newsroom) claim(content string) *client.Assertion {
	n.t.Helper()
	found, err := n.cluster.Client(0).LookUpFiltered(n.t.Context(), fmt.Sprintf("%x", sha256.Sum256([]byte(content))),
		client.Filter{Domain: n.domain}, "")
	n.cluster.Must(err)
	for _, a := range found.Assertions {
		if a.Type == "ISSUED_BY" && !a.Revoked {
			return &a
		}
	}
	return nil
}

// dateWords matches what a context says before its link if the article has a date.
var dateWords = regexp.MustCompile(`^Published on \d+ \w+ \d{4} in “.+”\. `)

// wantLinks expects each file, by its content, to be claimed with a link to the path, or not at all for "".
func (n *newsroom) wantLinks(links map[string]string) {
	n.t.Helper()
	for content, path := range links {
		claim := n.claim(content)
		if claim == nil && path != "" || claim != nil && dateWords.ReplaceAllString(claim.Signed.Context, "") != "https://"+n.domain+path {
			n.t.Errorf("a file of %d bytes has the claim %+v, want a link to %q", len(content), claim, path)
		}
	}
}

// wantDetail expects the newsroom's claim to a file to have a detail code.
func (n *newsroom) wantDetail(content string) {
	n.t.Helper()
	answer, err := n.cluster.Client(0).Do(n.t.Context(), client.Request{
		Path: "/declarations/detail-code", Query: url.Values{"term": {n.claim(content).ID}},
	})
	n.cluster.Must(err)
	if !bytes.Contains(answer.Body, []byte(n.claim(content).ID)) {
		n.t.Errorf("the claim has no detail code: %s", answer.Body)
	}
}

// photo returns a JPEG of a scene, which looks the same at any width. A credit goes into its XMP.
func photo(scene, width int, credit string) string {
	dice, coarse := rand.New(rand.NewPCG(uint64(scene), 7)), image.NewGray(image.Rect(0, 0, 24, 16))
	for i := range coarse.Pix {
		coarse.Pix[i] = byte(dice.UintN(256))
	}
	picture, encoded := image.NewRGBA(image.Rect(0, 0, width, width*2/3)), new(bytes.Buffer)
	draw.BiLinear.Scale(picture, picture.Rect, coarse, coarse.Rect, draw.Src, nil)
	jpeg.Encode(encoded, picture, nil)
	if credit == "" {
		return encoded.String()
	}
	xmp := "http://ns.adobe.com/xap/1.0/\x00" + `<x:xmpmeta xmlns:x="adobe:ns:meta/"><rdf:RDF xmlns:rdf="http://www.w3.org/1999/02/22-rdf-syntax-ns#">` +
		`<rdf:Description xmlns:photoshop="http://ns.adobe.com/photoshop/1.0/" photoshop:Credit="` + credit + `"/></rdf:RDF></x:xmpmeta>`
	return "\xff\xd8\xff\xe1" + string(binary.BigEndian.AppendUint16(nil, uint16(len(xmp)+2))) + xmp + encoded.String()[2:]
}

// longAgo is a lastmod that has not changed since any run.
var longAgo = time.Date(2020, 1, 2, 3, 4, 5, 0, time.UTC).Format(time.RFC3339)
