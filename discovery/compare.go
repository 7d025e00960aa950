package discovery

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"net/netip"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/discovery/internal/guard"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// maxCompared bounds the addresses that Compare tries.
const maxCompared = 8

// Comparison is the result of asking each of a domain's servers separately.
type Comparison struct {
	// Findings has a warning for each server that differs. It says nothing about a channel that has
	// only one server, or whose servers all fail.
	Findings []Finding
	// TTL is that of the TXT records at the domain's own name servers, or 0 if it is not known. A
	// resolver only reports how much longer it will keep them.
	TTL time.Duration
}

// Compare reads the keys of a report's domain from up to eight of its addresses and eight of its name
// servers, within Config.Timeout. It skips addresses that are neither public nor allowed. The name
// servers' answers are not validated, so the result is only advice for the domain's owner.
func (d *Discoverer) Compare(ctx context.Context, report *Report) Comparison {
	ctx, cancel := context.WithTimeout(ctx, d.cfg.Timeout)
	defer cancel()
	var ofAddresses []Finding
	var asking sync.WaitGroup
	asking.Go(func() { ofAddresses = d.compareAddresses(ctx, report.Domain) })
	result := d.compareNameServers(ctx, report.DNS.Where)
	asking.Wait()
	result.Findings = append(result.Findings, ofAddresses...)
	if report.DNS.authoritative {
		result.TTL = report.DNS.TTL
	}
	return result
}

// Validates reports whether the resolver validates DNSSEC, and is one that is trusted to say so. It
// sends one question, about the root zone. An error means that no resolver has answered it.
func (d *Discoverer) Validates(ctx context.Context) (bool, error) { return d.dns.Validates(ctx) }

// served is what one server has answered.
type served struct {
	server string
	text   string // completes a sentence about the server, and is the same for servers that agree
	keys   int    // how many it has, or -1 if it has failed
}

func servedKeys(server string, keys []protocol.DomainKey) served {
	var names []string
	for _, key := range keys {
		name := key.Fingerprint[:16] + "…"
		if !key.Expires.IsZero() {
			name += " until " + key.Expires.UTC().Format(time.RFC3339)
		}
		names = append(names, name)
	}
	if names == nil {
		return served{server: server, text: "has no key"}
	}
	slices.Sort(names)
	has := fmt.Sprintf("has %s (%s)", amount.Count(len(names), "key"), strings.Join(names, ", "))
	return served{server, has, len(names)}
}

func (d *Discoverer) compareNameServers(ctx context.Context, name string) (result Comparison) {
	allowed := guard.New(nameServerPort, d.cfg.AllowRanges)
	answers := d.dns.AskEachServer(ctx, name, func(ip netip.Addr) (netip.AddrPort, bool) {
		return netip.AddrPortFrom(ip, nameServerPort), allowed.Check(ip) == nil
	})
	all := make([]served, len(answers))
	for i := range answers {
		all[i] = servedRecords(&answers[i])
		if len(answers[i].TXT) > 0 {
			result.TTL = max(result.TTL, answers[i].TTL)
		}
	}
	result.Findings = differences(protocol.DNS, "name server", all,
		"if you have just changed the records, wait a few minutes; otherwise update that server's copy of the zone, "+
			"or remove its NS record")
	return result
}

func servedRecords(answer *dnsclient.ServerAnswer) served {
	host := clip(answer.Host)
	if !answer.Answered {
		return served{host, "gives this machine no answer for the zone", -1}
	}
	if len(answer.Chain) > 0 {
		return served{host, "has an alias of " + answer.Chain[0], 1}
	}
	var keys []protocol.DomainKey
	for _, text := range answer.TXT {
		if public, ours, err := protocol.ParseKeyRecord(text); ours && err == nil {
			keys = append(keys, protocol.DomainKey{Fingerprint: protocol.Fingerprint(public)})
		}
	}
	return servedKeys(host, keys)
}

