package peers_test

import (
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
	"net/url"
	"strings"
	"testing"
	"time"

	"mirnode/internal/serving/peers"
	"mirnode/store"
)

func TestClocksAreComparedByAQuorum(t *testing.T) {
	const hour = time.Hour
	for _, test := range []struct {
		name     string
		peers    map[string]time.Duration // how far their clocks are ahead of the true time
		unnamed  []string
		stops    string // part of the reason
		doubts   bool
		outvoted string
	}{
		{name: "nobody answered"},
		{name: "all agree", peers: map[string]time.Duration{"a.test": 0, "b.test": 4 * time.Minute, "c.test": -4 * time.Minute}},
		{name: "two of two", peers: map[string]time.Duration{"a.test": hour, "b.test": hour + time.Minute}, stops: "1h0m0s behind that of a.test, b.test"},
		{name: "two of two are behind", peers: map[string]time.Duration{"a.test": -hour, "b.test": -hour}, stops: "ahead of that of a.test, b.test"},
		{name: "one of one", peers: map[string]time.Duration{"a.test": hour}, doubts: true},
		{name: "one of two", peers: map[string]time.Duration{"a.test": hour, "b.test": 0}, outvoted: "the clock of a.test is 1h0m0s ahead of that of this node"},
		{name: "two of three", peers: map[string]time.Duration{"a.test": hour, "b.test": hour, "c.test": 0}, doubts: true},
		{name: "three of four", peers: map[string]time.Duration{"a.test": hour, "b.test": hour, "c.test": hour, "d.test": 0}, stops: "a.test, b.test, c.test"},
		{name: "all differ, each from the others", peers: map[string]time.Duration{"a.test": hour, "b.test": 2 * hour, "c.test": -hour}, doubts: true},
		{name: "names of one domain", peers: map[string]time.Duration{"a.x.test": hour, "b.x.test": hour, "c.x.test": hour}, doubts: true},
		{name: "names of our own domain", peers: map[string]time.Duration{"a.node.test": hour, "b.node.test": hour}},
		{name: "unnamed peers", peers: map[string]time.Duration{"a.test": hour, "b.test": hour, "c.test": 0}, unnamed: []string{"a.test", "b.test"}},
	} {
		t.Run(test.name, func(t *testing.T) {
			now := time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC)
			elapsed := time.Duration(0)
			c := peers.NewClocks("node.test", 5*time.Minute, func() time.Time { return now }, func() time.Duration { return elapsed })
			for domain, ahead := range test.peers {
				answered := c.Ask(peers.Peer{Domain: domain, Configured: !strings.Contains(strings.Join(test.unnamed, " "), domain)})
				answered(http.Header{"Date": {now.Add(ahead).Format(http.TimeFormat)}})
			}
			err := c.Ready()
			if (err != nil) != (test.stops != "") || err != nil && (!strings.Contains(err.Error(), test.stops) || !errors.Is(err, store.ErrNotConfirmed)) {
				t.Errorf("the error is %v, want %q", err, test.stops)
			}
			if doubt := c.Doubt(); (doubt != "") != test.doubts {
				t.Errorf("the doubt is %q", doubt)
			}
			if got := strings.Join(c.Outvoted(), "; "); got != test.outvoted {
				t.Errorf("Outvoted = %q, want %q", got, test.outvoted)
			}
			c.Retain([]string{"other.test"})
			if err := errors.Join(c.Ready(), c.Disputed()); err != nil || c.Doubt() != "" {
				t.Errorf("without these peers, the error is %v and the doubt %q, want neither", err, c.Doubt())
			}
		})
	}
}

