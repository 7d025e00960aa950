package block

import (
	"cmp"
	"context"
	"encoding/hex"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/refusal"
)

// notice returns what readers are told about a target, or nil.
func (s *snapshot) notice(target string) *client.Block {
	return cmp.Or(s.inForce[target], s.lifted[target])
}

func (s *snapshot) empty() bool { return len(s.inForce)+len(s.lifted) == 0 }

// About returns the blocks because of which this node lacks records that have a hash as their
// subject, their artifact, their ID or their record hash. The errors are those of the store.
func (l *List) About(ctx context.Context, hash [32]byte) (blocks []client.Block, _ error) {
	s := l.now()
	if s.empty() {
		return nil, nil
	}
	omissions, err := l.o.Store.Omissions(ctx, hash)
	for _, o := range omissions {
		b := s.notice(o.Cause)
		// Once a block is lifted, the node fetches what it had skipped.
		if b != nil && (o.Purged || !b.Lifted) && !slices.Contains(blocks, *b) {
			blocks = append(blocks, *b)
		}
	}
	return blocks, err
}

// OfSubject is About for a subject in hexadecimal. If domain is not "", it returns only the blocks
// that cover that domain.
func (l *List) OfSubject(ctx context.Context, subject, domain string) ([]client.Block, error) {
	var hash [32]byte
	if len(subject) != hex.EncodedLen(len(hash)) {
		return nil, nil
	}
	_, _ = hex.Decode(hash[:], []byte(subject)) // no claim has a subject that is not hexadecimal
	blocks, err := l.About(ctx, hash)
	return slices.DeleteFunc(blocks, func(b client.Block) bool {
		return domain != "" && domain != b.Target && !strings.HasSuffix(domain, "."+b.Target)
	}), err
}

// OfDomain returns the block because of which this node may lack claims of a domain, if there is one.
func (l *List) OfDomain(domain string) []client.Block { return l.of(l.now(), "", domain) }

// OfIssuer is OfDomain for the assertions of an issuer. The errors are those of the store.
func (l *List) OfIssuer(ctx context.Context, id string) ([]client.Block, error) {
	s := l.now()
	if s.empty() {
		return nil, nil
	}
	domain, err := l.domainOf(ctx, id)
	return l.of(s, id, domain), err
}

func (l *List) of(s *snapshot, issuer, domain string) []client.Block {
	target := cmp.Or(coveringIssuer(l, s.inForce, issuer, domain), coveringIssuer(l, s.lifted, issuer, domain))
	if b := s.notice(target); b != nil {
		return []client.Block{*b}
	}
	return nil
}

// Explain returns the error for a record that is not held: a refusal that names the block if there
// is one, and otherwise unknown. id is the hash in the record's ID, or its record hash.
func (l *List) Explain(ctx context.Context, id [32]byte, unknown error) error {
	blocks, err := l.About(ctx, id)
	if err != nil || len(blocks) == 0 {
		return cmp.Or(err, unknown)
	}
	return refusal.New(refusal.Forbidden, "ask another node: each operator decides for their own node",
		"this record is not kept here, because %s", sentence(&blocks[0]))
}
