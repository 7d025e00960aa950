package domain

import (
	"bytes"
	"crypto/ed25519"
	"encoding/base64"
	"encoding/hex"
	"strings"
	"testing"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/protocol"
)

func TestClosedNetworkIsNamed(t *testing.T) {
	check := domainCheck{domain: "shop.test", now: time.Now}
	report := &discovery.Report{Domain: "shop.test", Missing: true}
	if f := check.closedNetwork(report); len(f) != 1 || !strings.Contains(f[0].Fix, "mir cluster env --dir DIR") {
		t.Errorf("closedNetwork() = %+v, want the advice to load the cluster's variables", f)
	}
	check.domain = "shop.example.com"
	if f := check.closedNetwork(report); len(f) != 0 {
		t.Errorf("closedNetwork() = %+v, want no finding", f)
	}
}

func TestAdviceUnderAPassIsNoFix(t *testing.T) {
	var out bytes.Buffer
	page := cli.NewPage(&out)
	writeFinding(page, discovery.Finding{Level: discovery.Pass, Message: "fine", Fix: "one\ntwo"})
	if err := page.Print(); err != nil {
		t.Fatal(err)
	}
	if want := "  pass  fine\n        note: one\n              two\n"; out.String() != want {
		t.Errorf("the finding is printed as %q, want %q", out.String(), want)
	}
}

func TestFindingsAreColouredOnRequestAlone(t *testing.T) {
	f := discovery.Finding{Level: discovery.Warn, Message: "so\x1b[31m so", Fix: "one\ntwo"}
	for on, want := range map[bool]string{
		false: "  warn  so\\u001b[31m so\n        fix: one\n             two\n",
		true:  "  \x1b[33mwarn\x1b[0m  so\\u001b[31m so\n        fix: one\n             two\n",
	} {
		var out bytes.Buffer
		page := cli.NewPage(&out)
		page.On = on
		writeFinding(page, f)
		if err := page.Print(); err != nil {
			t.Fatal(err)
		}
		if out.String() != want {
			t.Errorf("coloured %v: %q", on, out.String())
		}
	}
	if cli.NewPaint(new(bytes.Buffer)).On {
		t.Error("what is no terminal is coloured")
	}
}

func FuzzKeyMistake(f *testing.F) {
	key := ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))
	public := key.Public().(ed25519.PublicKey)
	for _, seed := range []string{"", protocol.KeyRecord(public), hex.EncodeToString(public), base64.StdEncoding.EncodeToString(key), "MIR-KEY: x",
		"mir-key=" + strings.Repeat("\xe4", 9), // in lower case, each of these bytes becomes three
		protocol.KeyRecord(public) + " " + protocol.KeyRecord(public), "-----BEGIN PUBLIC KEY-----", "-----BEGIN PRIVATE KEY-----"} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, value string) {
		meant, named := intendedKey(value)
		if !named {
			meant = value
		}
		m, found := keyMistake(meant)
		for _, public := range m.keys {
			if err := protocol.CheckPublicKey(public); err != nil {
				t.Errorf("proposes %x: %v", public, err)
			}
		}
		if found && m.what == "" || m.private && len(m.keys) > 0 {
			t.Errorf("found %v: %+v", found, m)
		}
	})
}
