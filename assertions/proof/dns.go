package proof

import (
	"slices"
	"strings"
	"time"

	"mirnode/assertions/proof/internal/evidence"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/reading/keyend"
	"mirnode/protocol"
)

// Published is what a domain publishes, as the reader has looked it up.
type Published struct {
	Tokens []string // the TXT records at [protocol.VerifyLabel] + the domain
	Keys   []protocol.DomainKey
}

// Domains looks up what a domain publishes. The domain is in lower case. An error means that it did
// not answer.
type Domains func(domain string) (Published, error)

// maxDomains bounds the issuers' domains that a node can make a reader look up.
const maxDomains = 128

// resolver makes the reader's own look-ups, where all trust begins. It asks each domain once.
type resolver struct {
	options *LookupOptions
	meant   []string // the domains that the filter stands for, whose tokens are in the options
	now     time.Time
	store   *evidence.Store
	known   map[string]publication
}

// publication is what a domain says today. Its zero value says nothing.
type publication struct {
	name   string
	silent bool // it did not answer, or was not asked
	at     time.Time
	keys   []protocol.DomainKey

	hasTokens bool     // the reader can look up its tokens
	issuers   []string // the IDs that its tokens name; "" for a token that the proof does not explain
}

func (r *resolver) lookUp(domain string) publication {
	if p, known := r.known[domain]; known {
		return p
	}
	p := publication{name: domain, at: r.now, silent: true, hasTokens: r.options.Domains != nil}
	var found Published
	if len(r.known) < maxDomains {
		if answer, err := r.ask(domain); err == nil {
			found = answer
			p.silent = false
		}
	}
	if slices.Contains(r.meant, domain) {
		found.Tokens = r.options.Tokens
		p.hasTokens = true
	}
	p.keys = found.Keys
	for _, token := range tokensIn(found.Tokens) {
		p.issuers = append(p.issuers, r.store.Holder(domain, token))
	}
	r.known[domain] = p
	return p
}

func (r *resolver) ask(domain string) (p Published, _ error) {
	if r.options.Domains != nil {
		return r.options.Domains(domain)
	}
	keys, err := withExpiries(r.options.Keys, nil)(domain)
	return Published{Keys: keys}, err
}

// withExpiries adds to a node's keys the expiries that domains finds. That function may be nil, and is
// asked once about each node.
func withExpiries(keys Keys, domains Domains) DomainKeys {
	listed := map[string][]protocol.DomainKey{}
	return func(domain string) (found []protocol.DomainKey, _ error) {
		public, err := keys(domain)
		if _, asked := listed[domain]; !asked && domains != nil && len(public) > 0 {
			published, _ := domains(domain) // it may know only the domains of issuers
			listed[domain] = published.Keys
		}
		for _, key := range public {
			at := slices.IndexFunc(listed[domain], func(k protocol.DomainKey) bool { return key.Equal(k.Public) })
			if at >= 0 {
				found = append(found, listed[domain][at])
			} else {
				found = append(found, protocol.DomainKey{Public: key, Fingerprint: protocol.Fingerprint(key)})
			}
		}
		return found, err
	}
}

var domainToken = lazyregexp.New(`^` + protocol.VerifyPrefix + `[0-9a-f]{32}$`)

// tokensIn returns the tokens among TXT records.
func tokensIn(records []string) (tokens []string) {
	for _, text := range records {
		if token := strings.TrimSpace(text); domainToken.MatchString(token) {
			tokens = append(tokens, token)
		}
	}
	return tokens
}

// hasKey reports whether the domain publishes a key that has not expired.
func (p publication) hasKey(fingerprint string) bool {
	return slices.ContainsFunc(p.keys, func(key protocol.DomainKey) bool {
		return key.Fingerprint == fingerprint && keyend.Published(key).At(p.at) == ""
	})
}
