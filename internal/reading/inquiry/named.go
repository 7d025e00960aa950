package inquiry

import (
	"cmp"
	"context"
	"slices"

	"mirnode/client"
	"mirnode/internal/format/sharelink"
	"mirnode/internal/reading/position"
)

// This file finds the file that a question is about, and the speaker who leads its answer.

// maxSuccessors bounds the replacements that a link follows.
const maxSuccessors = 32

// namedFile is the file of a question.
type namedFile struct {
	hash string
	// named is the assertion by which the question names the file, or its successor if that says the same.
	// It is the zero value if the question has a hash.
	named  client.Assertion
	domain string // that leads the answer; "" for none
	issuer string // likewise
}

// fileOf returns the file of a question. The speaker is the one in the link's query, or else that of the
// assertion which the link names.
func (n *Node) fileOf(ctx context.Context, q sharelink.Question) (*namedFile, error) {
	file := &namedFile{hash: q.ID, domain: q.Domain, issuer: q.Issuer}
	if !q.IsOfAssertion() {
		return file, nil
	}
	named, err := n.Assertion(ctx, q.ID)
	if err == nil {
		named, err = n.signedAgain(ctx, named)
	}
	if err != nil {
		return nil, err
	}
	file.hash, file.named = named.ArtifactHash, *named
	speaker := position.FindingOf(named, nil).Domain
	file.domain = cmp.Or(file.domain, speaker)
	if file.domain == speaker { // otherwise the reader has asked about another domain
		file.issuer = cmp.Or(file.issuer, named.Issuer.ID)
	}
	return file, nil
}

// signedAgain returns the active successor of a replaced assertion if both say the same, because nothing
// has ended for a reader then. Otherwise it returns the assertion itself.
func (n *Node) signedAgain(ctx context.Context, named *client.Assertion) (*client.Assertion, error) {
	latest := named
	for i := 0; i < maxSuccessors && latest.SupersededBy != ""; i++ {
		next, err := n.Assertion(ctx, latest.SupersededBy)
		if err != nil && n.IsRefusal(err) {
			return named, nil
		}
		if err != nil {
			return nil, err
		}
		latest = next
	}
	if latest.Revoked || !saySame(named, latest) {
		return named, nil
	}
	return latest, nil
}

// saySame reports whether two assertions have the same signed meaning. Withheld texts cannot be compared.
func saySame(a, b *client.Assertion) bool {
	sameTexts := a.Signed.Scope == b.Signed.Scope && a.Signed.Context == b.Signed.Context
	areShown := a.Withheld == nil && b.Withheld == nil
	return a.Type == b.Type && a.Signed.Disputes == b.Signed.Disputes && sameTexts && areShown
}

// firstPage looks a file up. If the answer is cut off, it adds the assertion that the link names and
// those of its speaker, so that no crowd can hide them from their own page.
func (n *Node) firstPage(ctx context.Context, file *namedFile) (*client.Lookup, error) {
	page, err := n.Lookup(ctx, file.hash, client.Filter{})
	if err != nil {
		return nil, err
	}
	var wanted []client.Assertion
	if page.Truncated {
		if wanted, err = n.speakersStatements(ctx, file); err != nil {
			return nil, err
		}
	}
	if file.named.ID != "" {
		wanted = append(wanted, file.named)
	}
	for _, one := range wanted {
		if !slices.ContainsFunc(page.Assertions, func(shown client.Assertion) bool { return shown.ID == one.ID }) {
			page.Assertions = append(page.Assertions, one)
			page.More = max(page.More-1, 0)
		}
	}
	return page, nil
}

// speakersStatements returns what the asked issuer, its domains and the asked domain say about a file.
func (n *Node) speakersStatements(ctx context.Context, file *namedFile) ([]client.Assertion, error) {
	var found []client.Assertion
	domains := []string{file.domain}
	if file.issuer != "" {
		own, err := n.Lookup(ctx, file.hash, client.Filter{Issuer: file.issuer})
		if err != nil {
			return nil, err
		}
		found = own.Assertions
		if len(found) > 0 {
			domains = append(domains, position.DomainsOf(&found[0])...)
		}
	}
	for _, domain := range slices.Compact(domains) {
		if domain == "" {
			continue
		}
		own, err := n.Lookup(ctx, file.hash, client.Filter{Domain: domain})
		if err != nil {
			return nil, err
		}
		found = append(found, own.Assertions...)
	}
	return found, nil
}
