package hosted_test

import (
	"context"
	"regexp"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

func TestAnIssuerHasOneTokenForADomain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		id, _ := create(t, h, "News")
		first, err := h.StartDomain(t.Context(), id, "news.example")
		if err != nil {
			t.Fatal(err)
		}
		wantSame := func(when string) {
			if got, err := h.StartDomain(t.Context(), id, "news.example"); err != nil || got.Value != first.Value {
				t.Errorf("StartDomain %s = %q, %v, want %q", when, got.Value, err, first.Value)
			}
		}
		time.Sleep(2 * hosted.DefaultTokenLife)
		wantSame("after two weeks")
		f.verify(t, h, id, "news.example")
		wantSame("after the verification")
		f.verify(t, h, id, "other.example")
		wantSame("after a change of domain")
	})
}

func TestAVerificationResumesWhenItsTokenReturns(t *testing.T) {
	const day = 24 * time.Hour
	for name, c := range map[string]struct {
		missing          time.Duration
		operatorEnds     bool
		byItself, oldAge bool
	}{
		"after a minute":                  {missing: time.Minute, byItself: true, oldAge: true},
		"after 29 days":                   {missing: 29 * day, byItself: true, oldAge: true},
		"after 31 days":                   {missing: 31 * day},
		"against the operator's decision": {missing: day, operatorEnds: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakes(t)
				h := f.open(t)
				id, _ := create(t, h, "News")
				txt := f.verify(t, h, id, "news.example")
				since, records := issuerOf(t, h, id).Record.VerifiedAt, f.txt[txt]
				time.Sleep(400 * day)
				delete(f.txt, txt)
				_, err := h.RecheckDomain(t.Context(), id)
				if got := issuerOf(t, h, id); err != nil || got.Record.Domain != "" || len(got.Pending) != 1 {
					t.Fatalf("without the token the issuer is %+v, %v, want no domain and the record to put back", got, err)
				}
				if c.operatorEnds {
					if _, err := h.SetStatus(t.Context(), id, protocol.IssuerUnverified, ""); err != nil {
						t.Fatal(err)
					}
				}
				h = f.open(t) // the wait outlasts a restart
				run(t, h)
				time.Sleep(c.missing)
				f.set(func() { f.txt[txt] = records })
				time.Sleep(time.Hour + time.Minute)
				if got := issuerOf(t, h, id).Record.Domain != ""; got != c.byItself {
					t.Errorf("verified an hour after the token's return: %t, want %t", got, c.byItself)
				}
				if c.operatorEnds {
					return
				}
				f.verify(t, h, id, "news.example")
				if got := issuerOf(t, h, id).Record.VerifiedAt; got.Equal(since) != c.oldAge {
					t.Errorf("verified since %v, and at first since %v; want the same time: %t", got, since, c.oldAge)
				}
			})
		})
	}
}

func TestAGapOutlastsAnUpgradeAndARestore(t *testing.T) {
	for name, c := range map[string]struct{ upgraded, restored, operatorEnds, tokenMissing, want bool }{
		"an upgrade":                              {upgraded: true, tokenMissing: true, want: true},
		"an upgrade after the token's return":     {upgraded: true, want: true},
		"a restore":                               {restored: true, tokenMissing: true, want: true},
		"a restore after the operator's decision": {restored: true, operatorEnds: true},
		"a restart after the operator's decision": {operatorEnds: true, tokenMissing: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakes(t)
				h := f.open(t)
				id, _ := create(t, h, "News")
				txt := f.verify(t, h, id, "news.example")
				since := issuerOf(t, h, id).Record.VerifiedAt
				records := f.txt[txt]
				backup := f.state[id]
				time.Sleep(time.Hour)
				delete(f.txt, txt)
				var err error
				if c.operatorEnds {
					_, err = h.SetStatus(t.Context(), id, protocol.IssuerUnverified, "")
				} else {
					_, err = h.RecheckDomain(t.Context(), id)
				}
				if err != nil {
					t.Fatal(err)
				}
				if c.upgraded { // earlier versions left nothing about the domain in the document
					f.state[id] = regexp.MustCompile(`,"domain":\{.*?\}`).ReplaceAll(backup, nil)
				} else if c.restored {
					f.state[id] = backup
				}
				if !c.tokenMissing {
					f.txt[txt] = records
				}
				h = f.open(t)
				run(t, h)
				time.Sleep(time.Hour)
				f.set(func() { f.txt[txt] = records })
				time.Sleep(time.Hour)
				if got := issuerOf(t, h, id).Record.VerifiedAt; got.Equal(since) != c.want {
					t.Errorf("verified since %v, and at first since %v; want the same time: %t", got, since, c.want)
				}
			})
		})
	}
}

type deadResolver struct{}

func (deadResolver) TXT(context.Context, string) ([]string, error) {
	return nil, issuers.ErrResolverDown
}

func (d deadResolver) TXTWithTTL(ctx context.Context, name string) ([]string, time.Duration, error) {
	values, err := d.TXT(ctx, name)
	return values, 0, err
}

func TestTheNodesOwnOutageIsNoEvidence(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes(t)
		h := f.open(t)
		id, _ := create(t, h, "News")
		f.verify(t, h, id, "news.example")
		h = f.open(t, func(o *hosted.Options) { o.DNS = deadResolver{} })
		run(t, h)
		time.Sleep(10 * 24 * time.Hour)
		if got := issuerOf(t, h, id); got.Record.Domain == "" || !got.SilentSince.IsZero() {
			t.Errorf("after ten days without a resolver, the domain is %q and silent since %v, want no change",
				got.Record.Domain, got.SilentSince)
		}
	})
}
