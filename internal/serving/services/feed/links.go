package feed

import "mirnode/client"

// LinkChanged tells one of this node's issuers that a person has accepted a link, or that the link
// has ended. The event is on disk when it returns. It names the link by its reference, so that the
// feed holds no subject that an erasure would have to remove.
func (f *Feed) LinkChanged(issuer, domain, reference string, ended bool) error {
	typ := client.FeedLinkAccepted
	if ended {
		typ = client.FeedLinkEnded
	}
	return f.change(func(c *change) error {
		if c.isNews(issuer, typ+" "+reference) {
			c.add(issuer, typ, false, client.FeedData{Domain: domain, Reference: reference})
		}
		return nil
	})
}
