package discovery

import (
	"cmp"
	"context"
	"net"
	"net/url"
	"slices"
	"strconv"

	"mirnode/discovery/internal/dnsclient"
	"mirnode/protocol"
)

// Where a domain's node is found (docs/guides/join-a-federation.md).
const (
	// NodeService precedes the domain in the name of the SRV records of its nodes.
	NodeService = "_mir-node._tcp."
	// NodePath is the path of a node's descriptor, on the host in the SRV record or on the domain
	// itself.
	NodePath = "/.well-known/mir-node.json"
	// maxNodeURLs bounds the URLs that are tried for one domain.
	maxNodeURLs = 4
)

// NodeURLs returns the URLs where the domain's node descriptor may be, in order of preference: at
// the hosts of its SRV records (RFC 2782; by descending weight if the priorities are equal), then
// at the domain itself. If no resolver answers, it returns the last URL and the error. For a
// malformed domain it returns no URL and a *protocol.Error.
func (c *PeerClient) NodeURLs(ctx context.Context, domain string) (urls []string, err error) {
	domain, err = protocol.ParseDomain(domain)
	if err != nil {
		return nil, err
	}
	services, err := c.services(ctx, domain)
	for _, s := range services {
		urls = append(urls, nodeURL(s.Host, int(s.Port)))
	}
	if own := nodeURL(domain, c.port); !slices.Contains(urls, own) {
		urls = append(urls, own)
	}
	return urls, err
}

// HomeNodes returns the hosts in the domain's SRV records, in order of preference. The error is a
// *protocol.Error for a malformed domain, or a *protocol.UnreachableError.
func (c *PeerClient) HomeNodes(ctx context.Context, domain string) ([]string, error) {
	domain, err := protocol.ParseDomain(domain)
	if err != nil {
		return nil, err
	}
	services, err := c.services(ctx, domain)
	hosts := make([]string, 0, len(services))
	for _, s := range services {
		if !slices.Contains(hosts, s.Host) {
			hosts = append(hosts, s.Host)
		}
	}
	return hosts, err
}

// services returns the first few of the domain's SRV records, in order of preference.
func (c *PeerClient) services(ctx context.Context, domain string) ([]dnsclient.Service, error) {
	answer, err := c.resolve.Services(ctx, NodeService+domain)
	if err != nil {
		return nil, &protocol.UnreachableError{Domain: domain, RetryAfter: busyRetry, Err: err}
	}
	unusable := func(s dnsclient.Service) bool { return s.Host == "" || s.Port == 0 }
	services := slices.DeleteFunc(answer.Services, unusable)
	slices.SortStableFunc(services, func(a, b dnsclient.Service) int {
		return cmp.Or(cmp.Compare(a.Priority, b.Priority), cmp.Compare(b.Weight, a.Weight))
	})
	return services[:min(len(services), maxNodeURLs-1)], nil
}

// nodeURL returns a descriptor's URL, without the port if it is 443.
func nodeURL(host string, port int) string {
	if port != 443 {
		host = net.JoinHostPort(host, strconv.Itoa(port))
	}
	return (&url.URL{Scheme: "https", Host: host, Path: NodePath}).String()
}
