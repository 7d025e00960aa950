package proof

import (
	"crypto/ed25519"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
	"mirnode/translog"
)

// RetiredKeys is evidence about keys that a node's domain no longer publishes. Such a key may have
// been stolen, so it counts only for the part of a log that somebody vouches for.
type RetiredKeys interface {
	// Keys returns the keys that signed the logs of a domain, according to those who vouch.
	Keys(domain string) ([]ed25519.PublicKey, error)
	// Vouchers returns the domains of the nodes that vouch for a checkpoint under a key. It returns
	// none if the evidence is not sufficient.
	Vouchers(key ed25519.PublicKey, checkpoint translog.Checkpoint) ([]string, error)
}

// errUnpublished reports a checkpoint that no known key signed.
var errUnpublished = fmt.Errorf("%w: its key is no longer published, or never was", translog.ErrSignature)

// unpublishedHint is the hint for a signature by an unknown key, which is no evidence against anybody.
const unpublishedHint = "The node may have changed its key, or closed. Name nodes that you trust and that mirror its " +
	"log with --vouched-by, or give the old key with --key."

// findKeys finds the keys of a node. A domain without any is no error if others vouch for its logs.
func (c *check) findKeys(domain string) (err error) {
	c.domain = domain
	if c.keys, err = c.keysOf(domain); err == nil && len(c.keys) > 0 {
		return nil
	}
	retired, failed := c.retiredKeys()
	if failed != nil || len(retired) > 0 {
		return failed
	}
	return err
}

// keyless reports whether no key of the node is known at all, after findKeys has succeeded.
func (c *check) keyless() bool {
	if len(c.keys) > 0 {
		return false
	}
	retired, _ := c.retiredKeys() // findKeys has reported the error
	return len(retired) == 0
}

func (c *check) retiredKeys() ([]ed25519.PublicKey, error) {
	if c.options.Retired == nil {
		return nil, nil
	}
	return c.options.Retired.Keys(c.domain)
}

// statement checks that the home signed. A retired key counts too, because whatever is proved also
// needs a receipt, which a thief of the key cannot make.
func (c *check) statement(what string, s protocol.Statement) error {
	domain, fingerprint := s.Signer()
	named := func(key ed25519.PublicKey) bool { return protocol.Fingerprint(key) == fingerprint }
	var keys []ed25519.PublicKey
	for _, key := range c.keys {
		keys = append(keys, key.Public)
	}
	if !slices.ContainsFunc(keys, named) {
		var err error
		if keys, err = c.retiredKeys(); err != nil {
			return err
		}
	}
	i := slices.IndexFunc(keys, named)
	switch {
	case i < 0:
		return &protocol.Error{
			Code: protocol.InvalidSignature, Hint: unpublishedHint,
			Message: fmt.Sprintf("%s is not signed by a known key of %s: this key is no longer published, or never was",
				what, domain),
		}
	case !ed25519.Verify(keys[i], s.Canonical(), s.Signature()):
		return fault(protocol.InvalidSignature, "%s is not signed by a known key of %s", what, domain)
	}
	return nil
}

// retiredEntry verifies a receipt that none of the node's published keys signed.
func (c *check) retiredEntry(origin string, r translog.Receipt) (protocol.Entry, translog.Checkpoint, error) {
	none := func(err error) (protocol.Entry, translog.Checkpoint, error) {
		return protocol.Entry{}, translog.Checkpoint{}, err
	}
	if slices.ContainsFunc(c.keys, func(key protocol.DomainKey) bool { return namesKey(r.Checkpoint, origin, key.Public) }) {
		return none(translog.ErrSignature) // the key is published, and its signature is wrong
	}
	keys, err := c.retiredKeys()
	if err != nil {
		return none(&evidenceError{err})
	}
	for _, key := range keys {
		log, err := translog.NewVerifier(origin, key)
		if err != nil {
			return none(err)
		}
		entry, checkpoint, err := r.Verify(log)
		if errors.Is(err, translog.ErrSignature) {
			continue
		}
		if err != nil {
			return none(err)
		}
		vouchers, err := c.options.Retired.Vouchers(key, checkpoint)
		if err != nil {
			return none(&evidenceError{err})
		}
		if len(vouchers) > 0 {
			c.noteRetired(origin, "is no longer published", vouchers)
			return entry, checkpoint, nil
		}
	}
	return none(errUnpublished)
}

// errExpired reports an entry that is dated after the expiry of its log's key.
var errExpired = errors.New("the log's key had expired before the entry was made")

// checkExpiry takes an entry that a published key has signed. If that key has expired, the entry's time is
// proved only if somebody vouches for the log.
func (c *check) checkExpiry(key protocol.DomainKey, entry protocol.Entry, checkpoint translog.Checkpoint) error {
	ends := keyend.Published(key)
	if ends.At(time.Now()) == "" {
		return nil
	}
	if c.options.Retired != nil {
		// Without an answer the receipt is still valid, so an error only leaves the doubt.
		if vouchers, _ := c.options.Retired.Vouchers(key.Public, checkpoint); len(vouchers) > 0 {
			c.noteRetired(checkpoint.Origin, "has expired", vouchers)
			return nil
		}
	}
	if ends.At(entry.IngestedAt) != "" {
		return errExpired
	}
	if !c.undated {
		c.open("that the log %s had it at that time: its key has expired, and whoever still has that key can backdate "+
			"an entry", checkpoint.Origin)
	}
	c.undated = true
	return nil
}

// namesKey reports whether a checkpoint has a signature line of a key, valid or not.
func namesKey(checkpoint []byte, origin string, key ed25519.PublicKey) bool {
	log, err := translog.NewVerifier(origin, key)
	return err == nil && translog.NamesKey(checkpoint, log)
}

// noteRetired records that the proof rests on the word of those who vouch for a log.
// The fate completes the words "the key".
func (c *check) noteRetired(origin, fate string, vouchers []string) {
	line := fmt.Sprintf("the key of the log %s %s; this part of the log is vouched for by %s",
		origin, fate, strings.Join(vouchers, " and "))
	if !slices.Contains(c.verified.Changed, line) {
		c.changed("%s", line)
	}
}

// evidenceError is an error of RetiredKeys, which says nothing about the receipt.
type evidenceError struct{ err error }

func (e *evidenceError) Error() string { return e.err.Error() }

// receiptFault returns the error for a receipt that entry did not accept.
func receiptFault(what string, err error) error {
	if evidence, ok := errors.AsType[*evidenceError](err); ok {
		return evidence.err
	}
	if errors.Is(err, errExpired) {
		return fault(protocol.KeyExpired, "%s: %v", what, err)
	}
	if errors.Is(err, errUnpublished) {
		return &protocol.Error{Code: protocol.InvalidSignature, Message: what + ": " + err.Error(), Hint: unpublishedHint}
	}
	return fault(protocol.InvalidSignature, "%s: %v", what, err)
}
