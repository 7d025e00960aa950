// Package conformance runs the whole conformance suite against our own nodes, in virtual time.
//
// The scripts of cmd/mir run the core of the suite and a few faults with real processes and sockets.
// The soak runs these tests that way too, with all cases in a single cluster.
package conformance
