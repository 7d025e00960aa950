package issuer

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/amount"
	"mirnode/protocol"
)

// Three sources can show that the new home's copy is incomplete: the old home, the new home's peers and
// the saved receipts. Each describes what is missing in sentences that end with a space, or returns "".

const (
	// oldHomeTimeout bounds each request to the old home, which may be gone.
	oldHomeTimeout = 10 * time.Second
	// settleTime is how long the new home gets to fetch or report the entries that a peer has shown it.
	settleTime = 5 * time.Second
	// maxNamedReceipts bounds the IDs in a refusal.
	maxNamedReceipts = 5
)

// originalLog is what the old home has beyond the new home's copy. The zero value has nothing.
type originalLog struct {
	end  logEnd          // that the copy must reach
	tail []protocol.Kind // of the entries just before the end; nil if they are not known
}

// oldHome returns a client of the URL in the identity, without an API key.
func (m *migration) oldHome() (*cli.Client, error) {
	old, err := cli.NewClientOf(m.cmd, m.id.File.Node)
	if err != nil {
		return nil, err
	}
	old.HTTP.Timeout = oldHomeTimeout
	old.Patience = 0 // it may be gone for good
	return old, nil
}

// askOldHome reads the log at the URL in the identity, without the API key. It reports false if there
// is no such URL or no usable answer.
func (m *migration) askOldHome(held logEnd) (_ originalLog, answered bool) {
	if m.id.File.IssuerID != m.move.IssuerID {
		return originalLog{}, false
	}
	old, err := m.oldHome()
	if err != nil {
		return originalLog{}, false
	}
	end, err := newestLog(old, held.log.Domain)
	if err != nil || end.before(held) { // a home that has lost data does not know where its log ends
		return originalLog{}, false
	}
	if end.log != held.log || end == held {
		return originalLog{end: end}, true
	}
	tail := m.entryKinds(old, end, held.size)
	for len(tail) > 0 && !affectedByMove(tail[len(tail)-1]) {
		tail = tail[:len(tail)-1]
		end.size--
	}
	return originalLog{end, tail}, true
}

func (o originalLog) missing(held logEnd) string {
	if !held.before(o.end) {
		return ""
	}
	text := fmt.Sprintf("The old home has at least %d entries of %s. ", o.end.size, o.end.log)
	counts := map[protocol.Kind]int{}
	start := o.end.size - uint64(len(o.tail))
	for i, kind := range o.tail {
		if start+uint64(i) >= held.size {
			counts[kind]++
		}
	}
	statements, withdrawals := counts[protocol.KindAssertion], counts[protocol.KindRevocation]
	if statements+withdrawals > 0 {
		text += fmt.Sprintf("The missing entries include %s and %s, which may be yours. ",
			amount.Count(statements, "statement"), amount.Count(withdrawals, "withdrawal"))
	}
	return text
}

// peerNews is what the new home has heard since the wait began. Its times are by that node's clock.
// Before the first update, it finds nothing missing.
type peerNews struct {
	oldHome    string
	began, now time.Time
	currentAt  time.Time // when the copy was last known to be complete
	heardAt    time.Time // when the new home was first found not to be cut off
	known      logEnd    // the furthest end that the new home has been waiting for
}

func (n *peerNews) update(home *cli.Client) error {
	details, _, err := cli.Get[client.CoverageDetails](home, "/coverage")
	if err != nil {
		return err
	}
	n.now = details.Time
	n.began = cmp.Or(n.began, n.now)
	var hasOthers, heard bool
	for _, log := range details.Logs {
		if log.Domain == n.oldHome {
			n.noteOldHome(&log)
		} else if log.Counts && log.Source != client.SourceOwn {
			hasOthers = true
			heard = heard || log.CurrentAsOf.After(n.began)
		}
	}
	if heard || !hasOthers {
		n.heardAt = cmp.Or(n.heardAt, n.now)
	}
	return nil
}

func (n *peerNews) noteOldHome(log *client.CoveredLog) {
	if log.CurrentAsOf.After(n.currentAt) {
		n.currentAt = log.CurrentAsOf
	}
	origin, err := protocol.ParseOrigin(log.Origin)
	if end := (logEnd{origin, log.KnownSize}); err == nil && end.size > 0 && n.known.before(end) {
		n.known = end
	}
}

// confirmed reports whether the copy has everything that was logged before the wait began.
func (n *peerNews) confirmed() bool { return n.currentAt.After(n.began) }

// settled reports whether further waiting is unlikely to bring more entries.
func (n *peerNews) settled() bool {
	return n.now.IsZero() || (!n.heardAt.IsZero() && n.now.Sub(n.heardAt) >= settleTime)
}

func (n *peerNews) missing(held logEnd) string {
	if n.confirmed() || !held.before(n.known) {
		return ""
	}
	return fmt.Sprintf("It knows that %s has at least %d entries. ", n.known.log, n.known.size)
}

// caveat says what the issuer should check after a move whose end nobody has confirmed.
func (n *peerNews) caveat() string {
	when := "recently"
	if !n.currentAt.IsZero() {
		when = "after " + cli.FormatTime(n.currentAt)
	}
	return "If you signed or withdrew anything there " + when + ", check `mir assertion list` after the move, " +
		"and repeat what is missing."
}

func missingReceipts(noun string, receipts positions, held logEnd) string {
	var ids []string
	for id, end := range receipts {
		if held.before(end) {
			ids = append(ids, cli.Printable(id))
		}
	}
	if len(ids) == 0 {
		return ""
	}
	slices.Sort(ids)
	named := strings.Join(ids[:min(len(ids), maxNamedReceipts)], ", ")
	if len(ids) > maxNamedReceipts {
		named += fmt.Sprintf(" and %d more", len(ids)-maxNamedReceipts)
	}
	return fmt.Sprintf("Your receipts show %s that the new home lacks: %s. ", amount.Count(len(ids), noun), named)
}
