package accounts_test

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"go.etcd.io/bbolt"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

// TestWhatIsStored opens every document of accounts.db as docs/spec/storage.md explains it, and compares
// their members with that page. No document has more of a person than the e-mail address.
func TestWhatIsStored(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/spec/storage.md")
	if err != nil {
		t.Fatal(err)
	}
	_, section, _ := strings.Cut(string(page), "\n## accounts.db\n")
	section, _, _ = strings.Cut(section, "\n## ")
	documented := map[string][]string{}
	for _, row := range regexp.MustCompile("(?m)^\\| `(\\w+)` \\|[^|]*\\|([^|]*)\\|$").FindAllStringSubmatch(section, -1) {
		members := []string{}
		for _, name := range regexp.MustCompile("`(\\w+)`").FindAllStringSubmatch(row[2], -1) {
			members = append(members, name[1])
		}
		documented[row[1]] = slices.Sorted(slices.Values(members))
	}

	n := open(t, accounts.SignupOpen)
	useAll(n)
	n.confirmsByLink(n.logsInByCode())
	useSharing(n)
	useRecovery(n)
	if err := n.Close(); err != nil {
		t.Fatal(err)
	}
	stored := map[string]map[string]bool{}
	n.documents(func(bucket, document string) {
		if stored[bucket] == nil {
			stored[bucket] = map[string]bool{}
		}
		var value any
		if err := json.Unmarshal([]byte(document), &value); err != nil {
			t.Errorf("a document in %s: decoding gives %v, want JSON", bucket, err)
		}
		findPersonal(t, bucket, value)
		if members, ok := value.(map[string]any); ok { // addresses have an ID alone
			for name := range members {
				stored[bucket][name] = true
			}
		}
	})
	for bucket := range maps.Keys(documented) {
		if got := slices.Sorted(maps.Keys(stored[bucket])); !slices.Equal(got, documented[bucket]) {
			t.Errorf("%s has %q, and the page says %q", bucket, got, documented[bucket])
		}
	}
	if len(stored) != len(documented) {
		t.Errorf("%d buckets have documents, and the page has %d", len(stored), len(documented))
	}
	n.start(accounts.SignupOpen)
}

// findPersonal finds people's addresses in members that are not called email.
func findPersonal(t *testing.T, name string, value any) {
	t.Helper()
	switch v := value.(type) {
	case map[string]any:
		for name, member := range v {
			findPersonal(t, name, member)
		}
	case []any:
		for _, element := range v {
			findPersonal(t, name, element)
		}
	case string:
		isAlert := name == "text" // which names the account that it is about
		if !isAlert && strings.Contains(v, "example.org") != (name == "email") {
			t.Errorf("%s is %q", name, v)
		}
	}
}

// useRecovery stores a changed address, a report with its objection, a bar, and an unfinished reset.
func useRecovery(n *node) {
	n.succeeds(n.Close())
	n.mail = nil // the alerts stay in the outbox
	n.start(accounts.SignupOpen)
	done, err := n.Reset("eve@example.org", "eva@example.org")
	n.succeeds(err)
	s, err := n.UseLink(done.URL, "", accounts.Device{})
	n.succeeds(err)
	d := newDevice(n)
	added, err := d.adds(s, "")
	n.succeeds(err)
	n.succeeds(errorOf(n.ReportPasskeys(s, []string{added.ID})))
	n.succeeds(d.objects())
	fay, err := n.UseLink(n.invitesByLink("fay@example.org"), "", accounts.Device{})
	n.succeeds(err)
	n.succeeds(errorOf(newDevice(n).adds(fay, "")))
	gil, err := n.UseLink(n.invitesByLink("gil@example.org"), "", accounts.Device{})
	n.succeeds(err)
	team, err := n.NewOrganisation(gil, "Team")
	n.succeeds(err)
	n.succeeds(n.BeginSetUp(gil, "issuer"))
	n.succeeds(n.MailNews(team.ID, "News", "There is news."))
	n.sold = map[string]time.Time{"org": n.clock()}
	n.succeeds(n.AnnounceBars())
	n.succeeds(errorOf(n.Reset("fay@example.org", "")))
}

