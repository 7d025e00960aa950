package protocol_test

import (
	"bytes"
	"crypto/ed25519"
	"strings"
	"testing"
	"time"

	"mirnode/protocol"
)

var rosterBegan = time.Date(2026, 11, 22, 12, 0, 0, 0, time.UTC)

// listing returns a draft that gives the numbers 9 and 10 to two keys, and lists a sighting.
func listing() protocol.ConfirmationDraft {
	key := func(seed byte, channels ...protocol.Channel) protocol.DomainKey {
		return protocol.DomainKey{Public: testKey(seed).Public().(ed25519.PublicKey), Channels: channels}
	}
	expiring := key(3, protocol.DNS, protocol.WellKnown)
	expiring.Expires = rosterBegan.AddDate(1, 0, 0)
	return protocol.ConfirmationDraft{
		Log:    protocol.Origin{Domain: "node1.test", Network: protocol.Development, Epoch: 1},
		Roster: rosterBegan, SeenAt: rosterBegan.Add(time.Hour), First: 9,
		Keys: []protocol.ObservationDraft{
			{Domain: "shop.test", Key: key(2, protocol.DNS), FirstSeen: rosterBegan},
			{Domain: "news.test", Key: expiring, DNSSEC: true, FirstSeen: rosterBegan},
		},
		Seen: []bool{true, false, true, true, true, true, true, true, true, true, true},
		Sightings: []protocol.DomainSightingDraft{{
			IssuerID: "issuer_" + strings.Repeat("0", 32), Domain: "news.test", Since: rosterBegan, Until: rosterBegan,
		}},
	}
}

func signConfirmation(t testing.TB, d protocol.ConfirmationDraft) *protocol.Confirmation {
	t.Helper()
	c, err := d.Sign(testKey(1))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestAConfirmationVouchesOnlyForItsOwnNumbers(t *testing.T) {
	listed := signConfirmation(t, listing())
	tomorrow := listed.SeenAt.Add(24 * time.Hour)
	for name, c := range map[string]struct {
		change func(*protocol.ConfirmationDraft)
		want   time.Time
	}{
		"the key's number": {func(*protocol.ConfirmationDraft) {}, tomorrow},
		"an exception":     {func(d *protocol.ConfirmationDraft) { d.Seen[10] = false }, listed.SeenAt},
		"fewer numbers":    {func(d *protocol.ConfirmationDraft) { d.Seen = d.Seen[:10] }, listed.SeenAt},
		"another roster":   {func(d *protocol.ConfirmationDraft) { d.Roster = tomorrow }, listed.SeenAt},
		"another log":      {func(d *protocol.ConfirmationDraft) { d.Log.Epoch++ }, listed.SeenAt},
		"an earlier time":  {func(d *protocol.ConfirmationDraft) { d.SeenAt = rosterBegan }, listed.SeenAt},
	} {
		later := protocol.ConfirmationDraft{Log: listed.Log, Roster: rosterBegan, SeenAt: tomorrow, Seen: listing().Seen}
		c.change(&later)
		o := listed.Observation(1, signConfirmation(t, later))
		if !o.LastSeen.Equal(c.want) || o.Domain != "news.test" || !o.DNSSEC || o.Key.Expires.IsZero() {
			t.Errorf("with %s, the observation is %+v, want it last seen at %v", name, o, c.want)
		}
	}
}

func TestInvalidConfirmations(t *testing.T) {
	valid := string(signConfirmation(t, listing()).Raw())
	for name, change := range map[string][2]string{
		"an exception beyond count":   {`"except":"QA"`, `"except":"QAE"`},
		"a zero byte at the end":      {`"except":"QA"`, `"except":"QAA"`},
		"too great a count":           {`"count":11`, `"count":16385`},
		"numbers beyond the roster":   {`"first":9`, `"first":16383`},
		"an unknown channel":          {" dns ", " file "},
		"channels in the wrong order": {"dnssec,well-known", "well-known,dnssec"},
		"a domain in upper case":      {"shop.test", "SHOP.test"},
		"a key seen later":            {" dns 17", " dns 18"},
		"no time":                     {" dns 1795348800000", " dns -"},
		"an invalid issuer":           {"issuer_0", "issuer_x"},
		"another network's log":       {"/mir-dev", "/mir"},
		"an item that is no string":   {`"keys":[`, `"keys":[1,`},
	} {
		if !strings.Contains(valid, change[0]) {
			t.Fatalf("%s has no %s", valid, change[0])
		}
		if _, err := protocol.ParseConfirmation([]byte(strings.Replace(valid, change[0], change[1], 1))); err == nil {
			t.Errorf("a confirmation with %s was accepted", name)
		}
	}
}

func TestTheLargestConfirmationFits(t *testing.T) {
	d := listing()
	key := d.Keys[1]
	key.Domain, key.Key.Created = strings.Repeat(strings.Repeat("a", 61)+".", 4)+"tests", rosterBegan
	d.Keys, d.Sightings, d.Seen = nil, nil, make([]bool, protocol.MaxRosterKeys)
	d.Log.Domain = key.Domain
	for range protocol.MaxConfirmationItems {
		d.Keys = append(d.Keys, key)
	}
	signConfirmation(t, d)
	d.Keys = append(d.Keys, key)
	if _, err := d.Sign(testKey(1)); err == nil {
		t.Errorf("a confirmation with %d keys was signed", len(d.Keys))
	}
}

func FuzzConfirmation(f *testing.F) {
	f.Add(signConfirmation(f, listing()).Raw())
	f.Fuzz(func(t *testing.T, data []byte) {
		c, err := protocol.ParseConfirmation(data)
		if err != nil {
			return
		}
		_, fingerprint := c.Signer()
		again := signConfirmation(t, c.ConfirmationDraft)
		_, ours := again.Signer()
		if !bytes.Equal(bytes.Replace(c.Canonical(), []byte(fingerprint), []byte(ours), 1), again.Canonical()) {
			t.Errorf("%q is written again as %q", data, again.Raw())
		}
	})
}
