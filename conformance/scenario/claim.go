package scenario

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/rand"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"mirnode/protocol"
)

// claimArgs are the members of "claim".
type claimArgs struct {
	// The name by which later steps refer to the claim.
	As string `json:"as"`
	// The short name of one of the case's domains, or a full domain name.
	Domain string `json:"domain,omitzero"`
	// The name of a key. The default is the first key that the domain published, or else alpha. A
	// peer's name stands for the key that the peer publishes.
	Key string `json:"key,omitzero"`
	// The name of a different key to sign with. The claim still has the fingerprint of "key".
	SignWith string `json:"signWith,omitzero"`
	// Members to set before signing.
	Set map[string]any `json:"set,omitzero"`
	// Members to remove before signing.
	Remove []string `json:"remove,omitzero"`
	// Members to set after signing.
	Tamper map[string]any `json:"tamper,omitzero"`
	// Members to remove after signing.
	Strip []string `json:"strip,omitzero"`
	// Pairs of old and new text. Each old text must occur in the finished claim, and is replaced
	// once.
	Replace [][2]string `json:"replace,omitzero"`
	// Writes the claim on several lines, with its members in reverse order.
	Pretty bool `json:"pretty,omitzero"`
}

// makeClaim creates a claim and signs it in the specification's canonical form. The result is the
// claim's text, with the parts id, sigHash, sig, record, domain, subject, timestamp, type,
// fingerprint and canonical. Invalid claims are signed too, as long as they can be encoded.
func makeClaim(_ context.Context, p *play, args *claimArgs) error {
	members, key := p.claimMembers(args)
	maps.Copy(members, args.Set)
	for _, name := range args.Remove {
		delete(members, name)
	}
	canonical, err := canonicalBytes(members)
	if err != nil {
		return fmt.Errorf("%w: %w", errSteps, err)
	}
	if args.SignWith != "" {
		key = p.key(args.SignWith)
	}
	sig := base64.RawURLEncoding.EncodeToString(ed25519.Sign(key, canonical))
	members["sig"] = sig
	maps.Copy(members, args.Tamper)
	for _, name := range args.Strip {
		delete(members, name)
	}
	raw, err := writeClaim(members, args.Pretty)
	if err != nil {
		return fmt.Errorf("%w: %w", errSteps, err)
	}
	for _, pair := range args.Replace {
		if !bytes.Contains(raw, []byte(pair[0])) {
			return fmt.Errorf("%w: replace: %q does not occur in %s", errSteps, pair[0], shorten(string(raw)))
		}
		raw = bytes.Replace(raw, []byte(pair[0]), []byte(pair[1]), 1)
	}
	return p.make(args.As, claimObject(raw, canonical, members))
}

// claimMembers returns the default members of a claim, and the key that they name.
func (p *play) claimMembers(args *claimArgs) (map[string]any, ed25519.PrivateKey) {
	domain := p.fullName(cmp.Or(args.Domain, "d1"))
	key := p.signingKey(cmp.Or(args.Key, p.domainKey[strings.ToLower(domain)], "alpha"))
	subject := make([]byte, 32)
	_, _ = rand.Read(subject) // never fails
	now, _ := p.instant("now")
	return map[string]any{
		"mir": json.Number("1"), "type": "mir.transaction.completed", "domain": domain,
		"subject": hex.EncodeToString(subject), "timestamp": now,
		"keyFingerprint": protocol.Fingerprint(publicOf(key)), "metadata": map[string]any{"n": p.unique},
	}, key
}

// canonicalBytes returns what is signed: the protocol's canonical form, or the sorted members of a
// claim that has none.
func canonicalBytes(members map[string]any) ([]byte, error) {
	raw, err := writeJSON(members)
	if err != nil {
		return nil, err
	}
	if draft, err := protocol.ParseDraft(raw); err == nil {
		return draft.Canonical()
	}
	return raw, nil
}

// writeClaim writes the finished claim: in canonical order, or with white space and reversed
// members.
func writeClaim(members map[string]any, pretty bool) ([]byte, error) {
	if !pretty {
		return writeJSON(members)
	}
	var b strings.Builder
	b.WriteString("{\n")
	names := slices.Sorted(maps.Keys(members))
	slices.Reverse(names)
	for i, name := range names {
		v, err := writeJSON(members[name])
		if err != nil {
			return nil, err
		}
		comma := ","
		if i == len(names)-1 {
			comma = ""
		}
		fmt.Fprintf(&b, "  %q : %s%s\n", name, v, comma)
	}
	b.WriteString("}")
	return []byte(b.String()), nil
}

// claimObject returns the claim with its parts.
func claimObject(raw, canonical []byte, members map[string]any) *object {
	o := &object{text: string(raw), parts: map[string]string{"canonical": string(canonical)}}
	for part, name := range map[string]string{"sig": "sig", "domain": "domain", "subject": "subject",
		"timestamp": "timestamp", "type": "type", "fingerprint": "keyFingerprint"} {
		o.parts[part], _ = members[name].(string)
	}
	o.parts["sigHash"] = hashOf(o.parts["sig"])
	o.parts["id"] = "claim_" + o.parts["sigHash"]
	if c, err := protocol.ParseClaim(raw); err == nil {
		o.parts["record"] = fmt.Sprintf("%x", c.RecordHash())
	}
	return o
}
