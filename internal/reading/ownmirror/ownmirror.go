// Package ownmirror lets a reader take domains' keys from their own mirror, so that a look-up contacts
// nobody else. ownmirror.js and domains.js in api/pages/js/verify have the same rules.
//
// A mirror has asked the domains itself, ahead of time. If the reader runs it, its answers are as good as
// the reader's own. Any node can call itself a mirror, so that only counts at an address that the reader
// has declared, or at a loopback address.
package ownmirror

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/address"
	"mirnode/protocol"
	"mirnode/verifier"
)

// Node sends requests to one node, as [client.Client.Do] does.
type Node interface {
	Do(ctx context.Context, r client.Request) (*client.Answer, error)
}

// get decodes a node's answer into a value.
func get(ctx context.Context, node Node, path string, value any) error {
	answer, err := node.Do(ctx, client.Request{Method: http.MethodGet, Path: path})
	if err != nil {
		return err
	}
	if err := answer.Err(); err != nil {
		return err
	}
	return client.Decode(answer.Body, value)
}

// Is reports whether the node at a URL, which has answered with this coverage, is a mirror on this machine.
func Is(nodeURL string, c *client.Coverage) bool {
	u, err := url.Parse(nodeURL)
	return err == nil && c != nil && c.MirrorOf != "" && address.NamesLoopback(u.Host)
}

// Site returns the address for links that people share: that of the node, or for a mirror that of a
// public node, as on the mirror's own pages.
func Site(nodeURL string, c *client.Coverage) string {
	if c != nil && (strings.HasPrefix(c.MirrorOf, "https://") || strings.HasPrefix(c.MirrorOf, "http://")) {
		return c.MirrorOf
	}
	return nodeURL
}

// Keys are the keys of domains as a mirror remembers them. They are a verifier.KeySource.
type Keys struct{ Mirror Node }

// Of returns a domain's keys. The error means that the mirror does not know them.
func (k Keys) Of(ctx context.Context, domain string) ([]protocol.DomainKey, error) {
	var report client.KeyReport
	if err := get(ctx, k.Mirror, "/domains/"+url.PathEscape(domain)+"/keys", &report); err != nil {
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
