// Package misplaced lists the DNS names at which the owners of domains put MIR's TXT records by mistake.
package misplaced

import (
	"slices"
	"strings"

	"mirnode/protocol"
)

// The first labels of the records' names, each with its dot.
const (
	KeyLabel    = "_mir-key."
	VerifyLabel = protocol.VerifyLabel
)

const (
	maxName = 253 // characters of a name in text form (RFC 1035, 2.3.4)
	// maxZones bounds the zones that may have been appended, and with them the queries that a long name can cause.
	maxZones = 4
)

// Place is a name at which a record does not count for a domain.
type Place struct {
	Name string
	Why  string // what is wrong with it, such as "a name without its underscore"
	// OfParent means that the name is the right one for the domain above, so the record may be meant for that domain.
	OfParent bool
}

// Places returns up to ten wrong names for a domain's record with the label [KeyLabel] or [VerifyLabel].
func Places(label, domain string) []Place {
	right := label + domain
	var places []Place
	for _, zone := range zonesOf(domain) {
		places = append(places, Place{Name: right + "." + zone, Why: "a name with the zone doubled: your DNS form adds ." +
			zone + " by itself, so enter only " + strings.TrimSuffix(right, "."+zone)})
	}
	other := Place{Name: VerifyLabel + domain, Why: "the name of the record that verifies an issuer"}
	if label == VerifyLabel {
		other = Place{Name: KeyLabel + domain, Why: "the name of the records that publish keys"}
	}
	places = append(places, other,
		Place{Name: domain, Why: "the bare domain"},
		Place{Name: strings.TrimPrefix(right, "_"), Why: "a name without its underscore"},
		Place{Name: strings.Replace(right, "-", "_", 1), Why: "a name with an underscore for the hyphen"},
		Place{Name: label + right, Why: "a name with its first label doubled"},
	)
	if _, parent, _ := strings.Cut(domain, "."); strings.Contains(parent, ".") {
		places = append(places, Place{Name: label + parent, Why: parent + " does not cover " + domain, OfParent: true})
	}
	return slices.DeleteFunc(places, func(p Place) bool { return len(p.Name) > maxName })
}

// zonesOf returns the zones that a domain may be in. Of many, it keeps the domain itself and the shortest.
func zonesOf(domain string) (zones []string) {
	for zone := domain; strings.Contains(zone, "."); _, zone, _ = strings.Cut(zone, ".") {
		zones = append(zones, zone)
	}
	if len(zones) > maxZones {
		zones = slices.Delete(zones, 1, len(zones)-maxZones+1)
	}
	return zones
}
