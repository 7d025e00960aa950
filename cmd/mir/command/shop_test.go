//go:build !windows

package command

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/testkit/bubble"
)

const firstSetup, repeatedSetup = "issuer events setup $DOMAIN --api-key-file api.key", "issuer events setup $DOMAIN"

// atShop runs a test at a new desk, whose commands reach the node through the proxy.
func atShop(t *testing.T, test func(t *testing.T, d *desk)) {
	t.Helper()
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, _ *bubble.Network) {
		d := newDesk(t)
		d.env = append(d.env, "MIR_NODE="+d.values["PROXY"])
		test(t, d)
	})
}

// publish adds each line of a command's output to the domain's DNS.
func (d *desk) publish(records string) {
	d.t.Helper()
	for record := range strings.Lines(records) {
		d.followUp(step{dns: true}, outcome{output: record})
	}
}

// openShop sets a shop up, and sends one event.
func (d *desk) openShop(visibility string) {
	d.t.Helper()
	d.publish(d.must(firstSetup))
	d.must(repeatedSetup)
	d.must("issuer events start --" + visibility)
	d.must("events send events.csv")
}

// refuse has the node behind the proxy refuse some requests, until the returned function is called.
func (d *desk) refuse(status int, hint string, matches func(path string, body []byte) bool) (restore func()) {
	node := d.proxy.node
	d.proxy.forwardTo(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // the node refuses an incomplete body
		r.Body = io.NopCloser(bytes.NewReader(body))
		if !matches(r.URL.Path, body) {
			node.ServeHTTP(w, r)
			return
		}
		w.Header().Set("Content-Type", "application/json")
		w.WriteHeader(status)
		fmt.Fprintf(w, `{"error":"refused by the test","hint":%q}`, hint)
	}))
	return func() { d.proxy.forwardTo(node) }
}

func (d *desk) wantFiles(pattern string, want int) {
	d.t.Helper()
	if files, err := filepath.Glob(pattern); err != nil || len(files) != want {
		d.t.Fatalf("Glob(%s) = %v, %v, want %d files", pattern, files, err, want)
	}
}

func TestSetupTakesAShopToItsFirstEvent(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		first := d.expect(noTrouble, firstSetup, 0, "Then check them: mir issuer events setup shop.test\n")
		records := slices.Collect(strings.Lines(first.output))
		if len(records) != 2 || !strings.HasPrefix(records[0], "_mir-verify.") || !strings.HasPrefix(records[1], "_mir-key.") {
			t.Fatalf("%v\nwant both records, and nothing else", first)
		}
		if ignored, err := os.ReadFile(".mir/.gitignore"); string(ignored) != "*\n" {
			t.Errorf(".mir/.gitignore = %q, %v, want *", ignored, err)
		}
		d.expect(noTrouble, firstSetup, cli.ExitRejected, "name   _mir-verify.shop.test")
		d.publish(records[0])
		if got := d.expect(noTrouble, repeatedSetup, cli.ExitRejected, "does not publish the key"); got.output != first.output {
			t.Errorf("%v\nwant the same records as before", got)
		}
		d.publish(records[1])
		d.expect(noTrouble, firstSetup, 0,
			"Next: send events with mir events send FILE, and keep the TXT record _mir-key.shop.test in your DNS")

		d.write("api.key", "gone")
		d.env = append(d.env, "MIR_NODE=http://127.0.0.1:1")
		d.keep(`EVENT=claim_\w{64}`, d.must("events send events.csv --json"))
		d.write("event.json", d.must("events show $EVENT"))
		for _, line := range []string{
			"events list", "events verify event.json", "history --user anna", "link invite --user anna", "link list",
			"issuer events show", "issuer events export-secret subjects.txt", "erasure request --user anna",
			"issuer key new", "assert a.txt --type ISSUED_BY",
		} {
			d.must(line)
		}
		if keys := d.must("issuer api-key list"); strings.Count(keys, "key_") != 2 {
			t.Errorf("the issuer has the API keys\n%s\nwant the operator's and one more", keys)
		}
	})
}

