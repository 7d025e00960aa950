package proof

import (
	"fmt"
	"time"

	"mirnode/client"
	"mirnode/protocol"
	"mirnode/translog"
)

// Options are the requirements for an answer. Only Keys is required.
type Options struct {
	Keys Keys
	// Retired is asked about signatures by keys that Keys does not return. It may be nil.
	Retired RetiredKeys
	// Network is the network whose logs count; "" means production. A home signs the logs of all
	// its networks with one key, and assertions in a test network must not count elsewhere.
	Network protocol.Network
	// Log, if it is not "", is the name of the log that the key belongs to, as in a verifier key.
	// It overrides Network. Another epoch of the log also counts, and is reported as open.
	Log string
	// Cosigners must all have cosigned each checkpoint of the answer's receipts.
	Cosigners []Cosigner
	// Policy, if it is not nil, must be satisfied by each checkpoint of the answer's receipts.
	Policy *translog.Policy
	// Latest returns a node's newest record of an issuer; nil means that no node is asked. The
	// record is not trusted: the home's signature decides.
	Latest func(issuerID string) ([]byte, error)
	// Indexes may have a proof from the index for an assertion, by its ID, as
	// [client.Client.AssertionIndexProof] returns it and [Saved] keeps it. It sets [Verified.NotRevokedAt].
	Indexes map[string]*client.IndexProof
	// Evidence, unless it is nil, has the issuer's domain asked which keys it vouches for, and sets
	// [Verified.Decided]. It has the endorsements and the domain's notices, as [Saved] keeps them.
	Evidence []string
	// Domains looks up the issuer's domain, and the expiries of the home's keys. If it is nil, no key of the
	// home counts as expired, and a domain is confirmed only if it publishes one of the issuer's keys.
	Domains Domains
}

// Cosigner finds the cosignatures of one node: see translog.Checkpoint's Cosigners. A node with a
// new log epoch cosigns under another name with the same key. It is still one Cosigner, whose Find
// looks for both names.
type Cosigner struct {
	Name string // the name of its log
	Find func(translog.Checkpoint) []translog.Cosignature
}

// log checks that the issuer's home and network are those that are expected.
func (c *check) log() error {
	issuer := c.verified.Issuer
	if c.options.Log != "" {
		want, err := protocol.ParseOrigin(c.options.Log)
		if err != nil {
			return err
		}
		if want.Domain != issuer.Home || want.Network != issuer.Network() {
			return &protocol.Error{Code: protocol.KeyNotFound,
				Message: "the key was given for the log " + c.options.Log + ", but this is from the node " +
					issuer.Home + " in the network " + string(issuer.Network()),
				Hint: "Give the key of that node, with the name of its log in that network."}
		}
		c.epoch = want.Epoch
		return nil
	}
	want := c.options.Network
	if want == "" {
		want = protocol.Production
	}
	if issuer.Network() != want {
		return &protocol.Error{Code: protocol.InvalidSchema,
			Message: "this is from the " + string(issuer.Network()) + " network, not from " + string(want) +
				": assertions there do not count here",
			Hint: "If you meant that network, use --network " + string(issuer.Network()) + "."}
	}
	c.epoch = 1
	return nil
}

// cosigned requires the cosignatures of a checkpoint, and records the latest time at which each
// cosigner saw one. It returns the cosignatures of the policy's witnesses.
func (c *check) cosigned(what string, checkpoint translog.Checkpoint) ([]translog.Cosignature, error) {
	for _, cosigner := range c.options.Cosigners {
		found := cosigner.Find(checkpoint)
		if len(found) == 0 {
			return nil, &protocol.Error{Code: protocol.InvalidSignature, Message: "the checkpoint in the receipt of " +
				what + " is not cosigned by " + cosigner.Name,
				Hint: "Wait until a minute after the record was written, then get the answer again from a node that " +
					"mirrors the home's log. The home may be showing you a log that it shows nobody else."}
		}
		if c.witnessed == nil {
			c.witnessed = make(map[string]time.Time)
		}
		if at := found[0].Time; at.After(c.witnessed[cosigner.Name]) {
			c.witnessed[cosigner.Name] = at
		}
	}
	return witnessesOf(c.options.Policy, what, checkpoint)
}

