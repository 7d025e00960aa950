package issuers_test

import (
	"testing"
	"testing/synctest"
	"time"

	"mirnode/protocol"
)

func TestADormantDomainIsAskedDaily(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const name, days = protocol.VerifyLabel + "news.example", 24 * time.Hour
		f := newFakes()
		issuer := f.add(t, draft("home.test", 1, "news.example"))
		f.publish(issuer)
		stateAfterCheck(t, f.directory(t), issuer.ID)
		f.set(func() { f.txt[name] = nil })
		time.Sleep(2 * days) // the node now looks for the token every hour
		f.set(func() { f.silent[name] = true })
		time.Sleep(8 * days)
		before := f.count(name)
		time.Sleep(5 * days)
		if got := f.count(name) - before; got != 5 {
			t.Errorf("the domain was asked %d times in five days, want 5", got)
		}
	})
}