// useSharing stores a customer's account, and links whose other end is at another node.
func useSharing(n *node) {
	must := func(err error) {
		n.t.Helper()
		if err != nil {
			n.t.Fatal(err)
		}
	}
	must(n.Close())
	n.start(accounts.SignupInvited)
	code, err := n.OfferSubject(accounts.Subject{Issuer: "shop", Subject: "admits", ReturnURL: "https://shop.test/"})
	must(err)
	r := accounts.LinkRequest{Email: "eve@example.org", Nonce: accounts.NewNonce(), Code: code}
	must(n.RequestLink(r))
	s, err := n.UseLink(linkIn.FindStringSubmatch((<-n.mail).Text)[1], r.Nonce, r.Device)
	must(err)
	for _, id := range []string{"replaced", "current"} {
		_, err = n.AdoptSubject(s, accounts.Subject{ID: id, Issuer: "far shop", Subject: "far", Home: "peer.test"}, true)
		must(err)
	}
	_, err = n.ChangeConsent(s, "current", false, nil)
	must(err)
	rounded := accounts.Subject{ID: "rounded", Home: "peer.test", Summary: true, Ticket: "1.00", Code: code}
	_, err = n.AdoptSubject(s, rounded, true)
	must(err)
	carried := accounts.Subject{ID: "carried", Issuer: "shop", Subject: "moved", Node: "peer.test", Expected: 1}
	must(n.CarrySubject(carried, nil))
	elsewhere := accounts.Subject{Issuer: "shop", Subject: "held elsewhere", Replaces: true}
	for range 2 {
		code, err = n.OfferSubject(elsewhere)
		must(err)
		must(n.RedeemOffer(code, "peer.test"))
	}
	_, err = n.OfferSubject(elsewhere)
	must(err)
}

// useAll has everything stored that can be.
func useAll(n *node) {
	n.t.Helper()
	must := func(err error) {
		n.t.Helper()
		if err != nil {
			n.t.Fatal(err)
		}
	}
	nonce := accounts.NewNonce()
	s := n.logsIn("anna@example.org", nonce, firefox)
	d := newDevice(n)
	_, err := d.adds(s, "my phone")
	must(err)
	_, err = d.uses(nil)
	must(err)
	program, err := n.AskAsClient("mir on Linux", nil)
	must(err)
	must(n.DecideClient(s, program.User, true))
	shop, err := n.NewOrganisation(s, "Example Shop")
	must(err)
	must(n.InviteMember(s, shop.ID, "dora@example.org", accounts.RoleMember))
	<-n.mail
	_, err = n.OfferSubject(accounts.Subject{Issuer: "shop", Subject: "offered"})
	must(err)
	code, _ := n.OfferSubject(accounts.Subject{Issuer: "shop", Subject: "linked"})
	_, err = n.AcceptSubject(s, code, accounts.Consent{})
	must(err)
	n.wait(25 * time.Hour)
	_, err = n.Session(s.Token)
	must(err)
	must(n.Close()) // so that the next alert does not wait for a digest
	n.start(accounts.SignupOpen)
	must(n.RequestConfirmation(s, nonce, accounts.DeviceOf(firefox)))
	<-n.mail
	if _, err := n.UseLink(n.asks("anna@example.org", nonce, firefox), nonce, accounts.DeviceOf(phone)); !isRefused(err,
		refusal.Forbidden) {
		n.t.Fatal(err)
	}
	<-n.mail // the warning
	n.asks("ben@example.org", nonce, firefox)
	_, err = n.Invite("cleo@example.org")
	must(err)
	must(n.MailManagers(shop.ID, neverSent, "This alert stays in the outbox."))
	err = n.MoveIssuer(s, shop.ID, accounts.IssuerMove{Issuer: "shop"}, func() error { return os.ErrClosed })
	if !errors.Is(err, os.ErrClosed) {
		n.t.Fatalf("MoveIssuer = %v, want %v", err, os.ErrClosed)
	}
	n.invitesByLink("editor@example.org")
}

// documents passes every document of a closed accounts.db to visit, opened with the master key.
func (n *node) documents(visit func(bucket, document string)) {
	n.t.Helper()
	text, err := os.ReadFile(filepath.Join(n.dir, "key"))
	if err != nil {
		n.t.Fatal(err)
	}
	master, err := hex.DecodeString(strings.TrimSpace(string(text)))
	if err != nil {
		n.t.Fatal(err)
	}
	key, err := hkdf.Key(sha256.New, master, nil, "mirnode accounts: seal", 32)
	if err != nil {
		n.t.Fatal(err)
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		n.t.Fatal(err)
	}
	seal, err := cipher.NewGCM(block)
	if err != nil {
		n.t.Fatal(err)
	}
	db, err := bbolt.Open(filepath.Join(n.dir, "accounts.db"), 0o600, &bbolt.Options{Timeout: time.Second})
	if err != nil {
		n.t.Fatal(err)
	}
	err = db.View(func(tx *bbolt.Tx) error {
		return tx.ForEach(func(name []byte, b *bbolt.Bucket) error {
			bucket := string(name)
			if bucket == "meta" {
				return nil
			}
			return b.ForEach(func(key, sealed []byte) error {
				document, err := seal.Open(nil, sealed[:12], sealed[12:], []byte(bucket+"\x00"+string(key)))
				if err == nil {
					visit(bucket, string(document))
				}
				return err
			})
		})
	})
	if err != nil {
		n.t.Fatal(err)
	}
	if err := db.Close(); err != nil {
		n.t.Fatal(err)
	}
}
