package issuers_test

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
)

const namedHome = "named.test"

// distantDNS takes half a second for each answer.
type distantDNS struct{ *fakes }

func (f distantDNS) TXT(ctx context.Context, name string) ([]string, error) {
	time.Sleep(time.Second / 2)
	return f.fakes.TXT(ctx, name)
}

// newcomer returns a running directory whose operator has named namedHome.
func (f *fakes) newcomer(t *testing.T) *issuers.Directory {
	t.Helper()
	return runDirectory(t, issuers.Options{
		Store: f, DNS: distantDNS{f}, Keys: f, Home: ownDomain, Named: func(home string) bool { return home == namedHome },
	})
}

// logIssuers has a home log issuers whose domains publish their tokens. The pattern gets their numbers.
func (f *fakes) logIssuers(t *testing.T, d *issuers.Directory, home, pattern string, count int) (ids []string) {
	t.Helper()
	for i := range count {
		one := draft(home, i, fmt.Sprintf(pattern, i))
		one.Name = fmt.Sprintf("Desk %x", protocol.DomainToken(home, one.Domain, one.Nonce)[20:28])
		record := f.add(t, one)
		f.publish(record)
		d.Learned(record)
		ids = append(ids, record.ID)
	}
	return ids
}

func TestPaceOfFirstChecks(t *testing.T) {
	for _, c := range []struct {
		name, home, pattern string
		count               int
		least, most         int           // domains that have been asked after a minute
		takes               time.Duration // for all, according to the budgets
	}{
		{"a named home", namedHome, "desk%d.example", 1_100, 1_100, 1_100, 20 * time.Second},
		{"another home", "other.test", "desk%d.example", 200, 85, 90, 170 * time.Second},
		{"a named home at one registrable domain", namedHome, "desk%d.victim.example", 50, 5, 5, 450 * time.Minute},
	} {
		t.Run(c.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				f := newFakes()
				d := f.newcomer(t)
				f.logIssuers(t, d, c.home, c.pattern, c.count)
				waiting, about := d.Waiting()
				if waiting != c.count || about < c.takes*8/10 || about > c.takes*12/10 {
					t.Errorf("at first, Waiting() = %d, %v, want %d, about %v", waiting, about, c.count, c.takes)
				}
				time.Sleep(time.Minute)
				synctest.Wait()
				asked := 0
				f.set(func() { asked = len(f.asked) })
				if asked < c.least || asked > c.most {
					t.Errorf("%d domains were asked in a minute, want %d to %d", asked, c.least, c.most)
				}
				if waiting, _ := d.Waiting(); waiting != c.count-asked {
					t.Errorf("after a minute, %d domains wait, want %d", waiting, c.count-asked)
				}
			})
		})
	}
}

func TestNamedHomeIsBoundedAndDelaysNobody(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFakes()
		d := runDirectory(t, issuers.Options{
			Store: f, DNS: f, Keys: f, Home: ownDomain, Named: func(home string) bool { return home == namedHome },
		})
		f.logIssuers(t, d, namedHome, "desk%d.example", 400)
		time.Sleep(2 * time.Second)
		other := f.logIssuers(t, d, "other.test", "news%d.example", 1)[0]
		if !stateAfterCheck(t, d, other).Verified {
			t.Error("another home's issuer waits for those of the named home, want it checked at once")
		}
		if waiting, _ := d.Waiting(); waiting < 200 {
			t.Errorf("%d of 400 domains wait after two seconds, want at least 200", waiting)
		}
	})
}

func TestCheckFirst(t *testing.T) {
	for _, pattern := range []string{"desk%d.example", "desk%d.shared.example"} {
		synctest.Test(t, func(t *testing.T) {
			f := newFakes()
			d := f.newcomer(t)
			ids := f.logIssuers(t, d, "other.test", pattern, 60)
			synctest.Wait()
			d.CheckFirst(ids[59])
			time.Sleep(2 * time.Second)
			first, other := stateOf(t, d, ids[59]).Verified, stateOf(t, d, ids[58]).Verified
			if !first || other {
				t.Errorf("at %s, the urgent issuer is verified: %t, and the one before it: %t, want only the urgent one",
					pattern, first, other)
			}
		})
	}
}