// witnessesOf checks the checkpoint of a receipt against a policy, which may be nil, and returns the
// cosignatures of the policy's witnesses.
func witnessesOf(policy *translog.Policy, what string, checkpoint translog.Checkpoint) ([]translog.Cosignature, error) {
	if policy == nil {
		return nil, nil
	}
	found, err := policy.Check(checkpoint)
	if err == nil {
		return found, nil
	}
	refusal := &protocol.Error{Code: protocol.InvalidSignature, Message: fmt.Sprintf("the receipt of %s: %v", what, err)}
	if !policy.HasQuorum(checkpoint) {
		refusal.Hint = "Witnesses cosign every few minutes, and only if the log's operator has asked them to. Get " +
			"the answer again later, from the log's own node."
	}
	return nil, refusal
}

// compareLatest compares the issuer's record with the newest one that a node has, and returns what
// stays open about it.
func (c *check) compareLatest() (open string) {
	v := &c.verified
	if c.options.Latest == nil {
		return fmt.Sprintf("that this is the issuer's newest record (it is number %d, of %s): a later one may "+
			"rename it, end its badge, or revoke the key",
			v.Issuer.Sequence, v.Issuer.Issued.Format(time.RFC3339))
	}
	latest, err := c.latest()
	if err != nil {
		return fmt.Sprintf("that this is the issuer's newest record, number %d of %s; the node that was asked for "+
			"it has no valid one: %v",
			v.Issuer.Sequence, v.Issuer.Issued.Format(time.RFC3339), err)
	}
	v.Latest = latest
	open = fmt.Sprintf("that the issuer's record is the newest: it is number %d, of %s, and the node asked has "+
		"number %d", v.Issuer.Sequence, v.Issuer.Issued.Format(time.RFC3339), latest.Sequence)
	if latest.Sequence <= v.Issuer.Sequence {
		return open
	}
	at := latest.Issued.Format(time.RFC3339)
	if key, _ := latest.Key(v.Key.Fingerprint); v.Key.RevokedAt.IsZero() && !key.RevokedAt.IsZero() {
		c.changed("the issuer revoked the key that signed this, at %s by its home's clock",
			key.RevokedAt.Format(time.RFC3339))
		if !key.CompromisedAt.IsZero() {
			c.changed("the issuer or its home reports that others may have had that key since %s",
				key.CompromisedAt.Format(time.RFC3339))
			v.Compromised = v.Compromised || c.compromised(key)
		}
	}
	if latest.Status != v.Issuer.Status || latest.VerifiedBy != v.Issuer.VerifiedBy ||
		latest.Domain != v.Issuer.Domain {
		c.changed("the issuer's badge changed: it was %s, and is %s by the record of %s",
			badge(v.Issuer), badge(latest), at)
	}
	if latest.Name != v.Issuer.Name {
		c.changed("the issuer's name changed, by the record of %s", at)
	}
	return open
}

// latest fetches the issuer's newest record, and verifies it.
func (c *check) latest() (*protocol.Issuer, error) {
	v := &c.verified
	data, err := c.options.Latest(v.Issuer.ID)
	if err != nil {
		return nil, err
	}
	latest, err := protocol.ParseIssuer(data)
	if err != nil {
		return nil, err
	}
	if err := c.statement("it", latest); err != nil {
		return nil, err
	}
	if latest.ID == v.Issuer.ID && latest.Network() == v.Issuer.Network() && latest.Sequence <= v.Issuer.Sequence {
		return latest, nil
	}
	if err := latest.Follows(v.Issuer); err != nil {
		return nil, err
	}
	return latest, nil
}

// badge describes an issuer's status.
func badge(i *protocol.Issuer) string {
	switch i.VerifiedBy {
	case protocol.ByDomain:
		return string(i.Status) + " (domain " + i.Domain + ")"
	case protocol.ByActivity:
		return string(i.Status) + " (activity)"
	}
	return string(i.Status)
}
