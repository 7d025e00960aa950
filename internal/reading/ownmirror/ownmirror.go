// Package ownmirror lets a reader take domains' keys from their own mirror, so that a look-up sends nothing
// off the machine. pages/js/verify/domains.js has the same rule.
//
// A mirror has asked the domains itself, ahead of time. If it runs on the reader's machine, its answers are as
// good as the reader's own. Any node can call itself a mirror, so that only counts at a loopback address.
package ownmirror

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"mirnode/client"
	"mirnode/internal/base/address"
	"mirnode/protocol"
	"mirnode/verifier"
)

// Node sends requests to one node, as [client.Client.Do] does.
type Node interface {
	Do(ctx context.Context, r client.Request) (*client.Answer, error)
}

// Is reports whether the node at a URL, which has answered with this coverage, is a mirror on this machine.
func Is(nodeURL string, c *client.Coverage) bool {
	u, err := url.Parse(nodeURL)
	return err == nil && c != nil && c.MirrorOf != "" && address.NamesLoopback(u.Host)
}

// Site returns the address for links that people share: that of the node, or for the reader's own mirror that
// of a public node.
func Site(nodeURL string, c *client.Coverage) string {
	if Is(nodeURL, c) {
		return c.MirrorOf
	}
	return nodeURL
}

// Keys are the keys of domains as a mirror remembers them. They are a verifier.KeySource.
type Keys struct{ Mirror Node }

// Of returns a domain's keys. The error means that the mirror does not know them.
func (k Keys) Of(ctx context.Context, domain string) ([]protocol.DomainKey, error) {
	answer, err := k.Mirror.Do(ctx, client.Request{
		Method: http.MethodGet, Path: "/domains/" + url.PathEscape(domain) + "/keys",
	})
	if err == nil {
		err = answer.Err()
	}
	var report client.KeyReport
	if err == nil {
		err = client.Decode(answer.Body, &report)
	}
	if err != nil {
		return nil, &protocol.UnreachableError{Domain: domain, Err: err}
	}
	keys := make([]protocol.DomainKey, len(report.Keys))
	for i, listed := range report.Keys {
		public, err := protocol.ParsePublicKey(listed.Public)
		if err != nil {
			return nil, fmt.Errorf("%w: a key of %s: %w", client.ErrAnswer, domain, err)
		}
		keys[i] = protocol.DomainKey{
			Public: public, Fingerprint: protocol.Fingerprint(public), Channels: listed.Channels,
			Created: listed.Created, Expires: listed.Expires,
		}
	}
	return keys, nil
}

// FindKey returns one of the keys that Of returns, or a *protocol.Error with KEY_NOT_FOUND.
func (k Keys) FindKey(ctx context.Context, domain, fingerprint string) (protocol.FoundKey, error) {
	keys, err := k.Of(ctx, domain)
	if err != nil {
		return protocol.FoundKey{}, err
	}
	return verifier.StaticKeys(keys...).FindKey(ctx, domain, fingerprint)
}
