package node

import (
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/command/cli"
)

func TestStatusWarnsByTheShareOfACertificatesLifetime(t *testing.T) {
	for _, c := range []struct {
		lifetime, left time.Duration
		want           bool
	}{
		{6 * day, 6 * day, false},
		{6 * day, 47 * time.Hour, false}, // renewal has only just become due
		{6 * day, 23 * time.Hour, true},
		{6 * day, -time.Hour, true},
		{90 * day, 13 * day, true},
		{365 * day, 15 * day, false},
	} {
		var status client.Status
		status.Node.Time = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
		status.Machine.CertificateEnds = status.Node.Time.Add(c.left)
		status.Machine.CertificateStarts = status.Node.Time.Add(c.left - c.lifetime)
		var out strings.Builder
		s := &screen{Page: cli.NewPage(&out), Status: &status}
		s.machine()
		if got := strings.Contains(strings.Join(s.todo, "\n"), "expires soon"); got != c.want {
			t.Errorf("with %v of %v left, the status warns: %t, want %t", c.left, c.lifetime, got, c.want)
		}
	}
}

func TestStatusSaysThatTheFirstCertificateIsAwaited(t *testing.T) {
	for check, want := range map[string]string{
		"certificate": "waiting for a certificate",
		"store":       "none of its own",
	} {
		var status client.Status
		status.Checks = []client.Check{{Name: check, OK: true}}
		var out strings.Builder
		s := &screen{Page: cli.NewPage(&out), Status: &status}
		s.certificate()
		if err := s.Print(); err != nil {
			t.Fatal(err)
		}
		if got := out.String(); !strings.Contains(got, want) {
			t.Errorf("with the check %q and no certificate, the status is %q, want %q", check, got, want)
		}
	}
}
