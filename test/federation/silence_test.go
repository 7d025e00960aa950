package federation_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/reader"
)

// TestSomebodyIsAway has a chain of five nodes, of which first the last one stops, and then a relay freezes.
func TestSomebodyIsAway(t *testing.T) { bubble.Test(t, testSomebodyIsAway) }

func testSomebodyIsAway(t *testing.T) {
	const first, relay, last = 0, 2, chainLength - 1
	d := desk{dir: t.TempDir(), world: startWorld(t, cluster.Options{
		Nodes: chainLength, Flags: func(i int) []string { return chainFlags(i, "transitive") },
	})}
	d.assert(first)
	for i := range chainLength {
		d.awaitCoverage(i, client.CoverageCurrent, chainLength)
	}
	deny := func(file string) {
		d.write(file, file)
		d.says(first, true, `assertion_`, "assert", file, "--type", "NOT_ISSUED_BY")
	}

	// A stopped node qualifies a miss, but not another home's denial.
	d.Must(d.Stop(last))
	d.awaitCoverage(1, client.CoverageStale, chainLength)
	deny("fake.txt")
	d.awaitPlainDenial(1, "fake.txt")
	d.says(1, false, `No statement about this exact file was found(?s:.*)One of 5 servers has been silent since`,
		"lookup", hashOfText("unknown"))
	d.says(1, false, `One of 5 servers has been silent since(?s:.*)\nPROVED: `, "lookup", hashOfText("unknown"), "--prove")
	d.says(1, true, `coverage +connected, from 5 logs; 1 of 5 nodes silent: node5.test`, "status", "--verbose")
	d.awaitHealth(1, last, client.HealthNoContact, client.CauseUnreachable)
	d.awaitHealth(last-1, last, client.HealthNoContact, client.CauseUnreachable)
	d.restart(last)
	d.awaitHealth(last-1, last, client.HealthInSync, "")

	// The nodes behind a frozen relay fetch a denial from its home.
	d.Must(d.Pause(relay))
	deny("later.txt")
	d.awaitPlainDenial(last, "later.txt")
	d.says(last, true, `(?s)is not theirs.*\nPROVED: `, "lookup", "later.txt", "--prove")
	d.awaitCoverage(first, client.CoverageStale, chainLength)
	d.awaitCoverage(last, client.CoverageStale, chainLength)
	d.wantNoQuestionFor(relay, d.Node(first).URL+","+d.Node(last).URL, "later.txt")

	// They return to the relay.
	d.Must(d.Resume(relay), d.Cut(first, last, cluster.Reset), d.Cut(first, last-1, cluster.Reset))
	deny("latest.txt")
	d.awaitPlainDenial(last, "latest.txt")
	d.awaitCoverage(last, client.CoverageCurrent, chainLength)
}

// awaitPlainDenial waits until the i-th node shows a file's denial without a word about coverage.
func (d desk) awaitPlainDenial(i int, file string) {
	d.t.Helper()
	warning := regexp.MustCompile(`as of|incomplete|out of date|lost touch|silent`)
	d.Await("a plain denial of "+file, func(context.Context) error {
		out, err := d.run(i, "lookup", file)
		if err == nil && (!strings.Contains(out, "this file is not theirs") || warning.MatchString(out)) {
			err = fmt.Errorf("the answer is:\n%s", out)
		}
		return err
	})
}

// awaitHealth waits until the i-th node gives another node's log the same health in `mir status`, the
// metrics, the status page and its own output, and raises no alert.
func (d desk) awaitHealth(i, of int, health, cause string) {
	d.t.Helper()
	domain, inWords := d.Node(of).Domain, strings.ReplaceAll(health, "-", " ")
	series := fmt.Sprintf(`mir_log_health{cause=%q,health=%q,origin="%s/mir-dev"}`, cause, health, domain)
	d.says(i, true, domain+`\S*: `+inWords, "status", "--verbose")
	d.Await("the metrics have "+series, func(ctx context.Context) error {
		values, err := d.metrics(ctx, i)
		if alert := values["mir_coverage_out_of_date"]; err == nil && (values[series] != 1 || alert != 0) {
			err = fmt.Errorf("the series is %v and the alert %v, want 1 and 0", values[series], alert)
		}
		return err
	})
	d.Await("the status page says "+inWords, func(ctx context.Context) error {
		page, err := d.Client(i).Do(ctx, client.Request{Path: "/status"})
		if err == nil && !regexp.MustCompile(domain+`\S* <span[^>]*>`+inWords).Match(page.Body) {
			err = fmt.Errorf("the page is %s", page.Body)
		}
		return err
	})
	d.Await("the change is logged", func(context.Context) error {
		output, err := os.ReadFile(d.Node(i).LogFile)
		if err == nil && !regexp.MustCompile(`health has changed.*`+domain+`.*`+health).Match(output) {
			err = fmt.Errorf("the output is %s", output)
		}
		return err
	})
}

// wantNoQuestionFor has a reader check a file, and fails if a question goes to the frozen node.
func (d desk) wantNoQuestionFor(frozen int, others, file string) {
	d.t.Helper()
	target, err := url.Parse(d.Node(frozen).URL)
	d.Must(err)
	front := bubble.NewServer(d.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path != "/healthz" {
			d.t.Errorf("the frozen node was asked for %s, want only probes", r.URL)
		}
		httputil.NewSingleHostReverseProxy(target).ServeHTTP(w, r)
	}))
	d.t.Cleanup(front.CloseClientConnections)
	r, err := reader.New(front.URL+","+others, reader.Options{OnlyHash: true, NoKeyLookup: true})
	d.Must(err)
	result, err := r.Check(d.t.Context(), filepath.Join(d.dir, file))
	if err != nil || len(result.Shown) != 1 {
		d.t.Errorf("Check(%s) returned %+v and %v, want the denial", file, result, err)
	}
}
