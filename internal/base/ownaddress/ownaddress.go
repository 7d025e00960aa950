// Package ownaddress explains why a server may be unable to reach its own domain although everybody else can.
package ownaddress

// Advice names the two usual causes, and the way out of both. Its lines can be joined by spaces.
const Advice = "If the domain works from other networks, the cause is split DNS or a router without hairpin NAT.\n" +
	"Have the node's resolver answer with this server's private address, and add that address to\n" +
	"discovery.allow_ranges. A private zone needs copies of its domain's _mir-key and _mir-verify\n" +
	"records, or the node takes them for withdrawn. The safe way is in /manual/reference/resolver#split-dns"
