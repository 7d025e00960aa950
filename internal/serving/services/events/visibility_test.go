package events_test

import (
	"bytes"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/events"
)

func TestEventsArePrivateUnlessChosenPublic(t *testing.T) {
	type step struct {
		domain       string
		chosen, want events.Visibility
	}
	const unchosen, public, private = events.Unchosen, events.Public, events.Private
	for name, steps := range map[string][]step{
		"nothing is chosen":          {{"a.test", unchosen, private}, {"b.test", unchosen, private}},
		"a choice stays":             {{"a.test", public, public}, {"a.test", unchosen, public}, {"a.test", private, private}},
		"public is not carried over": {{"a.test", public, public}, {"b.test", unchosen, private}},
		"back at a public domain":    {{"a.test", public, public}, {"b.test", private, private}, {"a.test", unchosen, private}},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			s, err := events.Open(events.Options{
				Store: state{}, KeyFile: filepath.Join(dir, "master"), Revocations: restoretest.Open(t, filepath.Join(dir, "file")),
			})
			if err != nil {
				t.Fatal(err)
			}
			for _, step := range steps {
				if err := s.Begin(t.Context(), issuer, step.domain, step.chosen); err != nil {
					t.Fatal(err)
				}
				if got := s.Visibility(issuer, step.domain); got != step.want {
					t.Errorf("after Begin(%s, %q), Visibility = %q, want %q", step.domain, step.chosen, got, step.want)
				}
			}
			if got := s.Visibility("issuer_2", "b.test"); got != private {
				t.Errorf("another issuer's Visibility = %q, want private", got)
			}
		})
	}
}

// Earlier programs publish the events of a document that names no visibility.
func TestTheDefaultIsStored(t *testing.T) {
	kept := state{}
	options := events.Options{Store: kept, KeyFile: filepath.Join(t.TempDir(), "master")}
	s, err := events.Open(options)
	if err == nil {
		err = s.Begin(t.Context(), issuer, domain, events.Unchosen)
	}
	const member = `,"visibility":"private"`
	if err != nil || !bytes.Contains(kept[issuer], []byte(member)) {
		t.Fatalf("Begin stored %s (%v), want %s in it", kept[issuer], err, member)
	}
	kept[issuer] = bytes.Replace(kept[issuer], []byte(member), nil, 1)
	if _, err := events.Open(options); err != nil || !bytes.Contains(kept[issuer], []byte(member)) {
		t.Errorf("Open left %s (%v), want %s in it", kept[issuer], err, member)
	}
}

// Earlier programs did not mark the times that lack seconds, so the first start after them saves its time.
func TestTheMomentOfTheUpgradeIsStored(t *testing.T) {
	kept := state{}
	now := time.Date(2026, time.March, 1, 9, 0, 0, 0, time.UTC)
	options := events.Options{Store: kept, KeyFile: filepath.Join(t.TempDir(), "master"), Now: func() time.Time { return now }}
	s, err := events.Open(options)
	if err == nil {
		err = s.Begin(t.Context(), issuer, domain, events.Unchosen)
	}
	if err != nil {
		t.Fatal(err)
	}
	kept[issuer] = regexp.MustCompile(`,"traitsSince":"[^"]*"`).ReplaceAll(kept[issuer], nil)
	upgrade := now.Add(time.Hour)
	for start := range 2 {
		now = now.Add(time.Hour)
		if s, err = events.Open(options); err != nil {
			t.Fatal(err)
		}
		signer, err := s.Signer(issuer, domain)
		if err != nil || !signer.PredatesTraits(upgrade.Add(-time.Millisecond)) || signer.PredatesTraits(upgrade) {
			t.Errorf("start %d left %s (%v), want the upgrade at %s", start+1, kept[issuer], err, upgrade)
		}
	}
}