func TestSetupNamesTheMistakeInTheKeysRecord(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		records := slices.Collect(strings.Lines(d.must(firstSetup)))
		d.publish(records[0])
		key := records[1]
		for _, c := range []struct{ record, want string }{
			{strings.Replace(key, "shop.test.", "shop.test.shop.test.", 1), "there is a key at _mir-key.shop.test.shop.test"},
			{strings.Replace(key, "mir-key=", "", 1), "does not start with exactly mir-key="},
			{strings.ToLower(key), "it has lost its capitals"},
		} {
			d.publish(strings.Replace(c.record, " in txt ", " IN TXT ", 1))
			if got := d.expect(noTrouble, repeatedSetup, cli.ExitRejected, c.want); strings.Contains(got.messages, "few minutes") {
				t.Errorf("%v\nwant no advice to wait", got)
			}
		}
		d.publish(key)
		d.expect(noTrouble, repeatedSetup, 0, "is ready")
	})
}

func TestSetupCanBeRepeatedAfterAnyFailure(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		for _, route := range []string{"/domain", "/events/key", "/api-keys"} {
			lost := trouble{status: http.StatusGatewayTimeout, delivered: true, always: true, path: "/issuers/" + d.values["ISSUER"] + route}
			d.expect(lost, firstSetup, cli.ExitUnreachable, "504")
			d.wantFiles(".mir/issuer*", 0)
		}
		d.publish(d.must(firstSetup))
		d.expect(noTrouble, repeatedSetup, 0, "is ready")

		// The operator's key repairs an identity whose own key is lost or revoked.
		if err := os.Remove(".mir/issuer-api-key"); err != nil {
			t.Fatal(err)
		}
		d.expect(noTrouble, repeatedSetup, cli.ExitMisuse, "there is no API key")
		d.expect(noTrouble, firstSetup, 0, "is ready")
		d.write(".mir/issuer-api-key", "mir_dev_unknown")
		d.expect(noTrouble, firstSetup, 0, "issuer-api-key-2")
		d.must("events send events.csv")
	})
}

func TestSetupReplacesNothing(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.must("issuer new --issuer $ISSUER --api-key-file api.key")
		d.openShop("public")
		d.expect(noTrouble, repeatedSetup, 0, "New events are public")
		d.must("assert a.txt --type ISSUED_BY")
		d.expect(noTrouble, "events send events.csv --api-key-file api.key", cli.ExitRejected, "lacks the scope send")
		identity, _ := os.ReadFile(".mir/issuer.json")

		d.must("admin issuer new Second --api-key-file second.key")
		d.expect(noTrouble, "issuer events setup second.test --api-key-file second.key", cli.ExitMisuse, "already names issuer_")
		d.expect(noTrouble, firstSetup+" --node $URL", cli.ExitMisuse, "already names an issuer at")
		d.expect(noTrouble, "issuer events setup other.test", cli.ExitRejected, "mir issuer verify-domain other.test")
		d.expect(noTrouble, "issuer events setup second.test --api-key-file second.key --identity second.json", 0, "second-api-key")
		if after, _ := os.ReadFile(".mir/issuer.json"); !bytes.Equal(after, identity) {
			t.Errorf("the identity has changed to %s, want %s", after, identity)
		}

		t.Chdir(t.TempDir())
		d.values["KEY"] = filepath.Join(strings.TrimPrefix(d.env[0], "HOME="), "api.key")
		moving := d.expect(noTrouble, "issuer events setup other.test --api-key-file $KEY", cli.ExitRejected, "already verified shop.test")
		d.wantFiles(".mir/*", 0)
		d.obey(moving, "issuer verify-domain")
		d.expect(noTrouble, repeatedSetup+" --api-key-file $KEY", 0, "New events are public")
	})
}

