//go:build !windows

package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"mirnode/internal/base/proxied"
)

func testNamedFilesAreChecked(t *testing.T, agency *newsroom) {
	const claimAll = "mir assert photos/*.jpg --type ISSUED_BY"
	fake, small, own, wire := photo(430, 300, ""), photo(430, 180, ""), photo(431, 300, ""), photo(432, 300, "")
	n := newNewsroom(t, agency.cluster, "customer.test")
	agency.write("wire.jpg", wire)
	agency.run(0, "mir assert wire.jpg --type ISSUED_BY")
	n.write("photos/fake.jpg", fake, "photos/small.jpg", small, "photos/own.jpg", own, "photos/wire.jpg", wire,
		"photos/twin.jpg", fake, "cut.jpg", photo(433, 300, "")[:900], "a.txt", "named a")
	n.run(0, "mir assert photos/fake.jpg --type NOT_ISSUED_BY")
	n.run(1, claimAll, "ISSUED_BY  photos/own.jpg", "To undo this run",
		"photos/fake.jpg: held back, because it is a file that you have denied",
		"photos/twin.jpg: held back, because it is a file that you have denied",
		"photos/small.jpg: held back, because it looks like a file that you have denied",
		"photos/wire.jpg: held back, because it is a file that named.test has claimed")
	n.run(1, claimAll+" --json", `{"file":"photos/fake.jpg","error":"held back, because`,
		`{"file":"photos/own.jpg","error":"the issuer already has an active ISSUED_BY`, "You have already signed")
	n.run(1, `mir assert cut.jpg "$(mir hash photos/fake.jpg | cut -c1-64)" --type ISSUED_BY`,
		"cut.jpg: it cannot be compared", ": held back")
	n.wantLinks(map[string]string{fake: "", small: "", wire: ""})

	n.run(0, "mir assert --help", "The file's name and a note stay at\nyour home node")

	// The commands that have signed nothing are no runs.
	n.run(0, "mir assertion revoke --run last", "(revoked: 1)")
	n.run(1, "mir assert photos/own.jpg a.txt --type ISSUED_BY", "own.jpg: held back, because it had an assertion that you revoked")

	// Only the issuer's own denial holds back a file that is named alone, and nothing holds back a denial.
	n.run(1, "mir assert photos/small.jpg --type ISSUED_BY", "looks like a file that you have denied", "--yes")
	n.run(0, "mir assert photos/fake.jpg --type ISSUED_BY --yes", "headline shows only one of your two statements")
	n.run(0, "mir assert photos/own.jpg --type ISSUED_BY", "warning: photos/own.jpg had an assertion that you revoked")
	n.run(0, "mir assert photos/wire.jpg --type ISSUED_BY", "warning: photos/wire.jpg is a file that named.test has claimed")
	n.run(0, "mir assert cut.jpg --type ISSUED_BY", "warning: cut.jpg cannot be compared")
	n.write("copy.jpg", photo(431, 200, ""))
	n.run(0, "mir assert a.txt copy.jpg --type NOT_ISSUED_BY", "headline shows only one of your two statements",
		"copy.jpg looks like ", "which you have claimed")
}

// testNamedFilesLookAsAlone compares the output for several files with that for a file that is named alone.
func testNamedFilesLookAsAlone(t *testing.T, n *newsroom) {
	n.write("a.jpg", photo(440, 400, ""), "b.txt", "alike b", ".hidden", "alike hidden", "c.jpg", photo(441, 400, ""))
	varying := regexp.MustCompile(`[0-9a-f]{64}|(?m)^(To undo this run|To verify the receipt|Acting for|\S+ has no peers).*\n`)
	const label = " --type METHOD --scope camera --detail-code"
	together := n.run(0, "mir assert a.jpg b.txt"+label)
	n.run(0, "mir assertion revoke --run last", "(revoked: 2)")
	alone := n.run(0, "mir assert a.jpg"+label+"; mir assert b.txt"+label)
	if got, want := varying.ReplaceAllString(together, ""), varying.ReplaceAllString(alone, ""); got != want {
		t.Errorf("two files together print:\n%s\nwant what they print alone:\n%s", got, want)
	}

	const asJSON = " --type ISSUED_BY --json 2> /dev/null"
	lines := n.run(0, "mir assert b.txt"+asJSON+"; ln -s .hidden link; mir assert link - $(printf %064d 7) < <(cat c.jpg)"+asJSON)
	var members [][]string
	for line := range strings.Lines(lines) {
		var answer map[string]any
		n.cluster.Must(json.Unmarshal([]byte(line), &answer))
		members = append(members, slices.Sorted(maps.Keys(answer)))
		if got := members[len(members)-1]; !slices.Equal(got, members[0]) {
			t.Errorf("the JSON for %s has the members %q, want %q", answer["file"], got, members[0])
		}
		n.run(0, fmt.Sprintf("MIR_WELL_KNOWN_PORT=%d mir assertion verify %s", n.cluster.State().WellKnownPort, answer["receiptFile"]), "ACCEPT")
	}
	if len(members) != 4 {
		t.Errorf("four files print:\n%s\nwant a line for each", lines)
	}
	if got := n.status("../c.jpg", "ISSUED_BY").Published; !slices.Contains(got, "code") {
		t.Errorf("a picture from a pipe has the codes %q, want its content code", got)
	}

	// A repeat adds no codes, and a folder that cannot be written does not stop the files.
	n.write("d.txt", "alike d")
	n.run(1, "rm -r .mir/runs; touch .mir/runs; mir assert c.jpg d.txt d.txt --type ISSUED_BY --detail-code",
		"c.jpg: the issuer already has an active", "lacks the file's detail code", "ISSUED_BY  d.txt",
		"d.txt: the issuer already has an active")
	n.run(0, "mir assertion revoke --run last", "(revoked: 1)")
}

// testManyNamedFiles counts the requests of a command, and has the node fail during another.
func testManyNamedFiles(t *testing.T, n *newsroom) {
	for i := range 150 {
		n.write(fmt.Sprintf("in/%03d.txt", i), fmt.Sprint("many ", i))
	}
	home, err := url.Parse(n.cluster.Node(0).URL)
	n.cluster.Must(err)
	var requests, batches atomic.Int32
	proxy := httputil.NewSingleHostReverseProxy(home)
	front := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		requests.Add(1)
		if r.URL.Path == "/assertions/batch" && batches.Add(1) == 4 {
			w.WriteHeader(http.StatusBadGateway)
			return
		}
		proxied.Serve(proxy, w, r)
	}))
	defer front.Close()
	sign := "mir assert in/* --retry-for 0 --api-key-file desk.key --node " + front.URL
	output := n.run(0, sign+" --type ISSUED_BY", "link      "+home.String()+"/assertions?hash=")
	if got := requests.Load(); got > 12 {
		t.Errorf("150 named files take %d requests, want at most 12", got)
	}
	printed := regexp.MustCompile(`(?m)^ISSUED_BY .*`).FindAllString(output, -1)
	if len(printed) != 150 || !slices.IsSorted(printed) {
		t.Errorf("the command prints %q, want 150 files in the order of its arguments", printed)
	}
	n.run(3, sign+" --type NOT_ISSUED_BY", "NOT_ISSUED_BY  in/099.txt", "mir: in/100.txt: ", "49 further files")
	n.run(0, "mir assertion revoke --run last", "(revoked: 100, never signed: 50)")
}
