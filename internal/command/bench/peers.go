//go:build peers

package bench

import (
	"mirnode/bench"
	"mirnode/internal/testkit/benchpeers"
)

// peers are the systems that are measured beside the node.
var peers = &bench.Peers{OpenLog: benchpeers.OpenLog, OpenTable: benchpeers.OpenTable}
