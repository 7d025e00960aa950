package lease_test

import (
	"testing"

	"mirnode/node/internal/lease"
	"mirnode/store/kv/postgres"
)

func TestTheLogOfAStoredLeaseIsKnown(t *testing.T) {
	const log = "node.test/mir-dev"
	for _, holder := range []postgres.Holder{
		{Shared: postgres.Shared{Log: log}},
		{Settings: "the log " + log + ", node_key 5b1c142ebdc8f8c3, master key 271a413b, submission open"},
	} {
		if got := lease.LogOf(holder); got != log {
			t.Errorf("LogOf(%+v) = %q, want %q", holder, got, log)
		}
	}
}
