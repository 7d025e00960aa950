package eventlist

import (
	"fmt"
	"slices"
	"strings"
)

// Reason says why a row is not an event, or why a list cannot be read. The portal's reader uses the
// same names.
type Reason string

// The reasons for which a row is left out. Such rows are ordinary, and are not errors.
const (
	ReasonGuest     Reason = "guest"     // the row has no customer
	ReasonContinued Reason = "continued" // it is a further line item of the order above
	ReasonUnchosen  Reason = "unchosen"  // its status, or another column, was not chosen
	ReasonTotal     Reason = "total"     // it holds a total
	ReasonNegative  Reason = "negative"  // it would be a purchase, but its amount is negative
	ReasonFree      Reason = "free"      // it is an order that cost nothing, and has no time of payment
)

var leftOutReasons = []Reason{ReasonGuest, ReasonContinued, ReasonUnchosen, ReasonTotal, ReasonNegative, ReasonFree}

// The reasons for which a row or a list is refused.
const (
	ReasonOption      Reason = "option"      // an option is invalid
	ReasonFormat      Reason = "format"      // the input is not a table that can be read
	ReasonMarkup      Reason = "markup"      // the input is XML or a web page
	ReasonColumns     Reason = "columns"     // columns are missing, unknown or ambiguous
	ReasonStatus      Reason = "status"      // rows must be chosen by their status
	ReasonMarked      Reason = "marked"      // a column marks the purchase as undone, or as a test
	ReasonQuote       Reason = "quote"       // a quotation mark is misplaced
	ReasonCells       Reason = "cells"       // the cells do not line up with the columns
	ReasonCut         Reason = "cut"         // the last line may be cut off
	ReasonHidden      Reason = "hidden"      // the workbook hides the row
	ReasonMerged      Reason = "merged"      // a cell is merged with the one above it
	ReasonEncoding    Reason = "encoding"    // a cell is not in UTF-8, or may contain escapes
	ReasonEmpty       Reason = "empty"       // a value is missing
	ReasonDomain      Reason = "domain"      // the row names a domain, and the node chooses it
	ReasonID          Reason = "id"          // the ID is damaged
	ReasonEventID     Reason = "eventid"     // the event's own ID is damaged
	ReasonPlaceholder Reason = "placeholder" // the ID may stand for no customer
	ReasonFormatted   Reason = "formatted"   // the ID may be a formatted number
	ReasonMasked      Reason = "masked"      // the cell's format shows another ID than the cell holds
	ReasonCapitals    Reason = "capitals"    // an earlier row has the address with other capitals
	ReasonTime        Reason = "time"        // the time cannot be read
	ReasonOrder       Reason = "order"       // the order of day and month is not known
	ReasonZone        Reason = "zone"        // the time zone is not known
	ReasonZones       Reason = "zones"       // the list and the options name different zones
	ReasonClocks      Reason = "clocks"      // the clocks skipped the time, or showed it twice
	ReasonNoDate      Reason = "nodate"      // the time stands for a missing date
	ReasonEarly       Reason = "early"       // the time may stand for a missing date
)

// Fault says why a row is not an event, or why a list cannot be read.
type Fault struct {
	Reason Reason
	// Role is the role of the column that the fault is about. It is empty for a whole row or list.
	Role string
	// Message may quote a cell. Discreet says the same without doing so, since any cell may be a
	// user's ID.
	Message, Discreet string
	// Hint says what to do, and never quotes a row.
	Hint string
}

// Error returns the message.
func (f *Fault) Error() string { return f.Message }

// LeftOut reports whether the row is an ordinary one that holds no event. It is false for nil.
func (f *Fault) LeftOut() bool {
	return f != nil && slices.Contains(leftOutReasons, f.Reason)
}

// fault returns a fault whose message quotes no cell.
func fault(reason Reason, message, hint string) *Fault {
	return &Fault{Reason: reason, Message: message, Discreet: message, Hint: hint}
}

// faultIn returns a fault about a value, which replaces the first {} in the message.
func faultIn(reason Reason, value, message, hint string) *Fault {
	before, after, _ := strings.Cut(message, "{}")
	discreet := strings.TrimRight(before, " ")
	if before == "" {
		discreet = "the value"
	}
	return &Fault{Reason: reason, Message: fmt.Sprintf("%s%.80s%s", before, value, after), Discreet: discreet + after,
		Hint: hint}
}

// about sets the role of the column that a fault is about.
func (f *Fault) about(role string) *Fault {
	f.Role = role
	return f
}

// adding continues the message with text that may quote cells.
func (f *Fault) adding(text string) *Fault {
	f.Message += text
	return f
}

// atLine puts a line number before the message.
func (f *Fault) atLine(line int) *Fault {
	f.Message = fmt.Sprintf("line %d: %s", line, f.Message)
	f.Discreet = fmt.Sprintf("line %d: %s", line, f.Discreet)
	return f
}

// maxNamed bounds the names or values that a message lists.
const maxNamed = 30

// Quoted lists names for a message.
func Quoted(names []string) string {
	var list []string
	for _, name := range names {
		if name = strings.Trim(name, " \t\r\""); name != "" {
			list = append(list, fmt.Sprintf("%.80q", name))
		}
	}
	if len(list) > maxNamed {
		return fmt.Sprintf("%s and %d more", strings.Join(list[:maxNamed], ", "), len(list)-maxNamed)
	}
	return strings.Join(list, ", ")
}

// argument writes entries as one shell word for a flag that takes a list separated by commas.
func argument(entries ...string) string {
	fields := make([]string, len(entries))
	for i, entry := range entries {
		fields[i] = csvField(entry)
	}
	return shellWord(strings.Join(fields, ","))
}

func csvField(text string) string {
	if strings.ContainsAny(text, "\",\r\n") {
		return `"` + strings.ReplaceAll(text, `"`, `""`) + `"`
	}
	return text
}

func shellWord(text string) string {
	const plain = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789_-./:,=@+%"
	if strings.Trim(text, plain) == "" {
		return text
	}
	return "'" + strings.ReplaceAll(text, "'", `'\''`) + "'"
}
