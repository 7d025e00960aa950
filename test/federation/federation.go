// Package federation holds tests of whole federations: processes of the built program behind real
// TLS that are killed, partitioned and restored, with damaged files, full disks and wrong clocks. A
// peer floods them, and other people's libraries read their logs.
//
// What a single part does is tested in its own package. What peers and clients may not do to a
// federation is tested by the conformance suite, which cmd/mir runs against a cluster.
//
// These tests run in real time. Unlike those of test/restart, they cannot use testing/synctest: many of
// them kill or freeze a process, or run the command line or nginx against the nodes. Other processes
// share neither a bubble's clock nor a network in memory.
//
// Put a test that is only about the order of events into gossip/mirror, or into gossip/sim.
package federation
