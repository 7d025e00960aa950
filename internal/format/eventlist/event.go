package eventlist

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// Event is what a row says. Whoever signs it still checks its type, domain and subject.
type Event struct {
	// User is the domain's own ID of the user. It is empty if the list gives a Subject instead.
	User, Subject string
	Type, Domain  string
	// Time is in UTC, in the format of RFC 3339.
	Time string
	// IsMinute means that the time was written without seconds.
	IsMinute bool
	// ID is the domain's own ID of the event, or "". A list that is signed here has none.
	ID string
	// Order is the order's number, and OrderColumn the name of its column, if the list has one and no IDs. The
	// number is not part of the event.
	Order, OrderColumn string
}

// unfinished matches the folded statuses of orders that are certainly not completed purchases. It
// also matches the kinds of rows that PayPal and Square call completed although nothing was bought.
var unfinished = lazyregexp.New(`fail|void|pending|cancel|declin|denied|^(wc-)?refunded|revers|unpaid|expired|` +
	`hold|draft|fraud|authori[sz]ed|uncaptured|incomplete|storniert|fehlgeschlagen|ausstehend|` +
	`^requires_|^blocked$|reject|awaiting.payment|(^|payment )refund$|chargeback|withdrawal|^d[eé]bit$|^memo$|` +
	`abgelehnt|^rückzahlung|^erstattet|autorisierung|^soll$|refusé|^rembours|annul|en attente|échou|autorisation|` +
	`rechazad|denegad|^reembols|pendiente|fallid|autorización`)

// withoutSeconds matches a time whose first colon is followed only by minutes.
var withoutSeconds = lazyregexp.New(`^[^:]*:[0-9]{2}([^:]|$)`)

// anyValueHint says how to confirm that a column of statuses does not matter.
func (c *Columns) anyValueHint(column int) string {
	if len(c.rules.statuses) > 0 { // which rules out --any-status
		return " If the column does not matter, use " + c.whereFlag(column, everyValue) + "."
	}
	return " If every row is an event whatever its status, confirm that with --any-status."
}

// Read returns the event in a row's cells, or why there is none.
func (c *Columns) Read(cells []string) (Event, *Fault) { return c.read(cells, nil) }

// read is Read for a row whose cells in the columns money are formatted as amounts.
func (c *Columns) read(cells []string, money []int) (Event, *Fault) {
	o := &c.rules.options
	e := Event{
		User: cellAt(cells, c.user), Subject: cellAt(cells, c.subject),
		Type: cmp.Or(cellAt(cells, c.kind), o.Type), Domain: cmp.Or(cellAt(cells, c.domain), o.Domain),
	}
	if f := c.choose(cells, &e); f != nil {
		return e, f
	}
	purchase := isPurchase(e.Type)
	if purchase {
		if f := c.checkPurchase(cells, money); f != nil {
			return e, f
		}
	}
	if c.user >= 0 {
		if f := c.rules.checkUser(e.User); f != nil {
			return e, f.about(RoleUser)
		}
	}
	if purchase { // after the user, because a guest's row needs no choice
		if f := c.checkMarks(cells); f != nil {
			return e, f
		}
	}
	empty := func(role, hint string) *Fault { return fault(ReasonEmpty, "there is no value", hint).about(role) }
	switch {
	case e.Type == "":
		return e, empty(RoleType, "")
	case o.Purpose != Sign && e.Domain != "":
		return e, fault(ReasonDomain, "the events are signed for the issuer's own domain, whatever the list says",
			"If that is right, leave the column out: --skip-columns domain.").about(RoleDomain)
	case o.Purpose == Sign && e.Domain == "":
		return e, empty(RoleDomain, "Name the domain with --domain.")
	case c.user < 0 && o.Purpose != Sign:
		return e, empty(RoleUser, "")
	case c.user < 0 && e.Subject == "":
		return e, empty(RoleSubject, "")
	case cellAt(cells, c.timestamp) == "" && purchase && c.isFree(cells):
		return e, fault(ReasonFree, "the order cost nothing, and has no time of payment", "")
	case cellAt(cells, c.timestamp) == "":
		return e, empty(RoleTimestamp, "")
	}
	var f *Fault
	if e.Time, f = c.readTime(cells); f != nil {
		return e, f.about(RoleTimestamp)
	}
	e.IsMinute = strings.HasSuffix(e.Time, ":00Z") &&
		withoutSeconds.MatchString(cellAt(cells, c.timestamp)+" "+cellAt(cells, c.clock))
	if e.ID, f = eventID(cellAt(cells, c.id)); f != nil {
		return e, f.about(RoleID)
	}
	if c.id < 0 && c.numbered >= 0 {
		e.Order, e.OrderColumn = cellAt(cells, c.numbered), c.names[c.numbered]
	}
	return e, nil
}

