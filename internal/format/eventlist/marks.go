package eventlist

import (
	"fmt"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/userid"
)

// everyValue is the value with which Options.Where accepts whatever a column says.
const everyValue = "*"

var (
	// undone matches the stems of the words for cancelling, refunding and disputing.
	undone = lazyregexp.New(`cancel|refund|disput|chargeback|voided|storn|erstatt|rückzahl|annul|\banul|rembours|` +
		`\breturned\b|^(is )?returns?$|retourn[ié]|` +
		`litige|reembols|rimbors|terugbeta|zwrot|возврат|отмен|キャンセル|返金|取消|退款|취소|환불`)
	// terms matches the names of columns that only say whether an order could be undone.
	terms = lazyregexp.New(`able\b|bar\b|policy|terms|deadline|until|period|window|eligib|allow|frist|\burl\b|` +
		`net of|^(can|may|no|not|non|free)\b`)
	// unset matches the folded values with which a column marks nothing, apart from zero and null.
	unset = lazyregexp.New(`^([-–—]*|n|f|false|falsch|faux|fals[oa]|none|na|nan|nat|nein|nee|não|nie|nej|нет|` +
		`いいえ|なし|否|无|(not?|non|nicht|keine?|sin|sans|aucune?)([ _-].*|refund.*|cancel.*|disput.*)?|` +
		`(000[01]-0[01]-0[01]|1970-01-01).*)$`)

	// testGateway matches the folded names of payment gateways that move no money.
	testGateway = lazyregexp.New(
		`\(for testing\)|\b(bogus|test|dummy)[ _-](payment[ _-])?gateway\b|^(bogus|test|sandbox)$`)

	// These patterns match plain names. A translated name for a status may also mean a province, so
	// such a column only counts for the values that it is known to have for unfinished orders.
	testName       = lazyregexp.New(`^(is)?test(mode|order|payment)?\??$`)
	modeName       = lazyregexp.New(`^((payment)?mode|modus|environment)$`)
	gatewayName    = lazyregexp.New(`gateway|^payment(method|provider|processor)`)
	translatedName = lazyregexp.New(`^([ée]tat|estado|stato|zustand|state)$`)
)

// undoneWords are the folded values that mark a row in whatever column they are.
var undoneWords = wordSet(`refund, refunded, reversal, cancelled, canceled, cancellation, voided, dispute,
	disputed, chargeback, declined, storno, storniert, stornierung, rückzahlung, erstattung, rückerstattung,
	erstattet, rückbuchung, abgelehnt, remboursement, remboursé, remboursée, annulé, annulée, annulation, refusé,
	refusée, litige, reembolso, reembolsado, cancelado, anulado, rechazado, denegado, estorno, rimborso, rimborsato,
	annullato, rifiutato, terugbetaling, terugbetaald, geannuleerd, geweigerd,
	return, returned, retour, retoure, retourné, retournée,
	retourniert, rücksendung, rückgabe, devolución, devuelto, devolução, devolvido, reso, geretourneerd`)

// qualifiers matches the words around one of undoneWords that do not change what it says, as in
// "partially_refunded" and "Refund issued".
var qualifiers = lazyregexp.New(
	`^(partial(ly)?|full|fully|payment|order|sales?|customer|item)[ _-]|` +
		`[ _-](issued|processed|completed|pending|requested)$`)

// isUndone reports whether a cell marks its row in whatever column it is.
func isUndone(cell string) bool { return undoneWords[qualifiers.ReplaceAllString(fold(cell), "")] }

func wordSet(list string) map[string]bool {
	set := map[string]bool{}
	for word := range strings.SplitSeq(list, ",") {
		set[strings.TrimSpace(word)] = true
	}
	return set
}

// marker says how a column shows that a row is not a purchase.
type marker int

const (
	byWord     marker = iota // a value such as "refund"
	byPresence               // any value, under a name such as "Cancelled at" or "Test"
	byAbsence                // "false", under the name "livemode"
	byMode                   // the value "test"
	byGateway                // the name of a gateway for tests
	byStatus                 // the status of an unfinished order
)

// markerOf returns how a column marks rows.
func (c *Columns) markerOf(i int) marker {
	switch {
	case undone.MatchString(c.words[i]) && !terms.MatchString(c.words[i]), testName.MatchString(c.plain[i]):
		return byPresence
	case c.plain[i] == "livemode":
		return byAbsence
	case modeName.MatchString(c.plain[i]):
		return byMode
	case gatewayName.MatchString(c.plain[i]):
		return byGateway
	case translatedName.MatchString(c.plain[i]):
		return byStatus
	}
	return byWord
}

// marks reports whether a cell marks its row.
func (m marker) marks(cell string) bool {
	if cell == "" {
		return false
	}
	switch m {
	case byPresence:
		a, isNumber := readAmount(cell)
		return (!isNumber || a.sign != 0) && !userid.Null(cell) && !unset.MatchString(fold(cell))
	case byAbsence:
		return fold(cell) == "false" || cell == "0"
	case byMode:
		return fold(cell) == "test" || fold(cell) == "sandbox"
	case byGateway:
		return testGateway.MatchString(fold(cell)) || isUndone(cell)
	case byStatus:
		return unfinished.MatchString(fold(cell)) || isUndone(cell)
	case byWord:
	}
	const longest = 24 // most cells are longer or are numbers, and need not be folded
	return len(cell) <= longest && cell[0] > '9' && isUndone(cell)
}

// describes reports whether a column says something about a row other than who and when.
func (c *Columns) describes(i int) bool {
	role := c.roles[i]
	isDetail := role == "" || role == RoleStatus || role == RoleType || strings.HasPrefix(role, MetadataPrefix)
	return isDetail && i != c.clock && i != c.zone
}

// decided reports whether an option chooses rows by a column.
func (c *Columns) decided(i int) bool {
	return i == c.status && len(c.rules.statuses) > 0 || c.rules.where[c.names[i]] != nil
}

// checkMarks refuses a purchase that a column marks as cancelled, refunded, disputed or a test.
func (c *Columns) checkMarks(cells []string) *Fault {
	if c.rules.options.AnyStatus {
		return nil
	}
	var marked []int
	var accepted []string // whoever chooses a refund in one column need not do so in the others
	for i, m := range c.markers {
		switch cell := cellAt(cells, i); {
		case c.decided(i):
			accepted = append(accepted, c.stemOf(i, cell))
		case m.marks(cell) && c.describes(i):
			marked = append(marked, i)
		}
	}
	for _, i := range marked {
		cell := cellAt(cells, i)
		if stem := c.stemOf(i, cell); stem != "" && slices.Contains(accepted, stem) {
			continue
		}
		if c.markers[i] == byPresence {
			return fault(ReasonMarked, fmt.Sprintf("the column %q says that this may not be a purchase", c.names[i]),
				"Leave out the rows that it marks with "+c.whereFlag(i, "")+" or, if they are purchases, accept them with "+
					c.whereFlag(i, everyValue)+".")
		}
		return faultIn(ReasonMarked, legible(cell),
			fmt.Sprintf("the value {} in %q is not that of a completed purchase", c.names[i]),
			c.whereHint(i)+" If the column does not matter, use "+c.whereFlag(i, everyValue)+".")
	}
	return nil
}

// stemOf returns the stem of the word, such as "refund", with which a cell marks its row, or "".
func (c *Columns) stemOf(i int, cell string) string {
	if c.markers[i] != byPresence {
		return undone.FindString(fold(cell))
	}
	if byPresence.marks(cell) {
		return undone.FindString(c.words[i])
	}
	return ""
}
