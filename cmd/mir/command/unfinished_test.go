//go:build !windows

package command

import (
	"net/http"
	"net/http/httputil"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/progress"
	"mirnode/internal/testkit/bubble"
)

func TestAnUnfinishedCommandSaysWhatHappened(t *testing.T) {
	// Ctrl-C must fall into the pause between two attempts. On a slow link, the delays add up until it
	// meets a request on its way, and the command then rightly says that the node may have acted.
	options := bubble.Seeded(t)
	options.Latency = 2 * time.Millisecond
	bubble.Run(t, options, func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		d.must("issuer new --issuer $ISSUER --api-key-file api.key --node $PROXY")
		d.keep(`KEY=key_\w+`, d.must("issuer api-key list"))
		d.write("c.txt", "A third statement")
		d.write("d.txt", "A fourth statement")
		busy := trouble{status: http.StatusServiceUnavailable, always: true, interrupt: true}
		held := trouble{hold: true, delivered: true, method: http.MethodPost, interrupt: true}
		busyDeletes := busy
		busyDeletes.method = http.MethodDelete
		lost := trouble{status: http.StatusGatewayTimeout, delivered: true, method: http.MethodPost}
		lostBatch := lost
		lostBatch.path = "/assertions/batch"
		heldBatch := held
		heldBatch.path = lostBatch.path
		silent := trouble{hold: true, always: true}
		silentWrites := trouble{hold: true, always: true, delivered: true, path: lostBatch.path}
		for _, c := range []struct {
			trouble        trouble
			line           string
			exit           int
			want, unwanted string
		}{
			{busy, "assert a.txt --type ISSUED_BY", 3, "mir: interrupted", "carried out"},
			{busy, "issuer api-key new --label spare", 3, "mir: interrupted", "carried out"},
			{busy, "login --node $PROXY", 3, "mir: interrupted", "does not answer"},
			{trouble{interrupt: true}, "login --node $PROXY", 3, "mir: interrupted", "carried out"},
			{busy, "watch --count 1", 3, "mir: interrupted", "does not answer"},
			{busy, "watch", 0, "", "interrupted"},
			{busy, "claim sign --key domain.pem", 3, "mir: interrupted", "is empty"},
			{busy, "events send -", 3, "mir: interrupted", "is empty"},
			{heldBatch, "assert a.txt --type ISSUED_BY", 3, "may have carried out", "migrate"},
			{held, "claim submit claims.ndjson --node $PROXY", 3, "may have carried out", "does not answer"},
			{held, "issuer api-key rotate $KEY --use", 3, "The old key still works", "does not answer"},
			{busyDeletes, "issuer api-key rotate $KEY --use", 3, "has already carried out", "may have"},
			{lostBatch, "assert c.txt --type ISSUED_BY", 0, "has had it since", "+0000"},
			{lostBatch, "assert c.txt --type INTENT --retry-for 0", 0, "To undo this run", "mir:"},
			{lostBatch, "assert folder --type ISSUED_BY --retry-for 0", 3, "may have carried out", "no files"},
			{lostBatch, "assertion revoke --run last --retry-for 0", 3, "same command again", "no files"},
			{silent, "claim list --domain $DOMAIN --node $PROXY --retry-for 2s", 3, "does not answer", "trying again"},
			{silent, "audit export --retry-for 2s", 3, "does not answer", "trying again"},
			{silentWrites, "assert d.txt --type ISSUED_BY", 0, "", "trying again"},
			{trouble{hold: true}, "claim list --domain $DOMAIN --node $PROXY --retry-for 5m", 0, "trying again", "mir:"},
		} {
			began := time.Now() // in virtual time
			got := d.run(c.trouble, c.line)
			text := got.output + got.messages
			if got.exit != c.exit || !strings.Contains(text, c.want) || strings.Contains(text, c.unwanted) {
				t.Errorf("%v\nwant exit code %d and %q, without %q", got, c.exit, c.want, c.unwanted)
			}
			if took := time.Since(began); took >= 2*client.DefaultTimeout {
				t.Errorf("mir %s took %v, want it to wait out at most one timeout", c.line, took)
			}
		}

		// A verdict does not wait long for a node that it can do without.
		began := time.Now() // in virtual time
		d.expect(silent, "claim verify --ndjson claims.ndjson --node $PROXY", 0, "the node has not said")
		if took := time.Since(began); took >= client.DefaultTimeout {
			t.Errorf("mir claim verify took %v beside a silent node, want less than the usual timeout", took)
		}

		operator, err := url.Parse(d.values["OPERATOR"])
		if err != nil {
			t.Fatal(err)
		}
		d.proxy = &troubledProxy{node: httputil.NewSingleHostReverseProxy(operator)}
		d.values["PROXY"] = bubble.NewServer(t, d.proxy).URL
		d.expect(trouble{cut: true, path: "/admin/backup"}, "backup saved --operator $PROXY", 3, "No backup was saved")
		if files, _ := os.ReadDir("saved"); len(files) > 0 {
			t.Errorf("an incomplete download leaves %v, want no file", files)
		}

		testSlowBackups(d)

		// A repeat gets past the item that the first run has dealt with.
		d.keep(`FIRST=claim_\w+`, d.must("claim submit claims.ndjson --json"))
		d.write("more.ndjson", d.must("claim sign events.csv --guessable-ids --key first.pem --domain $DOMAIN"))
		d.keep(`SECOND=claim_\w+`, d.must("claim submit more.ndjson --json"))
		const erase = "admin erase $FIRST $SECOND --reason Requested --operator $PROXY"
		d.expect(lost, erase, 3, "may have carried out")
		d.must("claim get $SECOND")
		d.expect(noTrouble, erase, 1, d.values["FIRST"]+": this claim was erased")
		d.expect(noTrouble, "claim get $SECOND", 1, "erased")
	})
}

