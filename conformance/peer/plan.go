package peer

import (
	"encoding/json"
	"strings"

	"mirnode/conformance/cases"
)

// Plan is a peer of a run.
type Plan struct {
	Domain string
	// Descriptor is its invalid descriptor at the start (see Descriptors); "": a valid one.
	Descriptor string
	// Stranger: the nodes under test are not configured with it as a peer.
	Stranger bool
	// Exclusive means that only the first node is configured with it, so that the other nodes cannot
	// make up for a check that the first one lacks.
	Exclusive bool
	// Earlier is the number of its earlier logs, whose keys are lost.
	Earlier int
	// Gone: its domain does not exist any more, and only its earlier logs are left. It is a stranger.
	Gone bool
	// Keeps is the domain of an earlier peer of the run whose earlier logs it mirrors; "": none.
	Keeps string
	// Extends: its copies of those logs have a further entry, as if it had stolen their keys.
	Extends bool
	// Relays is the domain of an earlier peer of the run whose current log it mirrors; "": none.
	Relays string
	// Evidence changes what speaks for earlier logs. For the peer's own, it is "published" (its domain
	// still publishes their keys) or "succession" (its log links their keys to the current one). For
	// those that it keeps, it is "forged-list" (a stranger signs its log list) or "other-history" (its
	// copies have the same size and key, but another last entry). "" changes nothing.
	Evidence string
}

// planned are the members of a step "peer" that define the peer.
type planned struct {
	Name       string `json:"name"`
	Descriptor string `json:"descriptor"`
	Stranger   bool   `json:"stranger"`
	Exclusive  bool   `json:"exclusive"`
	Earlier    int    `json:"earlier"`
	Gone       bool   `json:"gone"`
	Keeps      string `json:"keeps"`
	Extends    bool   `json:"extends"`
	Relays     string `json:"relays"`
	Evidence   string `json:"evidence"`
}

// Plans returns the peers that the cases need, in the order of the cases. The first step that names
// a peer defines how it starts.
func Plans(all []cases.Case, suffix string) (list []Plan) {
	known := make(map[string]bool)
	for i := range all {
		for _, raw := range all[i].Steps {
			var step struct {
				Peer *planned `json:"peer"`
			}
			if json.Unmarshal(raw, &step) != nil || step.Peer == nil {
				continue // the player of the step reports what is wrong with it
			}
			domain := Domain(all[i].ID, step.Peer.Name, suffix)
			if !known[domain] {
				known[domain] = true
				plan := Plan{
					Domain: domain, Descriptor: step.Peer.Descriptor, Stranger: step.Peer.Stranger || step.Peer.Gone,
					Earlier: step.Peer.Earlier, Gone: step.Peer.Gone, Extends: step.Peer.Extends,
					Evidence: step.Peer.Evidence, Exclusive: step.Peer.Exclusive,
				}
				if step.Peer.Keeps != "" {
					plan.Keeps = Domain(all[i].ID, step.Peer.Keeps, suffix)
				}
				if step.Peer.Relays != "" {
					plan.Relays = Domain(all[i].ID, step.Peer.Relays, suffix)
				}
				list = append(list, plan)
			}
		}
	}
	return list
}

// Domain is the domain of a case's peer; the name is "" if the case has one peer. A peer whose name
// begins with "site" has a registrable domain of its own, below .test like the nodes of a cluster.
// One whose name begins with "common" is the same peer in every case.
func Domain(id, name, suffix string) string {
	if strings.HasPrefix(name, "common") {
		return "peer-" + name + "." + suffix
	}
	_, label, _ := strings.Cut(id, "/")
	if name != "" {
		label += "-" + name
	}
	if strings.HasPrefix(name, "site") {
		suffix = "test"
	}
	return "peer-" + label + "." + suffix
}
