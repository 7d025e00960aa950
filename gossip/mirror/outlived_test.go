package mirror_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/gossip/mirror"
)

// oldKeys says that every key is old enough to erase, until it is disowned.
type oldKeys struct{ disowned bool }

func (*oldKeys) Reaches(context.Context, string, string, string, time.Time) (reaches, known bool, _ error) {
	return true, true, nil
}

func (k *oldKeys) Disowned(string, string) bool { return k.disowned }

func TestANewcomerWaitsForTheReportThatSavedAClaim(t *testing.T) {
	for _, reported := range []bool{true, false} {
		synctest.Test(t, func(t *testing.T) {
			w := newWorld(t)
			stray, holder := w.node("node1.test"), w.node("holder.test")
			w.domains.publish("node1.test", public("node1.test"), public("owner"))
			record := claimOf(t, "node1.test", "owner", 1)
			holder.takes(record)
			stray.logsErasure(record, "node1.test")
			w.clock.move(2 * time.Hour)

			keys := &oldKeys{}
			late := w.node("late.test", func(o *mirror.Options) { o.KeyAges = keys })
			late.pull(holder, holder.origin)
			late.pull(stray, stray.origin)
			late.holds(record)
			keys.disowned = reported
			w.clock.move(time.Hour + time.Minute)
			late.retry()
			if got := late.erased(record); got == reported {
				t.Errorf("with a report (%t), the claim is erased: %t, want %t", reported, got, !reported)
			}
		})
	}
}
