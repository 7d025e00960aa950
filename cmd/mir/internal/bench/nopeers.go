//go:build !peers

package bench

import "mirnode/cmd/internal/bench"

// peers is nil in the program that is shipped, which has no use for their code.
var peers *bench.Peers
