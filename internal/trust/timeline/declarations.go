package timeline

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/trust/keyend"
	"mirnode/protocol"
)

// A thief can sign whatever the stolen key can, and a later owner of the domain can sign with any
// key that it publishes. Therefore:
//
//   - A revocation takes effect when it was first logged, and never earlier.
//   - A link counts only if it was logged before the earlier key was revoked.
//   - A notice counts if its signer continues the compromised key and is not revoked. That takes
//     both the old key and the domain. Any other notice needs the standing of an older key.

// MaxLineage bounds the earlier keys that are followed from one key.
const MaxLineage = 128

// Declaration is a verified key revocation, compromise notice or link.
type Declaration struct {
	Kind   protocol.Kind
	Other  string    // the fingerprint of a notice's signer, or of a link's earlier key
	Since  time.Time // the start of the theft, in a notice
	Logged time.Time // when it was first logged

	Standing Standing // of a notice, from [Domain.Standings]
}

// Declarations are those of one domain, by the fingerprint of the key that is revoked, compromised or
// new. It may be nil.
type Declarations map[string][]Declaration

// Lineage returns up to [MaxLineage] keys that a key continues, directly or not, the nearest first.
func (all Declarations) Lineage(fingerprint string) []string {
	if len(all[fingerprint]) == 0 {
		return nil
	}
	line := []string{fingerprint}
	for i := 0; i < len(line); i++ {
		for _, earlier := range all.continues(line[i]) {
			if len(line) <= MaxLineage && !slices.Contains(line, earlier) {
				line = append(line, earlier)
			}
		}
	}
	return line[1:]
}

// revoked returns when the first revocation of a key was logged, or the zero time.
func (all Declarations) revoked(fingerprint string) (first time.Time) {
	for _, d := range all[fingerprint] {
		if d.Kind == protocol.KindKeyRevocation {
			first = keyend.Earliest(first, d.Logged)
		}
	}
	return first
}

// continues returns the keys whose links to a key count.
func (all Declarations) continues(fingerprint string) (earlier []string) {
	for _, d := range all[fingerprint] {
		if d.Kind != protocol.KindKeySuccession {
			continue
		}
		ends := keyend.Ends{Revoked: keyend.JustAfter(all.revoked(d.Other))}
		if ends.At(d.Logged) == "" {
			earlier = append(earlier, d.Other)
		}
	}
	slices.Sort(earlier)
	return slices.Compact(earlier)
}

// notices returns the latest notice of each signer about a key, in the order in which they were
// logged. A signer can thus correct its date, but its thief cannot replace a notice that counts.
func (all Declarations) notices(fingerprint string) (last []client.CompromiseNotice) {
	var notices []client.CompromiseNotice
	for _, d := range all[fingerprint] {
		if d.Kind == protocol.KindKeyCompromise {
			notices = append(notices, all.notice(fingerprint, &d))
		}
	}
	slices.SortFunc(notices, func(a, b client.CompromiseNotice) int {
		return cmp.Or(a.LoggedAt.Compare(b.LoggedAt), a.Since.Compare(b.Since), strings.Compare(a.SignedBy, b.SignedBy))
	})
	for _, n := range notices {
		sameSigner := func(o client.CompromiseNotice) bool { return o.SignedBy == n.SignedBy }
		if at := slices.IndexFunc(last, sameSigner); at < 0 || n.Counts() || !last[at].Counts() {
			last = append(slices.DeleteFunc(last, sameSigner), n)
		}
	}
	return last
}

// notice says whether a notice about a key counts.
func (all Declarations) notice(fingerprint string, d *Declaration) client.CompromiseNotice {
	n := client.CompromiseNotice{
		Since: d.Since, LoggedAt: d.Logged, SignedBy: d.Other,
		Linked: slices.Contains(all.Lineage(d.Other), fingerprint), SignerRevoked: !all.revoked(d.Other).IsZero(),
	}
	if !n.Linked {
		n.Unmet = d.Standing.unmet(d.Logged)
		n.Disowns = n.Unmet == ""
	}
	return n
}

// theft returns the time from which a notice that counts ends a key.
func (all Declarations) theft(fingerprint string, n *client.CompromiseNotice) time.Time {
	for _, d := range all[fingerprint] {
		if n.Disowns && d.Kind == protocol.KindKeyCompromise && d.Other == n.SignedBy {
			return latest(n.Since, d.Standing.Began)
		}
	}
	return n.Since
}
