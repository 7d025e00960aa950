package issuer

import (
	"fmt"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cmd/mir/internal/cli"
	"mirnode/protocol"
)

// catchUpWait is how long the new home gets to complete its copy, unless --wait is longer.
const catchUpWait = time.Minute

// logEnd is a place in a node's logs. A move that ends there recognises all the earlier logs in full,
// even if they reach the new home later.
type logEnd struct {
	log  protocol.Origin
	size uint64
}

func (e logEnd) before(other logEnd) bool {
	if e.log.Epoch != other.log.Epoch {
		return e.log.Epoch < other.log.Epoch
	}
	return e.size < other.size
}

// newestLog returns where a node's copy of a home's logs ends.
func newestLog(node *cli.Client, home string) (end logEnd, _ error) {
	held, _, err := cli.Get[client.LogStatuses](node, "/log/heads")
	if err != nil {
		return end, err
	}
	for _, log := range held.Logs {
		origin, err := protocol.ParseOrigin(log.Origin)
		if err == nil && origin.Domain == home && origin.Epoch > end.log.Epoch && log.Size > 0 {
			end = logEnd{origin, log.Size}
		}
	}
	if end.size == 0 {
		return end, cli.Rejected(cli.WithHint("the new home has no copy of the log of "+home,
			"Choose a home that mirrors that log, or ask its operator to fetch the log from a peer."))
	}
	return end, nil
}

// chooseLog decides how much of the old home's logs the move recognises.
func (m *migration) chooseLog(oldHome string) error {
	held, err := newestLog(m.home, oldHome)
	if err != nil {
		return err
	}
	if m.move.LogSize != 0 { // the issuer has decided, and the old home has no say
		m.move.Log = held.log
		return nil
	}
	if held, err = m.awaitCopy(held); err != nil {
		return err
	}
	m.move.Log = held.log
	m.move.LogSize = m.provableSize(held.size)
	return nil
}

// awaitCopy waits until nothing shows that the new home's copy lacks records, and returns its end. The
// old home is asked only once, so a log that keeps growing does not hold the move up.
func (m *migration) awaitCopy(held logEnd) (logEnd, error) {
	oldHome := held.log.Domain
	statements, withdrawals := m.receiptsAfter(held)
	original, answered := m.askOldHome(held)
	news := peerNews{oldHome: oldHome}
	limit := max(m.wait, catchUpWait)
	deadline := time.Now().Add(limit)
	for first := true; ; first = false {
		if !answered {
			if err := news.update(m.home); err != nil {
				return held, err
			}
		}
		var err error
		if held, err = newestLog(m.home, oldHome); err != nil { // after the news, so that it is at least as recent
			return held, err
		}
		missing := original.missing(held) + news.missing(held) +
			missingReceipts("statement", statements, held) + missingReceipts("withdrawal", withdrawals, held)
		switch {
		case missing == "" && (answered || news.confirmed()):
			return held, nil
		case missing == "" && (news.settled() || time.Now().After(deadline)):
			cli.Note(m.cmd, "warning: the old home could not be asked. %s", news.caveat())
			return held, nil
		case time.Now().After(deadline):
			return held, incompleteCopy(held, missing)
		case first:
			cli.Note(m.cmd, "Waiting for up to %v for the new home to catch up with the log of %s.", limit, oldHome)
		}
		if !cli.Sleep(m.cmd.Context(), cli.FirstPoll) {
			return held, cli.ErrInterrupted
		}
	}
}

func incompleteCopy(held logEnd, missing string) error {
	return cli.Rejected(cli.WithHint(
		fmt.Sprintf("the issuer has not moved, because the new home has only %d entries of %s. %s",
			held.size, held.log, strings.TrimSpace(missing)),
		fmt.Sprintf("A move now would permanently disown your later statements and undo your later withdrawals. "+
			"Ask the new home's operator to check `mir status`, and run the command again. If those entries are lost "+
			"or are not yours, add --log-size %d, and repeat what is missing at the new home.", held.size)))
}
