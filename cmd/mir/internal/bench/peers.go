//go:build peers

package bench

import (
	"mirnode/cmd/internal/bench"
	"mirnode/cmd/internal/bench/benchpeers"
)

// peers are the systems that are measured beside the node.
var peers = &bench.Peers{OpenLog: benchpeers.OpenLog, OpenTable: benchpeers.OpenTable}
