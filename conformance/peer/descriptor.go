package peer

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mirnode/conformance/vectors"
	"mirnode/protocol"
)

// lentAddress, as a plan's descriptor, makes the peer the correct node of another domain, which no
// node has admitted. Unlike the invalid descriptors, it lasts for the whole run.
const lentAddress = "lent-address"

// withoutSRV, as a plan's descriptor, gives the peer a valid descriptor but no SRV record.
const withoutSRV = "without-srv"

// descriptors are the invalid descriptors that a peer can serve, by name: what is changed in the
// draft, and who signs. A network is changed to one that is not the peer's.
var descriptors = map[string]struct { // never changed
	change func(p *Peer, d *protocol.DescriptorDraft)
	// members are set after that, for faults that a draft cannot have.
	members func(d *protocol.DescriptorDraft) map[string]any
	signer  string // a name, for another key than the peer's; "": the peer's
	raw     string // served unchanged instead of a descriptor
}{
	"expired": {change: func(p *Peer, d *protocol.DescriptorDraft) {
		d.Issued, d.ExpiresAt = p.now().Add(-descriptorAge), p.now().Add(-10*time.Minute)
	}},
	"future": {change: func(p *Peer, d *protocol.DescriptorDraft) {
		d.Issued, d.ExpiresAt = p.now().Add(2*time.Hour), p.now().Add(3*time.Hour)
	}},
	"other-network": {change: func(_ *Peer, d *protocol.DescriptorDraft) {
		d.Origin.Network = otherNetwork(d.Origin.Network)
	}},
	"other-domain": {change: func(_ *Peer, d *protocol.DescriptorDraft) {
		d.Origin.Domain = "other." +
			d.Origin.Domain
	}},
	"wrong-signer": {signer: "stranger"},
	"expired-key":  {signer: expiredSigner},
	"forged": {signer: "stranger", members: func(d *protocol.DescriptorDraft) map[string]any {
		return map[string]any{"keyFingerprint": vectors.Fingerprint(d.LogKey)}
	}},
	"long-lived": {members: func(d *protocol.DescriptorDraft) map[string]any {
		return map[string]any{"expires": d.Issued.AddDate(1, 0, 3).UTC().Format("2006-01-02T15:04:05.000Z")}
	}},
	"foreign-log": {members: func(d *protocol.DescriptorDraft) map[string]any {
		return map[string]any{"origin": "other." + d.Origin.String()}
	}},
	"other-network-log": {members: func(d *protocol.DescriptorDraft) map[string]any {
		origin := d.Origin
		origin.Network = otherNetwork(origin.Network)
		return map[string]any{"origin": origin.String()}
	}},
	"url-with-path": {members: func(d *protocol.DescriptorDraft) map[string]any {
		return map[string]any{"url": d.URL + "/node"}
	}},
	"url-without-tls": {members: func(d *protocol.DescriptorDraft) map[string]any {
		return map[string]any{"url": strings.Replace(d.URL, "https:", "http:", 1)}
	}},
	"url-with-user": {members: func(d *protocol.DescriptorDraft) map[string]any {
		return map[string]any{"url": strings.Replace(d.URL, "//", "//user@", 1)}
	}},
	"sequence-zero": {members: func(*protocol.DescriptorDraft) map[string]any {
		return map[string]any{"sequence": 0}
	}},
	"other-log-key": {change: func(p *Peer, d *protocol.DescriptorDraft) {
		d.LogKey = vectors.Key("1", "log key "+p.domain).Public().(ed25519.PublicKey)
	}},
	// An earlier one than the first that the peer served, with another URL, as if from before the node
	// moved. Nodes would refuse another log key for a different reason.
	"older": {change: func(p *Peer, d *protocol.DescriptorDraft) {
		d.Sequence, d.Issued = 1, p.now().Add(-descriptorAge)
		d.URL = "https://" + strings.Replace(p.domain, "peer-", "moved-", 1)
	}},
	"garbage":  {raw: `{"mirNode":1,"domain":`},
	"unsigned": {raw: `{"mirNode":1}`},
}

// Descriptors returns the names of invalid descriptors.
func Descriptors() []string { return slices.Sorted(maps.Keys(descriptors)) }

// Sequence returns the highest sequence number that [Peer.SetDescriptor] has used.
func (p *Peer) Sequence() uint64 {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.sequence
}

// SetDescriptor makes the descriptor that is served from now on: a valid one (""), or one of
// Descriptors. Each has a higher sequence than the one before, except the older one.
func (p *Peer) SetDescriptor(name string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	wrong, ok := descriptors[name]
	if name != "" && !ok {
		return fmt.Errorf("there is no descriptor %q: it can be %s", name, strings.Join(Descriptors(), ", "))
	}
	if wrong.raw != "" {
		p.descriptor = []byte(wrong.raw)
		return nil
	}
	p.sequence++
	now := p.now()
	draft := protocol.DescriptorDraft{
		Origin: p.origin, URL: fmt.Sprintf("https://%s:%d", p.domain, p.names.HTTPS().Port()),
		LogKey:   p.key.Public().(ed25519.PublicKey),
		Sequence: p.sequence, Issued: now, ExpiresAt: now.Add(descriptorLife),
	}
	if wrong.change != nil {
		wrong.change(p, &draft)
	}
	key := p.key
	if wrong.signer != "" {
		key = vectors.Key("1", wrong.signer+" "+p.domain)
	}
	d, err := draft.Sign(key)
	if err != nil {
		return err
	}
	p.descriptor = d.Raw()
	if wrong.members != nil {
		p.descriptor, err = signAgain(d.Canonical(), wrong.members(&draft), key)
	}
	return err
}

// signAgain changes members of an unsigned descriptor, and signs it without validating it.
func signAgain(unsigned []byte, changes map[string]any, key ed25519.PrivateKey) ([]byte, error) {
	var members map[string]any
	if err := json.Unmarshal(unsigned, &members); err != nil {
		return nil, err
	}
	maps.Copy(members, changes)
	canonical, err := json.Marshal(members)
	if err != nil {
		return nil, err
	}
	members["sig"] = vectors.Base64URL(ed25519.Sign(key, canonical))
	return json.Marshal(members)
}

func otherNetwork(than protocol.Network) protocol.Network {
	if than == protocol.Production {
		return protocol.Staging
	}
	return protocol.Production
}