func TestHintsNameAKeyThatWorks(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.publish(d.must("issuer verify-domain $DOMAIN --api-key-file api.key"))
		d.must("issuer verify-domain $DOMAIN --check --api-key-file api.key")
		d.must("issuer api-key new --label early --scope events --out early.key --api-key-file api.key")
		d.expect(noTrouble, "events send events.csv --api-key-file early.key", cli.ExitRejected, "mir issuer events start, which")

		d.publish(d.must("issuer events start --api-key-file api.key"))
		shown := d.expect(noTrouble, "issuer events show --api-key-file api.key", 0, "published since")
		d.obey(shown, "issuer api-key new")
		d.obey(shown, "events send", "FILE", "events.csv")
		d.obey(d.expect(noTrouble, "events send events.csv --api-key-file api.key", cli.ExitRejected, "scope"), "issuer api-key new")
	})
}

func TestANodeThatCannotNameAKeysIssuer(t *testing.T) {
	atShop(t, func(_ *testing.T, d *desk) {
		d.refuse(http.StatusNotFound, "see /openapi.json", func(path string, _ []byte) bool { return path == "/api-key" })
		d.expect(noTrouble, firstSetup, cli.ExitRejected, "too old")
		d.expect(noTrouble, "issuer api-key list --api-key-file api.key", cli.ExitMisuse, "which issuer?")
		d.must("issuer api-key list --api-key-file api.key --issuer $ISSUER")
	})
}

func TestStopDeletesNothingThatItCannotSave(t *testing.T) {
	atShop(t, func(t *testing.T, d *desk) {
		d.openShop("public")
		isExport := func(path string, _ []byte) bool { return strings.HasSuffix(path, "/export") }
		restore := d.refuse(http.StatusServiceUnavailable, "the master key is missing", isExport)
		d.expect(noTrouble, "issuer events stop --retry-for 0", cli.ExitUnreachable, "remove the key's TXT record")
		restore()

		t.Chdir(t.TempDir())
		d.values["KEY"] = filepath.Join(strings.TrimPrefix(d.env[0], "HOME="), "api.key")
		if err := os.Symlink("missing", ".mir"); err != nil {
			t.Fatal(err)
		}
		d.expect(noTrouble, "issuer events stop --api-key-file $KEY", cli.ExitMisuse, "nothing was deleted")
		d.expect(noTrouble, "issuer events show --api-key-file $KEY", 0, "published since")

		d.refuse(http.StatusServiceUnavailable, "the master key is missing", isExport)
		d.must("issuer events stop --discard-keys --api-key-file $KEY")
		d.expect(noTrouble, "issuer events show --api-key-file $KEY", 0, "mir issuer events start")
	})
}

func TestStopSavesTheKeysOfALapsedDomain(t *testing.T) {
	atShop(t, func(_ *testing.T, d *desk) {
		d.openShop("public")
		d.must("admin issuer status $ISSUER UNVERIFIED")
		lost := trouble{drop: true, always: true, method: http.MethodDelete}
		d.expect(lost, "issuer events stop", cli.ExitUnreachable, "Saved for the public events of shop.test")
		d.must("issuer events stop")
		d.wantFiles(".mir/events-shop.test*", 2)
	})
}

func TestStopAtAnOlderHome(t *testing.T) {
	atShop(t, func(_ *testing.T, d *desk) {
		d.refuse(http.StatusBadRequest, "send an empty body", func(_ string, body []byte) bool {
			return bytes.Contains(body, []byte("forErasure"))
		})
		d.openShop("private")
		d.must("issuer events stop")
		d.wantFiles(".mir/events-*.pem", 0)

		d.publish(d.must("issuer events start --public"))
		d.write("later.csv", "user,type,time\nben,account.created,"+time.Now().UTC().Format(time.RFC3339)+"\n")
		d.must("events send later.csv")
		d.expect(noTrouble, "issuer events stop", 0, "mir erasure request")
		d.wantFiles(".mir/events-*", 2)
		d.must("issuer events stop")

		d.must("issuer events start")
		d.must("admin issuer status $ISSUER UNVERIFIED")
		d.expect(noTrouble, "issuer events stop", cli.ExitRejected, "--discard-keys")
		d.must("issuer events stop --discard-keys")
	})
}
