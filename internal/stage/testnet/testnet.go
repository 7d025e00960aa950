// Package testnet stands in for the internet around nodes under test: a DNS server, and an HTTPS
// server with certificates of an authority of its own. It imports no package of the node, and
// shares no code with it, so that a bug of the node cannot hide behind the same one here.
//
// Network.Publish puts a domain in force, and all later answers follow it: keys in either channel,
// or faults (error codes, silence, delays, redirects, broken documents, bad certificates). The
// servers count the queries for each domain, so that a test can see whether a node caches.
package testnet

import (
	"encoding/json"
	"net/netip"
	"time"
)

// Channels in which a key is published.
const (
	DNS       = "dns"
	WellKnown = "well-known"
)

// Domain is what one domain publishes. The zero Domain exists (it has an address) and has no keys.
type Domain struct {
	// TTL is in seconds, of its records and as max-age of its documents. Zero forbids caching.
	TTL  int
	Keys []Key
	// Records are further records, each a line of a zone file, usually without a TTL:
	// `_mir-key TXT "mir-key=" "…"`. Names are relative to the domain.
	Records []string
	// Texts are further TXT values by full name, in any case, at or below the domain.
	Texts map[string][]string
	// Document replaces the document that is made from Keys.
	Document *Document
	// Documents are further documents by path. One at the well-known path wins over Document. A host
	// below the domain has those at "//host/path" alone.
	Documents map[string]Document
	// Rcode answers every question about the domain's names with a code such as "SERVFAIL".
	// "BLOCKED" is NXDOMAIN with the extended error 15, as from a filtering resolver.
	Rcode string
	// RcodeOf does so for one name: "_mir-key" (relative to the domain; "@" is the domain).
	RcodeOf map[string]string
	// DNSDelay delays every DNS answer, by 30 seconds at most.
	DNSDelay time.Duration
	// DropDNS leaves questions at _mir-key unanswered, as a dead server does; the domain's address is
	// still answered.
	DropDNS bool
	// Truncate answers over UDP with the TC bit alone, so that a resolver must ask over TCP.
	Truncate bool
	// Certificate is "" for a valid one, or "self-signed", "other-name", "expired".
	Certificate string
	// Addresses are those of its A and AAAA records; nil: Options.Address; empty: none.
	Addresses []netip.Addr
}

// Key is a key as a domain publishes it. Nothing is checked, so that invalid ones can be published.
type Key struct {
	Public      string   // base64url, as in both channels
	Fingerprint string   // hex
	Algorithm   string   // "": Ed25519
	Channels    []string // nil: both
	// Created and Expires are the members' JSON values in the document; nil leaves them out.
	Created, Expires json.RawMessage `json:",omitzero"`
}

// Document is an HTTP answer.
type Document struct {
	Status      int    // 0: 200
	ContentType string // "": application/json; "none": no Content-Type
	Headers     map[string]string
	Location    string // HTTPS_PORT in it becomes the HTTPS server's port
	Body        string
	Delay       time.Duration // before the first byte; 30 seconds at most
	DripEvery   time.Duration // pause after each byte of the body; 0: the body is sent at once
	Hang        bool          // never answer, and leave the connection open
	Close       bool          // close the connection without an answer
}

// Counts are the queries for a domain and the names below it.
type Counts struct {
	DNS   int // TXT questions at _mir-key; a datagram that is sent again counts once
	HTTPS int // requests over HTTPS
	Plain int // requests in clear text at the same port; they are answered too, so that they show
}
