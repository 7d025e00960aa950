// Package federation holds tests of whole federations: nodes behind real TLS that are killed,
// partitioned and restored, with damaged files, full disks and wrong clocks. A peer floods them, and
// other people's libraries read their logs.
//
// What a single part does is tested in its own package. What peers and clients may not do to a
// federation is tested by the conformance suite, which test/conformance runs against our nodes.
//
// Write a test with bubble.Test, which runs the nodes and the commands in virtual time. The soak runs
// the same tests with real processes and sockets. Only a test that needs another program, such as
// PostgreSQL, nginx or BIND, or that measures a process, always runs in real time.
//
// Put a test that is only about the order of events into gossip/mirror, or into gossip/sim.
package federation
