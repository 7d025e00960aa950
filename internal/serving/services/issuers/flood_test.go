package issuers_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// TestFlood lets hostile homes log thousands of issuers that name subdomains of one domain. It
// bounds the queries to that domain's servers, and the wait of an honest issuer.
func TestFlood(t *testing.T) {
	for _, c := range []struct {
		name, below string
		homes, each int
		limit       int // queries in the first hour: a burst of 20, and one a minute
	}{
		{"one home, one domain", "victim.example", 1, 1_200, 5 + 6 + 1},
		{"many homes, one domain", "victim.example", 40, 15, 20 + 60 + 1},
		{"many homes, one domain and below", "victim.example", 40, 15, 20 + 60 + 1},
		{"names of a company's suffix", "github.io", 40, 15, 20 + 60 + 1},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakes()
				d := f.directory(t)
				for home := range c.homes {
					for i := range c.each {
						domain := fmt.Sprintf("a%d-%d.%s", home, i, c.below)
						if i%2 == 1 && strings.HasSuffix(c.name, "and below") {
							domain = c.below
						}
						d.Learned(f.add(t, draft(fmt.Sprintf("hostile%d.test", home), i, domain)))
					}
				}
				honest := f.add(t, draft("home.test", 1, "news.example"))
				f.publish(honest)
				if stateOf(t, d, honest.ID); c.homes > 1 {
					time.Sleep(10 * time.Second) // an honest home waits for one check of each of the 40 others
				}
				synctest.Wait()
				if s := stateOf(t, d, honest.ID); !s.Verified {
					t.Errorf("the honest home's issuer is not verified: %s", s.Detail)
				}
				time.Sleep(time.Hour)
				asked := 0
				f.set(func() {
					for name, n := range f.asked {
						if strings.HasSuffix(name, "."+c.below) {
							asked += n
						}
					}
				})
				if asked > c.limit || asked == 0 {
					t.Errorf("%s got %d queries in an hour; want 1 to %d", c.below, asked, c.limit)
				}
			})
		})
	}
}

// TestManyTargets bounds the queries that a home causes which names another domain each time.
func TestManyTargets(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := f.directory(t)
		for i := range 500 {
			d.Learned(f.add(t, draft("hostile.test", i, fmt.Sprintf("victim%d.example", i))))
		}
		time.Sleep(5 * time.Minute)
		f.set(func() {
			asked := 0
			for _, n := range f.asked {
				asked += n
			}
			if asked > 30+5*60+1 || asked < 300 {
				t.Errorf("asked %d times in five minutes", asked)
			}
		})
	})
}

// TestBounds loads more checks than the bounds allow, and expects that the surplus is deleted from
// disk too.
func TestBounds(t *testing.T) {
	testtier.Long(t)
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		asked := time.Now().Format(time.RFC3339)
		state := func(home string) []byte {
			return fmt.Appendf(nil, `{"home":%q,"domain":"a.example","nonce":%q,"since":%q,"seen":%q,"asked":%q}`,
				home, nonce(1), asked, asked, asked)
		}
		for i := range issuers.MaxConfirmedPerHome + 50 {
			f.state[fmt.Sprintf("issuer_big%d", i)] = state("hostile.test")
		}
		for i := range 20 {
			f.state[fmt.Sprintf("issuer_small%d", i)] = state("home.test")
		}
		d := f.directory(t)
		d.Confirmed("issuer_mine", "b.example", nonce(2), time.Now()) // starts a save
		synctest.Wait()
		f.set(func() {
			big, small := 0, 0
			for id := range f.state {
				if strings.HasPrefix(id, "issuer_big") {
					big++
				} else if strings.HasPrefix(id, "issuer_small") {
					small++
				}
			}
			if big != issuers.MaxConfirmedPerHome || small != 20 {
				t.Errorf("kept %d of the one home and %d of the other", big, small)
			}
		})
	})
}

// flood lets homes log issuers that name subdomains of victim.example, or that domain itself.
func (f *fakes) flood(t *testing.T, d *issuers.Directory, homes, each int, exact bool) {
	t.Helper()
	for home := range homes {
		for i := range each {
			domain := fmt.Sprintf("a%d-%d.victim.example", home, i)
			if exact {
				domain = "victim.example"
			}
			d.Learned(f.add(t, draft(fmt.Sprintf("hostile%d.test", home), i, domain)))
		}
	}
}