// testSlowBackups has the node behind the desk's proxy work for some time before it sends a backup.
func testSlowBackups(d *desk) {
	node := d.proxy.node
	var meanwhile http.HandlerFunc
	d.values["SLOW"] = bubble.NewServer(d.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/admin/backup" {
			meanwhile(w, r)
		}
		node.ServeHTTP(w, r)
	})).URL
	meanwhile = func(w http.ResponseWriter, r *http.Request) {
		_, stop := progress.Report(w, r)
		defer stop()
		time.Sleep(100 * time.Second) // in virtual time
	}
	d.must("backup slow --operator $SLOW")

	var sent atomic.Bool
	var later atomic.Int32
	d.values["STOPPING"] = bubble.NewServer(d.t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if sent.Swap(sent.Load() || r.URL.Path == "/admin/backup") {
			later.Add(1)
			w.WriteHeader(http.StatusServiceUnavailable)
			return
		}
		node.ServeHTTP(w, r)
	})).URL
	d.must("backup last --operator $STOPPING")
	if got := later.Load(); got != 1 {
		d.t.Errorf("a node that stops after its backup is asked %d more times, want once", got)
	}

	for _, stops := range []http.HandlerFunc{
		func(_ http.ResponseWriter, r *http.Request) { <-r.Context().Done() },
		func(http.ResponseWriter, *http.Request) {},
	} {
		meanwhile = func(w http.ResponseWriter, r *http.Request) {
			_, stop := progress.Report(w, r)
			stop()
			stops(w, r)
			panic(http.ErrAbortHandler)
		}
		got := d.expect(noTrouble, "backup stopped --operator $SLOW", 3, "the node stopped answering during the backup")
		if files, _ := os.ReadDir("stopped"); len(files) > 0 || !strings.Contains(got.messages, "No backup was saved") {
			d.t.Errorf("%v\nIt leaves %v, want no file, and a message that says so", got, files)
		}
	}
}
