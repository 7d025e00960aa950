package client

// The names of a [FullBound]. Later releases may add others.
const (
	BoundDomains        = "domains"         // the issuers whose domains the node has confirmed
	BoundAnchors        = "anchors"         // the issuers for which it remembers the keys that their domains publish
	BoundEarlierDomains = "earlier-domains" // the domains that it has seen issuers hold in the past
)

// FullBound is a bound on what a node remembers, which keeps it from answering fully about some issuers.
type FullBound struct {
	Name    string `json:"name"`
	Home    string `json:"home,omitzero"`    // of those issuers; "" if they can be at any home
	Named   bool   `json:"named,omitzero"`   // Home is the node itself, or one of its named peers
	Total   bool   `json:"total,omitzero"`   // the bound is that for all homes together
	Issuers int    `json:"issuers,omitzero"` // how many have no room; 0 if the node does not count them
}
