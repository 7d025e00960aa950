//go:build !windows

package command

import (
	"net/http"
	"os"
	"strings"
	"testing"

	"mirnode/cmd/mir/internal/cli"
)

// forbidWrites fails the test if the node gets anything but a GET, until the returned function is called.
func (d *desk) forbidWrites() (restore func()) {
	node := d.proxy.node
	d.proxy.forwardTo(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.Method != http.MethodGet {
			d.t.Errorf("a command that is refused has sent %s %s, want no write", r.Method, r.URL.Path)
		}
		node.ServeHTTP(w, r)
	}))
	return func() { d.proxy.forwardTo(node) }
}

func TestNoKeysAreKeptInAWebsiteByAccident(t *testing.T) {
	const (
		issuer  = " --issuer $ISSUER --api-key-file ../api.key"
		job     = issuer + " --key ../second.pem" // as in CI, which has no identity
		refusal = "looks like a website"
	)
	atShop(t, func(t *testing.T, d *desk) {
		enter := func(folder, file string) {
			if err := os.Mkdir(folder, 0o700); err != nil {
				t.Fatal(err)
			}
			t.Chdir(folder)
			d.write(file, "a page of "+folder)
		}
		d.must("issuer new --issuer $ISSUER --api-key-file api.key --key second.pem")
		d.keep(`ASSERTION=assertion_\w{64}`, d.must("assert a.txt --type ISSUED_BY --json"))

		enter("site", "index.html")
		restore := d.forbidWrites()
		for _, line := range []string{
			"key new",
			"issuer new" + issuer,
			"issuer new --out ../new.pem" + issuer, // the API key would still be copied
			"issuer key new" + issuer,
			"issuer events setup $DOMAIN --api-key-file ../api.key",
			"issuer events stop" + issuer,
			"assert index.html --type ISSUED_BY" + job,
			"assert . --type ISSUED_BY --yes" + job,
			"assert . --type ISSUED_BY --dry-run" + job,
			"assertion supersede $ASSERTION --type NOT_ISSUED_BY" + job,
			"assertion sign-again" + job,
		} {
			if got := d.run(noTrouble, line); got.exit != cli.ExitMisuse || !strings.Contains(got.messages, refusal) {
				t.Errorf("%v\nwant exit code 2 and %q", got, refusal)
			}
			d.wantFiles(".mir", 0)
		}
		restore()

		// Whatever needs no folder still works there.
		d.must("key new --out ../named.pem")
		d.must("issuer key new --out ../laptop.pem" + issuer)
		d.must("assert index.html --type ISSUED_BY --dry-run" + job)
		d.must("assert . --type ISSUED_BY --yes --identity ../.mir/issuer.json")
		d.expect(noTrouble, "assertion revoke $ASSERTION"+job, 0, "the receipt could not be saved")
		d.wantFiles(".mir", 0)

		// So does the advice, of either kind.
		t.Chdir("..")
		d.must("assert site --type ISSUED_BY --yes")
		d.wantFiles("site/.mir", 0)
		enter("app", "index.php")
		if err := os.Mkdir(".mir", 0o700); err != nil {
			t.Fatal(err)
		}
		d.must("assert . --type ISSUED_BY --yes" + job)
		d.must("key new")
		d.wantFiles(".mir/.gitignore", 1)

		// A user who names the place gets it.
		for folder, line := range map[string]string{
			"../key":    "key new --out .mir/key.pem",
			"../issuer": "issuer new --identity .mir/issuer.json" + issuer,
		} {
			enter(folder, ".well-known")
			d.expect(noTrouble, "key new", cli.ExitMisuse, "in a folder outside the website")
			d.must(line)
			d.wantFiles(".mir/*.pem", 1)
		}
	})
}

func TestTheSuiteLeavesAnIssuerInUseAlone(t *testing.T) {
	const suite = "conformance --node $PROXY --issuer $ISSUER --api-key-file api.key --only assertions/types"
	atShop(t, func(_ *testing.T, d *desk) {
		verify := func(domain string) {
			d.values["DOMAIN"] = domain
			const line = "issuer verify-domain $DOMAIN --issuer $ISSUER --api-key-file api.key"
			d.publish(d.must(line))
			d.must(line + " --wait 1m")
		}
		d.must(suite)
		verify("site-0123456789ab.test") // as an earlier run's case would have done
		d.must(suite)

		d.keep(`ISSUER=issuer_\w+`, d.must("admin issuer new Boots --api-key-file boots.key"))
		if err := os.Rename("boots.key", "api.key"); err != nil {
			d.t.Fatal(err)
		}
		verify("boots.test")
		defer d.forbidWrites()()
		d.expect(noTrouble, suite+" --only registry", cli.ExitMisuse, `has verified the domain "boots.test"`)
	})
}
