package events_test

import (
	"path/filepath"
	"testing"

	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/events"
)

func TestPrivateEventsStayPrivateAtTheNextDomain(t *testing.T) {
	type step struct {
		domain       string
		chosen, want events.Visibility
	}
	const unchosen, public, private = events.Unchosen, events.Public, events.Private
	for name, steps := range map[string][]step{
		"private is carried over":       {{"a.test", private, private}, {"b.test", unchosen, private}, {"c.test", unchosen, private}},
		"public is asked again":         {{"a.test", public, public}, {"b.test", unchosen, unchosen}},
		"only the latest choice counts": {{"a.test", private, private}, {"b.test", public, public}, {"c.test", unchosen, unchosen}},
		"back at a public domain":       {{"a.test", public, public}, {"b.test", private, private}, {"a.test", unchosen, private}},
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
			if got := s.Visibility("issuer_2", "b.test"); got != unchosen {
				t.Errorf("another issuer's Visibility = %q, want none", got)
			}
		})
	}
}
