package dnsclient

import (
	"context"
	"slices"
	"strings"
	"sync"

	"github.com/miekg/dns"
)

// This file has the questions of commands that examine a domain or a resolver. Nodes do not ask them.

// ServerAnswer is what one of a zone's own name servers says about a name.
type ServerAnswer struct {
	Host     string // without the final dot
	Answered bool
	Answer   // an alias into another zone is not followed
}

// AskEachServer asks the first eight name servers of a name's zone for its TXT records, all at once.
// It returns none if the servers cannot be found, or if the resolver serves the zone itself.
func (c *Client) AskEachServer(ctx context.Context, name string, locate Locate) []ServerAnswer {
	name = dns.CanonicalName(name)
	hosts, _ := c.nameServers(ctx, name)
	slices.Sort(hosts)
	answers := make([]ServerAnswer, min(len(hosts), maxNameServers))
	var asking sync.WaitGroup
	for i := range answers {
		answers[i].Host = strings.TrimSuffix(hosts[i], ".")
		asking.Go(func() {
			if reply := c.askNameServer(ctx, hosts[i], name, locate); reply != nil {
				w := newResolution(name)
				_, err := w.read(reply, dns.TypeTXT)
				answers[i].Answer = w.answer
				answers[i].Answered = err == nil
			}
		})
	}
	asking.Wait()
	return answers
}

// Validates reports whether a resolver whose AD bit is trusted sets it for the root zone, which is
// signed. An error means that no resolver has answered.
func (c *Client) Validates(ctx context.Context) (bool, error) {
	ctx, cancel := context.WithTimeout(ctx, c.timeout)
	defer cancel()
	reply, from, err := c.query(ctx, request{name: ".", qtype: dns.TypeSOA})
	if err != nil {
		return false, err
	}
	return from.trustsAD && reply.AuthenticatedData, nil
}