// choose leaves out a row that the options do not choose, and gives the event the type of its status.
func (c *Columns) choose(cells []string, e *Event) *Fault {
	if column := c.filteredBy(cells); column >= 0 {
		return c.unchosen(cells, column)
	}
	if len(c.rules.statuses) > 0 {
		e.Type = cmp.Or(c.rules.statuses[fold(cellAt(cells, c.status))], e.Type)
	}
	return nil
}

// isPurchase reports whether a type of event says that something was bought.
func isPurchase(kind string) bool {
	kind = strings.TrimPrefix(kind, "mir.")
	return kind == "transaction.completed" || kind == "transaction.fulfilled"
}

// checkPurchase returns why a row's status or amount is not that of a purchase, or nil.
func (c *Columns) checkPurchase(cells []string, money []int) *Fault {
	// A list with only one status raises no question when it is opened, but that status may be "failed".
	for _, i := range c.undecided {
		status := cellAt(cells, i)
		if c.isDebit(fold(status), cells) {
			continue
		}
		if unfinished.MatchString(fold(status)) || c.export != nil && slices.Contains(c.export.refunded, fold(status)) {
			hint := "Choose the rows with --status VALUE=TYPE."
			if i != c.status {
				hint = c.whereHint(i)
			}
			return faultIn(ReasonStatus, status,
				fmt.Sprintf("the status {} in %q is not that of a completed purchase", c.names[i]),
				hint+c.anyValueHint(i))
		}
	}
	if i := c.negativeIn(cells, money); i >= 0 {
		return fault(ReasonNegative, fmt.Sprintf("the amount in %q is negative, as for a refund", c.names[i]),
			"If such rows are purchases, accept them with "+c.whereFlag(i, everyValue)+".")
	}
	return nil
}

// whereHint says how to choose rows by a column that is not the status.
func (c *Columns) whereHint(column int) string {
	return "Choose the rows with " + c.whereFlag(column, "VALUE") + ", once for each value."
}

// whereFlag returns the option that chooses the rows with a value in a column.
func (c *Columns) whereFlag(column int, value string) string {
	return "--where " + shellWord(c.names[column]+"="+value)
}

// filteredBy returns the column for which a row is not chosen, or -1 if it is chosen.
func (c *Columns) filteredBy(cells []string) int {
	for _, f := range c.filters {
		cell := cellAt(cells, f.column)
		unmarked := c.markers[f.column] == byPresence && slices.Contains(f.values, "") && !byPresence.marks(cell)
		if !unmarked && !slices.Contains(f.values, fold(cell)) && !slices.Contains(f.values, everyValue) {
			return f.column
		}
	}
	if len(c.rules.statuses) > 0 {
		if _, chosen := c.rules.statuses[fold(cellAt(cells, c.status))]; !chosen {
			return c.status
		}
	}
	return -1
}

func (c *Columns) unchosen(cells []string, column int) *Fault {
	return faultIn(ReasonUnchosen, fmt.Sprintf("%.60q", legible(cellAt(cells, column))),
		fmt.Sprintf("the value {} in %q was not chosen", c.names[column]), "")
}

// cellAt returns a cell without the white space around it, or "" if there is no such cell.
func cellAt(cells []string, i int) string {
	if i < 0 || i >= len(cells) {
		return ""
	}
	return strings.TrimSpace(cells[i])
}