// TestFloodedDomain floods a domain that an honest issuer verifies at the same time. The honest
// issuer waits for one check of each home at most, and for none where the others name only
// subdomains.
func TestFloodedDomain(t *testing.T) {
	testtier.Long(t)
	for _, c := range []struct {
		name   string
		homes  int
		exact  bool // whether the flood names the domain itself
		domain string
		limit  time.Duration
	}{
		{"one home, below", 1, false, "victim.example", 0},
		{"12 homes, below", 12, false, "victim.example", 10 * time.Second},
		{"40 homes, below", 40, false, "victim.example", 10 * time.Second},
		{"40 homes, the same name", 40, true, "victim.example", 90 * time.Minute},
		{"40 homes, a name beside", 40, false, "news.victim.example", 90 * time.Minute},
	} {
		for _, after := range []time.Duration{0, 26 * time.Hour} {
			t.Run(fmt.Sprint(c.name, ", after ", after), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					f := newFakes()
					d := f.directory(t)
					f.flood(t, d, c.homes, 12, c.exact)
					time.Sleep(after)
					honest := f.add(t, draft("home.test", 1, c.domain))
					f.publish(honest)
					d.Learned(honest)
					time.Sleep(c.limit)
					synctest.Wait()
					if s := stateOf(t, d, honest.ID); !s.Verified {
						t.Errorf("not verified after %v: %s", c.limit, s.Detail)
					}
				})
			})
		}
	}
}

// TestFloodOfUnreachableDomains lets hostile homes name thousands of domains that never answer,
// beside an honest home.
func TestFloodOfUnreachableDomains(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := f.directory(t)
		for home := range 12 {
			for i := range 300 {
				domain := fmt.Sprintf("d%d-%d.example", home, i)
				f.set(func() { f.mute[protocol.VerifyLabel+domain] = true })
				d.Learned(f.add(t, draft(fmt.Sprintf("hostile%d.test", home), i, domain)))
			}
		}
		time.Sleep(time.Minute)
		honest := f.add(t, draft("home.test", 1, "news.example"))
		f.publish(honest)
		d.Learned(honest)
		time.Sleep(30 * time.Second)
		if s := stateOf(t, d, honest.ID); !s.Verified {
			t.Error(s.Detail)
		}
	})
}

// TestConfirmedDuringFlood follows a confirmed issuer while others flood its domain. One answer
// without the token ends nothing, a withdrawn token ends the badge within about a day, and a token
// that comes back is found soon.
func TestConfirmedDuringFlood(t *testing.T) {
	testtier.Long(t)
	for _, exact := range []bool{false, true} {
		t.Run(fmt.Sprint("exact ", exact), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakes()
				d := f.directory(t)
				honest := f.add(t, draft("home.test", 1, "victim.example"))
				f.publish(honest)
				stateAfterCheck(t, d, honest.ID)
				f.flood(t, d, 40, 30, exact)
				const name = protocol.VerifyLabel + "victim.example"
				f.set(func() { f.once[name] = 1 })
				left := func() (n int) { f.set(func() { n = f.once[name] }); return n }
				verified := func() bool { synctest.Wait(); return stateOf(t, d, honest.ID).Verified }
				time.Sleep(20 * time.Hour) // the recheck comes after a day, more or less a tenth
				for range 8 * 60 {
					if time.Sleep(time.Minute); !verified() {
						t.Fatal("one answer without the token ended the badge: ", stateOf(t, d, honest.ID).Detail)
					}
				}
				if left() != 0 {
					t.Fatal("the domain was not asked again")
				}
				f.set(func() { delete(f.txt, name) })
				if time.Sleep(27 * time.Hour); verified() {
					t.Error("a withdrawn token is still shown after 27 hours")
				}
				f.publish(honest)
				time.Sleep(24 * time.Hour)
				if !verified() {
					t.Error("a token that is back was not found: ", stateOf(t, d, honest.ID).Detail)
				}
			})
		})
	}
}