// TestAClockThatJumps: a jump shows before the next answer, and passing time has no effect.
func TestAClockThatJumps(t *testing.T) {
	now := time.Date(2026, 11, 22, 7, 0, 0, 0, time.UTC)
	elapsed := time.Duration(0)
	c := peers.NewClocks("node.test", 5*time.Minute, func() time.Time { return now }, func() time.Duration { return elapsed })
	for _, domain := range []string{"a.test", "b.test"} {
		answered := c.Ask(peers.Peer{Domain: domain, Configured: true})
		elapsed += 10 * time.Minute // the Date of a very slow answer may be that old
		now = now.Add(10 * time.Minute)
		answered(http.Header{"Date": {now.Add(-10 * time.Minute).Format(http.TimeFormat)}})
		c.Ask(peers.Peer{Domain: domain, Configured: true})(http.Header{"Date": {"yesterday"}})
		c.Ask(peers.Peer{Domain: domain, Configured: true})(http.Header{"Date": {now.Add(time.Hour).Format(http.TimeFormat)}, "Age": {"9"}})
	}
	now, elapsed = now.Add(24*time.Hour), elapsed+24*time.Hour
	if err := c.Ready(); err != nil {
		t.Errorf("after a day: %v", err)
	}
	now = now.Add(time.Hour)
	if err := c.Ready(); err == nil {
		t.Error("a jump by an hour is not seen")
	}
	now = now.Add(-time.Hour)
	if err := c.Ready(); err != nil {
		t.Errorf("the clock is right again: %v", err)
	}
}

// shifted answers 404 with the time of a clock that is ahead.
type shifted time.Duration

func (s shifted) Do(r *http.Request, _ int64) (*http.Response, error) {
	return &http.Response{
		StatusCode: http.StatusNotFound, Header: http.Header{"Date": {time.Now().Add(time.Duration(s)).UTC().Format(http.TimeFormat)}}, Body: http.NoBody, Request: r,
	}, nil
}

type noReports struct{}

func (noReports) Report(string, error, int64) {}
func (noReports) Sent(string, int64)          {}

// TestEachAnswerShowsAClock, whatever its status.
func TestEachAnswerShowsAClock(t *testing.T) {
	client := peers.NewClient(shifted(time.Hour), noReports{}, "node.test")
	client.Clocks = peers.NewClocks("node.test", 5*time.Minute, time.Now, nil)
	for _, domain := range []string{"a.test", "b.test"} {
		if err := client.Clocks.Ready(); err != nil {
			t.Errorf("before %s answered: %v", domain, err)
		}
		if _, err := client.Get(t.Context(), peers.Peer{Domain: domain, URL: "https://" + domain, Configured: true}, "/log/checkpoint", 10); err == nil {
			t.Error("no error")
		}
	}
	if err := client.Clocks.Ready(); err == nil || !strings.Contains(err.Error(), "behind that of a.test, b.test") {
		t.Errorf("the error is %v", err)
	}
}

// expired is a peer whose certificate is not valid by this node's clock.
type expired struct{}

func (expired) Do(r *http.Request, _ int64) (*http.Response, error) {
	return nil, &url.Error{Op: "Head", URL: r.URL.String(), Err: &tls.CertificateVerificationError{Err: x509.CertificateInvalidError{Reason: x509.Expired}}}
}

// TestAnExpiredCertificateSuggestsAWrongClock: with a clock that is off by years no TLS connection
// succeeds.
func TestAnExpiredCertificateSuggestsAWrongClock(t *testing.T) {
	c := peers.NewClocks("node.test", 5*time.Minute, time.Now, nil)
	if err := c.Read(t.Context(), expired{}, "a.test", "https://a.test/"); err == nil {
		t.Error("an expired certificate is no error")
	}
	if doubt := c.Doubt(); !strings.Contains(doubt, "the certificate of a.test is not valid") || c.Ready() != nil {
		t.Errorf("the doubt is %q, and the error %v", doubt, c.Ready())
	}
	if err := c.Read(t.Context(), shifted(0), "a.test", "https://a.test/"); err != nil || c.Doubt() != "" {
		t.Errorf("once it was reached: %v, %q", err, c.Doubt())
	}
}

func TestAPeersExpiredCertificateCastsNoDoubtOnAConfirmedClock(t *testing.T) {
	c := peers.NewClocks("node.test", 5*time.Minute, time.Now, nil)
	_ = c.Read(t.Context(), expired{}, "a.test", "https://a.test/")
	if err := c.Read(t.Context(), shifted(0), "b.test", "https://b.test/"); err != nil || c.Doubt() != "" {
		t.Errorf("Read = %v, and the doubt is %q, want neither", err, c.Doubt())
	}
}
