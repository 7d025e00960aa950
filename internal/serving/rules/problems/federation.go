package problems

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// AddPeerRemedy says how a node gets another peer.
const AddPeerRemedy = "Agree with another operator that each of you runs: mir admin peer add DOMAIN"

// federation finds the troubles with peers, their logs and witnesses.
func (f *finder) federation() {
	for i := range f.Peers {
		f.peer(&f.Peers[i])
	}
	if named, open := f.namedOwners(); named > 0 && open == 0 {
		f.add(PeersClosed, "all of this node's named peers have closed", f.morePeers())
	}
	f.laterLog()
	f.coverage()
	f.publication()
	for _, w := range f.Machine.Witnesses {
		if w.Error != "" && w.Alarm == "" {
			f.addAbout(w.Name, WitnessFailing, "the witness "+w.Name+" did not cosign: "+w.Error,
				"Ask its operator, or replace it in the witnesses.policy file.")
		}
	}
}

// peer finds the trouble with one peer. Anybody can become a peer under the open policy, so only named ones count.
func (f *finder) peer(p *client.Peer) {
	name := cmp.Or(p.Domain, p.Address)
	log, isNamed := f.namedLog(name)
	switch {
	case p.Closed && p.OtherKey != "" && p.Admitted:
		f.newKey(p)
	case p.Closed:
	case WhyUnfound(p) != "" && !f.holdsLogOf(p.Domain): // the node seeks only the peers that are named
		f.addAbout(name, PeerNotFound, "no usable node has been found for the peer "+name+": "+WhyUnfound(p),
			f.notFoundRemedy(p))
	case !isNamed:
	case !p.Admitted, p.Failures > 0, log.State == client.CoverageStale:
		why := cmp.Or(p.LastError, p.Complaint, "there is no news of its log")
		if !p.Admitted && p.LastError == "" {
			why = p.State
		}
		f.note(trouble{subject: name, since: p.LastContact, Problem: New(PeerSilent,
			"this node cannot follow its peer "+name+": "+why,
			"Ask its operator, and try again with `mir admin peer retry "+name+"`.",
			"After 30 days of silence, it counts as closed and needs no attention.")})
	}
}

// answers reports whether the node follows a peer, and its last request there has not failed.
func answers(p client.Peer) bool { return p.Admitted && p.Failures == 0 && !p.Closed }

// WhyUnfound returns why a node has never found a usable node for a peer. It returns "" if it has found one, or if
// its first attempt has not ended yet.
func WhyUnfound(p *client.Peer) string {
	if p.Admitted || p.Origin != "" {
		return ""
	}
	if reason, isRefused := strings.CutPrefix(p.State, "refused: "); isRefused { // only the state has that reason
		return reason
	}
	return p.LastError
}

func (f *finder) notFoundRemedy(p *client.Peer) string {
	switch {
	case f.isMirror():
		return "If the name is wrong, start the mirror with the right one. Otherwise ask its operator."
	case p.Domain == "":
		return "If the address is wrong, correct peers.addresses and restart the node. Otherwise ask its operator."
	}
	return "Ask its operator. If the name is wrong, run: mir admin peer remove " + p.Domain
}

func (f *finder) newKey(p *client.Peer) {
	consent := "If you trust its operator, run `mir admin peer add " + p.Domain + "`. Otherwise run " +
		"`mir admin peer block " + p.Domain + "`."
	if f.isMirror() {
		consent = "If you trust its operator, start the mirror with --peers-accept-keys " + p.OtherKey
	}
	f.addAbout(p.Domain, PeerNewKey, p.Domain+" had closed, and now answers with another key, "+p.OtherKey,
		"The domain may have a new owner, so its new log has no vote. "+consent)
}

// namedLog returns the current log of a peer that the operator has named. The earliest releases do not say
// which those are, so all their peers count.
func (f *finder) namedLog(name string) (current client.CoveredLog, isNamed bool) {
	if f.Coverage == nil {
		return current, true
	}
	for _, log := range f.Coverage.Logs {
		if log.Source == client.SourceNamed && log.Domain == name {
			return log, true
		}
	}
	return current, false
}

func (f *finder) holdsLogOf(domain string) bool {
	return slices.ContainsFunc(f.Logs, func(log client.HeldLog) bool {
		origin, err := protocol.ParseOrigin(log.Origin)
		return err == nil && origin.Domain == domain && log.Size > 0
	})
}

func (f *finder) morePeers() string {
	if f.isMirror() {
		return "Start the mirror again, and name another node too."
	}
	return AddPeerRemedy
}

// publication finds records that only this node has.
func (f *finder) publication() {
	p := f.Machine.Publication
	if p == nil || p.State != client.PublicationFailed || f.peersCopyLog() {
		return
	}
	isOut := func(t trouble) bool { return t.Name == PeerNotFound || t.Name == PeerSilent }
	if slices.ContainsFunc(f.found, isOut) && !slices.ContainsFunc(f.Peers, answers) {
		return // nobody could be asked
	}
	message := "no peer has confirmed that it has " + UnpublishedRecords(p)
	if !p.Since.IsZero() {
		message += "; publication has been held up for " + amount.Duration(f.Node.Time.Sub(p.Since))
	}
	f.note(trouble{since: p.Since, Problem: New(Unpublished, message, UnpublishedRemedy(p)...)})
}

// peersCopyLog reports whether a peer keeps up with the node's log. An unpublished record is then one that the peers
// do not accept, which anybody can cause by showing a key to this node alone.
func (f *finder) peersCopyLog() bool {
	const lately = 10 * time.Minute // on a busy node, the cosignatures are always a little behind
	p := f.Machine.Publication
	return slices.ContainsFunc(f.Peers, func(peer client.Peer) bool {
		isAdvancing := peer.CosignedUpTo > p.PublishedSize && f.Node.Time.Sub(peer.CosignedAt) < lately
		return peer.CosignedUpTo >= p.Size || isAdvancing
	})
}

// UnpublishedRecords names the records that no peer has confirmed, as in "this node's last 3 records".
func UnpublishedRecords(p *client.Publication) string {
	if count := p.Size - p.PublishedSize; count > 1 {
		return fmt.Sprintf("this node's last %d records", count)
	}
	return "this node's last record"
}

// UnpublishedRemedy returns a line about each peer that has not confirmed the node's records, and then the advice.
func UnpublishedRemedy(p *client.Publication) (lines []string) {
	for _, reason := range p.Reasons {
		lines = append(lines, oneLine(reason))
	}
	return append(lines, "Peers fetch records from this node. At least one of them must be running, must have added "+
		"this node, must be able to connect to it, and must accept its records, which needs the same network.")
}
