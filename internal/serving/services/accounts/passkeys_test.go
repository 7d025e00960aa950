package accounts_test

import (
	"encoding/hex"
	"encoding/json"
	"strings"
	"testing"
	"time"

	"github.com/descope/virtualwebauthn"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

var party = virtualwebauthn.RelyingParty{Name: "node.test", ID: "node.test", Origin: "https://node.test"}

// wholeKey is how long a key is whose coordinates both have 32 bytes: virtualwebauthn drops zeros at
// their beginning.
const wholeKey = 77

// device has passkeys of people.
type device struct {
	n      *node
	keeper virtualwebauthn.Authenticator
	party  virtualwebauthn.RelyingParty
}

func optionsOf(t *testing.T, c *accounts.Ceremony) string {
	t.Helper()
	text, err := json.Marshal(c.Options)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func newDevice(n *node) *device {
	return &device{n, virtualwebauthn.NewAuthenticator(), party}
}

// adds makes a passkey for a session's account.
func (d *device) adds(s *accounts.Session, name string) (*accounts.Passkey, error) {
	d.n.t.Helper()
	c, err := d.n.BeginNewPasskey(s)
	if err != nil {
		return nil, err
	}
	options, err := virtualwebauthn.ParseAttestationOptions(optionsOf(d.n.t, c))
	if err != nil {
		d.n.t.Fatal(err)
	}
	credential := virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2)
	for len(credential.Key.AttestationData()) < wholeKey {
		credential = virtualwebauthn.NewCredential(virtualwebauthn.KeyTypeEC2)
	}
	answer := virtualwebauthn.CreateAttestationResponse(d.party, d.keeper, credential, *options)
	id, err := hex.DecodeString(strings.TrimPrefix(s.Account, "acc_"))
	if err != nil {
		d.n.t.Fatal(err)
	}
	d.keeper.Options.UserHandle = id
	d.keeper.AddCredential(credential)
	return d.n.AddPasskey(s, c.ID, name, []byte(answer))
}

// answers uses the device's last passkey.
func (d *device) answers(c *accounts.Ceremony) []byte {
	d.n.t.Helper()
	options, err := virtualwebauthn.ParseAssertionOptions(optionsOf(d.n.t, c))
	if err != nil {
		d.n.t.Fatal(err)
	}
	key := d.keeper.Credentials[len(d.keeper.Credentials)-1]
	return []byte(virtualwebauthn.CreateAssertionResponse(d.party, d.keeper, key, *options))
}

// uses logs in, or confirms a session.
func (d *device) uses(current *accounts.Session) (*accounts.Session, error) {
	d.n.t.Helper()
	c, err := d.n.BeginPasskey()
	if err != nil {
		d.n.t.Fatal(err)
	}
	return d.n.UsePasskey(c.ID, d.answers(c), current, accounts.DeviceOf(phone))
}

func TestPasskeys(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	s := n.logsIn("anna@example.org", accounts.NewNonce(), firefox)
	d := newDevice(n)
	added, err := d.adds(s, "my phone")
	if err != nil || added.Name != "my phone" {
		t.Fatalf("adding a passkey gives %+v, %v, want it with its name", added, err)
	}
	opened, err := d.uses(nil)
	if err != nil || opened.Account != s.Account || opened.ConfirmedBy != "passkey" {
		t.Fatalf("using the passkey gives %+v, %v, want a session that it has confirmed", opened, err)
	}
	c, err := n.BeginPasskey()
	if err != nil {
		t.Fatal(err)
	}
	answer := d.answers(c)
	if _, err := n.UsePasskey(c.ID, answer, nil, accounts.Device{}); err != nil {
		t.Error(err)
	}
	if _, err := n.UsePasskey(c.ID, answer, nil, accounts.Device{}); !isRefused(err, refusal.Invalid) {
		t.Errorf("a replay: %v", err)
	}
	elsewhere := *d
	elsewhere.party.Origin = "https://evil.test"
	if _, err := elsewhere.uses(nil); !isRefused(err, refusal.Unauthenticated) {
		t.Errorf("on another site: %v", err)
	}
	ben := n.logsIn("ben@example.org", accounts.NewNonce(), firefox)
	if _, err := d.uses(ben); !isRefused(err, refusal.Forbidden) {
		t.Errorf("another person's session: %v", err)
	}
	all, err := n.Passkeys(s)
	if err != nil || len(all) != 1 || all[0].Used.IsZero() {
		t.Errorf("Passkeys() = %+v, %v, want one, with the time of its use", all, err)
	}
	if err := n.RemovePasskey(ben, added.ID); !isRefused(err, refusal.NotFound) {
		t.Errorf("another person's: %v", err)
	}
	// Somebody who reads her mail logs in, and does nothing to the passkey within a week.
	byMail := n.logsIn("anna@example.org", accounts.NewNonce(), phone)
	if err := n.RemovePasskey(byMail, added.ID); !isRefused(err, refusal.Unconfirmed) {
		t.Errorf("by the mail alone: %v", err)
	}
	if err := n.RemovePasskey(s, added.ID); err != nil {
		t.Error(err)
	}
	const unknown = "this node does not know this passkey"
	if _, err := d.uses(nil); !isRefused(err, refusal.Unauthenticated) || !strings.Contains(err.Error(), unknown) {
		t.Errorf("a removed passkey is answered with %v, want %q", err, unknown)
	}
}

// TestLostPasskey removes it with a link, after a week.
func TestLostPasskey(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	nonce := accounts.NewNonce()
	s := n.logsIn("anna@example.org", nonce, firefox)
	lost, err := newDevice(n).adds(s, "")
	if err != nil {
		t.Fatal(err)
	}
	s = n.logsIn("anna@example.org", nonce, firefox)
	for _, c := range []struct {
		wait    time.Duration
		allowed bool
	}{{0, false}, {accounts.LostPasskeyWait, true}} {
		n.wait(c.wait)
		if err := n.RequestConfirmation(s, nonce, accounts.DeviceOf(firefox)); err != nil {
			t.Fatal(err)
		}
		if s, err = n.UseLink(linkIn.FindStringSubmatch((<-n.mail).Text)[1], nonce, accounts.DeviceOf(firefox)); err != nil {
			t.Fatal(err)
		}
		if err := n.RemovePasskey(s, lost.ID); (err == nil) != c.allowed {
			t.Errorf("after %s: %v", c.wait, err)
		}
	}
}

// TestConfirmations does sensitive things late, and after somebody else had a link.
func TestConfirmations(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	nonce := accounts.NewNonce()
	s := n.logsIn("anna@example.org", nonce, firefox)
	if err := n.Confirmed(s); err != nil {
		t.Error("after the log-in: ", err)
	}
	n.wait(accounts.FreshLifetime)
	if err := n.Confirmed(s); !isRefused(err, refusal.Unconfirmed) {
		t.Errorf("ten minutes later: %v", err)
	}
	confirm := func() {
		t.Helper()
		if err := n.RequestConfirmation(s, nonce, accounts.DeviceOf(firefox)); err != nil {
			t.Fatal(err)
		}
		old := s.Token
		var err error
		if s, err = n.UseLink(linkIn.FindStringSubmatch((<-n.mail).Text)[1], nonce, accounts.DeviceOf(firefox)); err != nil || n.Confirmed(s) != nil && len(old) == 0 {
			t.Fatal(err)
		}
		if _, err := n.Session(old); !isRefused(err, refusal.Unauthenticated) {
			t.Errorf("the token from before gains the rights: %v", err)
		}
	}
	confirm()
	if err := n.Confirmed(s); err != nil {
		t.Error("confirmed: ", err)
	}
	if _, err := n.UseLink(n.asks("anna@example.org", nonce, firefox),
		"", accounts.DeviceOf(phone)); !isRefused(err, refusal.Forbidden) {
		t.Fatal(err)
	}
	<-n.mail
	confirm()
	if err := n.Confirmed(s); !isRefused(err, refusal.Unconfirmed) {
		t.Errorf("somebody reads the mails, and a link is enough: %v", err)
	}
	d := newDevice(n)
	if _, err := d.adds(s, ""); err != nil {
		t.Fatal("the owner cannot add a passkey: ", err)
	}
	confirm()
	if _, err := newDevice(n).adds(s, ""); !isRefused(err, refusal.Unconfirmed) {
		t.Errorf("a link is enough to add one more: %v", err)
	}
	s, err := d.uses(s)
	if err != nil || n.Confirmed(s) != nil {
		t.Errorf("with a passkey: %v", err)
	}
	n.wait(accounts.InterceptionMemory)
	if recent, err := n.Interceptions(s); err != nil || len(recent) != 0 {
		t.Errorf("a month later: %v, %v", recent, err)
	}
}

// TestPasskeyWhoseBackupFlagChanges has a provider begin to synchronise a passkey, and stop again.
func TestPasskeyWhoseBackupFlagChanges(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	d := newDevice(n)
	if _, err := d.adds(n.logsIn("anna@example.org", accounts.NewNonce(), firefox), ""); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct{ eligible, backedUp, accepted bool }{
		{true, true, true}, {false, false, true}, {false, true, false}, // WebAuthn forbids the last
	} {
		d.keeper.Options.BackupEligible, d.keeper.Options.BackupState = c.eligible, c.backedUp
		if _, err := d.uses(nil); (err == nil) != c.accepted {
			t.Errorf("%+v: using the passkey gives %v, want it accepted: %t", c, err, c.accepted)
		}
	}
}
