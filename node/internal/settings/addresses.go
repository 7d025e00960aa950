package settings

import (
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// normaliseAddresses gives the addresses of nodes and pages one form, so that no user of a setting has to. It leaves
// out tls.acme, store.url and accounts.smtp, because other servers decide what those addresses mean.
func (c *Config) normaliseAddresses() {
	for _, address := range []*string{&c.PublicURL, &c.Accounts.URL, &c.LookupURL, &c.Contact, &c.TipLine} {
		*address = normalURL(*address)
	}
	for i, address := range c.Peers.Addresses {
		c.Peers.Addresses[i] = normalURL(address)
	}
	c.Gossip.Advertise = strings.ToLower(c.Gossip.Advertise)
}

var urlParts = lazyregexp.New(`^(?P<schemeAndHost>[A-Za-z]+://[^/?#]*?)\.?(?P<port>:\d+)?(?P<rest>[/?#].*)?$`)

// normalURL returns a URL with its scheme and host in lower case, and without surrounding spaces or a dot or slash
// after the host. A port and a path stay as they are written. Any other text is returned unchanged.
func normalURL(text string) string {
	parts := urlParts.FindStringSubmatch(strings.TrimSpace(text))
	if parts == nil {
		return text
	}
	schemeAndHost, port, rest := parts[1], parts[2], parts[3]
	if strings.Trim(rest, "/?#") == "" {
		rest = ""
	}
	return strings.ToLower(schemeAndHost) + port + rest
}
