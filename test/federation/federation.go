// Package federation holds tests of whole federations: processes of the built program behind real
// TLS that are killed, partitioned and restored, with damaged files, full disks and wrong clocks. A
// peer floods them, and other people's libraries read their logs.
//
// What a single part does is tested in its own package. What peers and clients may not do to a
// federation is tested by the conformance suite, which cmd/mir runs against a cluster.
package federation
