package dnsclient

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"strings"

	"github.com/miekg/dns"

	"mirnode/internal/base/dnswait"
)

// This file waits for a new record as ACME clients do. A resolver that is asked too early remembers that
// the record is missing (RFC 2308), so the question goes to the zone's own name servers instead.

// The bounds of one look: the name servers of a zone, and the addresses that are tried for each.
const (
	maxNameServers     = 8
	maxServerAddresses = 2
)

var errNoNameServer = errors.New("none of the zone's name servers could be asked")

// Locate returns where to ask the name server with an address, and whether it may be asked at all.
type Locate func(netip.Addr) (_ netip.AddrPort, allowed bool)

// Propagated reports whether all of a zone's name servers that answer have a TXT record with a value.
// The resolvers are asked only about the name's parents and their servers. An alias counts as the
// record, because its target may be in any zone, unless it comes from a wildcard. An error means that
// no name server has answered.
func (c *Client) Propagated(ctx context.Context, name, value string, locate Locate) (bool, error) {
	name = dns.CanonicalName(name)
	hosts, err := c.nameServers(ctx, name)
	if err != nil {
		return false, err
	}
	isAwaited := func(record dns.RR) bool {
		txt, ok := record.(*dns.TXT)
		return ok && strings.TrimSpace(strings.Join(txt.Txt, "")) == value
	}
	err = errNoNameServer
	for _, host := range hosts[:min(len(hosts), maxNameServers)] {
		reply := c.askNameServer(ctx, host, name, locate)
		if reply == nil {
			continue
		}
		if !slices.ContainsFunc(reply.Answer, isAwaited) && !c.hasOwnAlias(ctx, host, name, reply, locate) {
			return false, nil
		}
		err = nil
	}
	return err == nil, err
}

// hasOwnAlias reports whether a server's reply has a CNAME that is not the zone's wildcard.
func (c *Client) hasOwnAlias(ctx context.Context, host, name string, reply *dns.Msg, locate Locate) bool {
	target, _, _ := cnameAt(reply, name) // an invalid alias is none
	if target == "" {
		return false
	}
	sibling := dnswait.UnusedSibling(name)
	other := c.askNameServer(ctx, host, sibling, locate)
	if other == nil {
		return false
	}
	wildcard, _, _ := cnameAt(other, sibling)
	return target != wildcard
}

// nameServers returns the servers of the closest zone above a name. It returns none if the resolver
// serves that zone itself, as in a closed network, because no cache is in the way then.
func (c *Client) nameServers(ctx context.Context, name string) (hosts []string, _ error) {
	for zone := name; len(hosts) == 0 && dns.CountLabel(zone) > 2; {
		_, zone, _ = strings.Cut(zone, ".")
		reply, _, err := c.query(ctx, request{name: zone, qtype: dns.TypeNS})
		if err != nil || reply.Authoritative {
			return nil, err
		}
		for _, record := range reply.Answer {
			if ns, ok := record.(*dns.NS); ok && strings.EqualFold(ns.Hdr.Name, zone) {
				hosts = append(hosts, ns.Ns)
			}
		}
	}
	return hosts, nil
}

// askNameServer returns a server's authoritative reply about a name's TXT records, or nil.
func (c *Client) askNameServer(ctx context.Context, host, name string, locate Locate) *dns.Msg {
	found, _ := c.Addresses(ctx, host, nil) // a server without an address is one that does not answer
	for _, ip := range found.Addresses[:min(len(found.Addresses), maxServerAddresses)] {
		address, allowed := locate(ip)
		if !allowed {
			continue
		}
		query := question(name, dns.TypeTXT)
		query.RecursionDesired = false
		reply, err := c.try(ctx, resolver{name: host, network: "udp", address: address.String()}, query)
		if err == nil && answered(reply) && reply.Authoritative {
			return reply
		}
	}
	return nil
}
