// Package federation holds tests of whole federations: processes of the built program behind real
// TLS that are killed, partitioned and restored, with damaged files, full disks and wrong clocks. A
// peer floods them, and other people's libraries read their logs.
//
// What a single part does is tested in its own package. What peers and clients may not do to a
// federation is tested by the conformance suite, which cmd/mir runs against a cluster.
//
// These tests run in real time. Unlike those of gossip/mirror, they cannot use testing/synctest,
// whose clock only advances while every goroutine waits for something inside the test's process:
//
//   - A goroutine that waits on a socket stops that clock, and a node opens its own sockets in four
//     places: the listeners in node/internal/server, the resolver and the guarded client in
//     discovery, and memberlist's transport in gossip. Each would need a setting that replaces it.
//   - The guard against private addresses runs in [net.Dialer.Control], which only a real socket
//     calls. Such a setting would let every outgoing request bypass the guard.
//   - Many tests kill or freeze a process, or run the command line, PostgreSQL or nginx against the
//     nodes. Other processes share neither the clock nor a network in memory.
//
// Put a test that is only about the order of events into gossip/mirror, or into gossip/sim.
package federation
