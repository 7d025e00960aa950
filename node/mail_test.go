package node_test

import (
	"net/http"
	"os"
	"path/filepath"
	"testing"

	"mirnode/internal/testkit/clustertest"
)

func TestAnUnreadableMailPasswordStopsOnlyMail(t *testing.T) {
	t.Parallel()
	network, o := newTestNetwork(t), &operated{t: t}
	a := &network.config.Accounts
	a.URL = "https://node.test"
	a.SMTP = "smtps://" + clustertest.ClosedAddress(t)
	a.From = "node@node.test"
	a.Username = "node"
	a.PasswordFile = filepath.Join(t.TempDir(), "password")
	n := network.run(t)
	if status, body := get(t, http.DefaultClient, n.URL()+"/claims?domain=shop.test"); status != http.StatusOK {
		t.Errorf("a look-up got status %d, want 200: %s", status, body)
	}
	o.says(n.status(t).Mail.Error, "password cannot be read", a.PasswordFile)

	// The node finds the repaired file without a restart, and gets as far as the server.
	o.must(os.WriteFile(a.PasswordFile, []byte("secret\n"), 0o600))
	post(t, n.Operator()+"/admin/mail/test", []byte(`{"email":"anna@example.org"}`))
	o.says(n.status(t).Mail.Error, "connecting to the mail server")
}