func (d *Discoverer) compareAddresses(ctx context.Context, domain string) (findings []Finding) {
	answer, _ := d.dns.Addresses(ctx, domain, nil) // the report explains a failure
	allowed := guard.NewAnyPort(d.cfg.AllowRanges)
	addresses := slices.DeleteFunc(answer.Addresses, func(ip netip.Addr) bool { return allowed.Check(ip) != nil })
	if len(addresses) < 2 {
		return nil
	}
	slices.SortFunc(addresses, netip.Addr.Compare)
	results := make([]*served, min(len(addresses), maxCompared))
	var asking sync.WaitGroup
	for i := range results {
		asking.Go(func() { results[i] = d.servedAt(ctx, domain, addresses[i]) })
	}
	asking.Wait()
	var all []served
	for i, result := range results {
		if result != nil {
			all = append(all, *result)
			continue
		}
		findings = append(findings, Finding{Channel: protocol.WellKnown, Level: Pass,
			Message: fmt.Sprintf("the address %s was not tried, because this machine has no route to it",
				addresses[i])})
	}
	return append(findings, differences(protocol.WellKnown, "address", all,
		"give every address the same document and a valid certificate, or remove that A or AAAA record")...)
}

// servedAt reads the domain's document at one address. It returns nil if this machine has no route
// there, as on a network without IPv6.
func (d *Discoverer) servedAt(ctx context.Context, domain string, ip netip.Addr) *served {
	client := newHTTPClient(d.cfg, d.dns)
	defer client.CloseIdleConnections()
	transport := client.Transport.(*guardedTransport).base
	dial := transport.DialContext
	var noRoute atomic.Bool
	transport.DialContext = func(ctx context.Context, network, address string) (net.Conn, error) {
		host, port, _ := net.SplitHostPort(address)
		if !strings.EqualFold(host, domain) { // after a redirect
			return dial(ctx, network, address)
		}
		conn, err := dial(ctx, network, net.JoinHostPort(ip.String(), port))
		noRoute.Store(errors.Is(err, syscall.ENETUNREACH) || errors.Is(err, syscall.EADDRNOTAVAIL) ||
			errors.Is(err, syscall.EAFNOSUPPORT))
		if failed, ok := errors.AsType[*hostError](err); ok {
			err = failed.err // the address would look like the target of a redirect
		}
		return conn, err
	}
	document := (&Discoverer{cfg: d.cfg, dns: d.dns, http: client}).readWellKnown(ctx, domain)
	switch {
	case noRoute.Load():
		return nil
	case document.Status == StatusOK, document.Status == StatusAbsent:
		return new(servedKeys(ip.String(), document.Keys))
	}
	return &served{ip.String(), "fails (" + document.Detail + ")", -1}
}

// differences names each server that differs from the usual answer. That is the most frequent one
// among the servers with keys, and after a tie, the one with more keys.
func differences(channel protocol.Channel, noun string, all []served, fix string) (findings []Finding) {
	if len(all) < 2 {
		return nil
	}
	votes := make(map[string]int)
	for _, s := range all {
		if s.keys > 0 {
			votes[s.text]++
		}
	}
	usual := slices.MaxFunc(all, func(a, b served) int {
		return cmp.Or(cmp.Compare(votes[a.text], votes[b.text]), cmp.Compare(a.keys, b.keys))
	})
	if usual.keys < 0 {
		return nil
	}
	for _, s := range all {
		if s.text != usual.text {
			message := fmt.Sprintf("the %s %s %s, whereas %s %s",
				noun, s.server, clip(s.text), usual.server, clip(usual.text))
			findings = append(findings, Finding{Channel: channel, Level: Warn, Message: message, Fix: fix})
		}
	}
	if findings == nil && usual.keys > 0 {
		message := fmt.Sprintf("each %s gives the same answer (%d were asked)", noun, len(all))
		return []Finding{{Channel: channel, Level: Pass, Message: message}}
	}
	return findings
}
