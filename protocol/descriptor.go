package protocol

import (
	"crypto/ed25519"
	"net/netip"
	"strconv"
	"strings"
	"time"
)

// MaxDescriptorLife bounds how long a descriptor is valid.
const MaxDescriptorLife = 366 * 24 * time.Hour

// Descriptor is a node's signed description of itself: its URL and the key that signs its log.
// Peers publish and forward the one with the highest Sequence. It must not be changed.
type Descriptor struct {
	Domain string // of the node, in lower case
	URL    string // https://host or https://host:port without a trailing slash, the host a domain in lower case
	// host:port of the hint channel, the host a domain in lower case or an IP address; "" for none
	Gossip    string
	Origin    Origin // the log, of the same domain and network
	LogKey    ed25519.PublicKey
	Sequence  uint64    // from 1 to 2^53-1; increases with each descriptor of a domain
	Issued    time.Time // UTC, in whole milliseconds; the signing key must be valid at this time
	ExpiresAt time.Time // after Issued, by at most MaxDescriptorLife

	statement
}

var descriptorShape = shape{
	what: "a node descriptor", version: "mirNode",
	required: []string{
		"mirNode", "domain", "network", "url", "origin", "logKey", "sequence", "issuedAt", "expires",
		"keyFingerprint", "sig",
	},
	optional: []string{"gossip"},
}

// ParseDescriptor parses a node descriptor. It verifies neither the signature nor the validity
// period. The error is an [*Error] with [InvalidSchema].
func ParseDescriptor(data []byte) (*Descriptor, error) {
	r, err := readStatement(data, &descriptorShape)
	if err != nil {
		return nil, err
	}
	d := &Descriptor{
		Domain: r.domain("domain"), URL: r.text("url"), LogKey: r.publicKey("logKey"), Sequence: r.count("sequence"),
		Issued: r.moment("issuedAt"), ExpiresAt: r.moment("expires"), statement: r.signed(),
	}
	if !IsNodeURL(d.URL) {
		r.fail("a node's URL is https:// and a domain in lower case, optionally with a port, and nothing else",
			"url %s is not a node's URL", quote(d.URL))
	}
	if r.has("gossip") {
		if d.Gossip = r.text("gossip"); !IsGossipAddress(d.Gossip) {
			r.fail("", "gossip %s is not a host and port", quote(d.Gossip))
		}
	}
	origin, err := ParseOrigin(r.text("origin"))
	if err != nil || origin.Domain != d.Domain || origin.Network != d.network {
		r.fail("", "origin does not name a log of the node's domain and network")
	}
	d.Origin = origin
	if life := d.ExpiresAt.Sub(d.Issued); life <= 0 || life > MaxDescriptorLife {
		r.fail("", "expires must be after issuedAt, by at most %v", MaxDescriptorLife)
	}
	if err := r.err(); err != nil {
		return nil, err
	}
	if err := d.seal(d, r.root.Literal()); err != nil {
		return nil, err
	}
	return d, nil
}

// IsNodeURL reports whether s can be a descriptor's URL. It accepts no user, path, query or fragment, and one form
// of each URL.
func IsNodeURL(s string) bool {
	host, ok := strings.CutPrefix(s, "https://")
	if !ok {
		return false
	}
	host, port, given := strings.Cut(host, ":")
	return validLowerDomain(host) && (!given || validPort(port))
}

// IsGossipAddress reports whether s can be a descriptor's Gossip: a domain in lower case or an IP address as
// RFC 5952 writes it, and a port.
func IsGossipAddress(s string) bool {
	if a, err := netip.ParseAddrPort(s); err == nil {
		return a.Port() != 0 && a.Addr().Zone() == "" && a.String() == s
	}
	host, port, _ := strings.Cut(s, ":")
	return validLowerDomain(host) && validPort(port)
}

func validPort(s string) bool {
	n, err := strconv.ParseUint(s, 10, 16)
	return err == nil && n > 0 && strconv.FormatUint(n, 10) == s
}

func (d *Descriptor) write(w *memberWriter) {
	w.text("domain", d.Domain)
	w.time("expires", d.ExpiresAt)
	if d.Gossip != "" {
		w.text("gossip", d.Gossip)
	}
	w.time("issuedAt", d.Issued)
	w.text("keyFingerprint", d.keyFingerprint)
	w.text("logKey", EncodePublicKey(d.LogKey))
	w.number("mirNode", 1)
	w.text("network", string(d.network))
	w.text("origin", d.Origin.String())
	w.number("sequence", d.Sequence)
	w.signature()
	w.text("url", d.URL)
}

// Kind returns [KindDescriptor].
func (d *Descriptor) Kind() Kind { return KindDescriptor }

// Signer returns the node's domain and the fingerprint of its key.
func (d *Descriptor) Signer() (domain, fingerprint string) { return d.Domain, d.keyFingerprint }

// IssuedAt returns Issued.
func (d *Descriptor) IssuedAt() time.Time { return d.Issued }

// Valid reports whether the descriptor is valid at a time: from Issued less [ClockSkew] until
// ExpiresAt.
func (d *Descriptor) Valid(at time.Time) bool {
	return !at.Before(d.Issued.Add(-ClockSkew)) && at.Before(d.ExpiresAt)
}

// DescriptorDraft is a descriptor that is not signed yet. The domain and the network are those of
// the origin.
type DescriptorDraft struct {
	Origin    Origin
	URL       string
	Gossip    string // "" for none
	LogKey    ed25519.PublicKey
	Sequence  uint64
	Issued    time.Time // truncated to milliseconds, as ExpiresAt is
	ExpiresAt time.Time
}

// Sign signs the descriptor. The result depends only on the draft and the key. The error is an
// [*Error], for a draft that breaks the bounds of [Descriptor] or an invalid key.
func (d DescriptorDraft) Sign(key ed25519.PrivateKey) (*Descriptor, error) {
	fingerprint, err := signingFingerprint(key)
	if err != nil {
		return nil, err
	}
	return ParseDescriptor(signStatement(&Descriptor{
		Domain: d.Origin.Domain, URL: d.URL, Gossip: d.Gossip, Origin: d.Origin, LogKey: d.LogKey,
		Sequence: d.Sequence, Issued: d.Issued, ExpiresAt: d.ExpiresAt,
		statement: statement{network: d.Origin.Network, keyFingerprint: fingerprint},
	}, key))
}
