// Package eventlist reads lists of events as shops, databases and spreadsheets export them.
//
// A list is a table in text or in an Excel workbook. One row names the columns, and each row below
// it is an event, a row that is left out (such as a guest's order or a total), or a row that is
// refused:
//
//	Order;Customer;Paid at (UTC);Status
//	1001;4711;16.02.2026 15:30:12;paid
//	1002;4712;16.02.2026 15:31:40;failed
//
// A claim is permanent, so the package never guesses. If a value could mean two things, the row is
// refused with a [Fault] that names the cause and the option that settles it.
//
// A row is no purchase if its status, a negative amount or a mark such as "Refunded?" says so. For
// everything that those rules miss, [Table.Divisions] shows a person the groups among the rows.
//
// [NewRules] checks the options, [NewInput] finds the format, [Rules.Open] finds the columns, and
// [Table.Next] streams the rows. A caller that has parsed JSON objects itself applies the same rules
// with [Rules.Bind] and [Columns.Read].
//
// The portal has a reader of its own in api/pages/portal/js, so that unused columns never leave the
// browser. Both readers must give the results in testdata/vectors.json.
// docs/reference/event-lists.md describes the rules for users.
package eventlist

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/nearest"
)

// Purpose says where a list is read, which decides what happens to its other columns.
type Purpose int

const (
	// Send reads a user, a type and a time for a node to sign, and ignores other columns.
	Send Purpose = iota
	// Sign also reads subjects, domains and metadata, and refuses columns that it does not know.
	Sign
	// Receive reads the body of a request. It is like Send, but HTTP has already shown that the list
	// is complete, so its last line needs no line break.
	Receive
)

// Options are a person's choices about a list, as they were typed. Hints name them as the flags of
// the command line.
type Options struct {
	Purpose Purpose
	// Type and Domain apply to events that name none.
	Type, Domain string
	// Columns maps roles, such as "user", to the list's names for them. An empty name for the role
	// "zone" ignores the time zones that the list states.
	Columns map[string]string
	// Skip names columns that are not part of the events.
	Skip []string
	// TimeZone is an IANA name or an offset, for times that name no zone.
	TimeZone string
	// DateOrder is "day-first" or "month-first", for dates such as 03/04/2026.
	DateOrder string
	// Statuses chooses rows by their status. Each entry is VALUE or VALUE=TYPE.
	Statuses []string
	// Where chooses rows by any column. Each entry is COLUMN=VALUE. A row must have one of the values
	// given for each of these columns. The value * accepts every row, whatever the column says about
	// it. In a column such as "Refunded?", the empty value also stands for 0, "no" and the like.
	Where []string
	// AnyStatus confirms that every row is an event, whatever its status.
	AnyStatus bool
	// RealIDs confirms IDs that look like placeholders, such as NA, and addresses that occur with
	// different capitals.
	RealIDs []string
	// FormattedIDs confirms that IDs such as 4,711 really contain their separators.
	FormattedIDs bool
	// EarlyDates confirms times from 1901 to February 1970.
	EarlyDates bool
	// IDFormat is "shown" or "stored", for a workbook whose cells show 4711 as K-04711.
	IDFormat string
	// Sheet names the sheet of a workbook that has several.
	Sheet string
}

// Rules are checked options. They are safe for concurrent use.
type Rules struct {
	options  Options
	zone     *time.Location      // nil if none was chosen
	order    dateOrder           // unknown if none was chosen
	mapped   map[string]string   // the list's names to roles
	noZone   bool                // zones that the list states are ignored
	statuses map[string]string   // folded statuses to types, or to "" for the usual type
	where    map[string][]string // names of columns to folded values
}

// NewRules checks options. Its error is a *Fault.
func NewRules(o Options) (*Rules, error) {
	r := &Rules{options: o, mapped: map[string]string{}, statuses: map[string]string{}, where: map[string][]string{}}
	var err error
	if r.zone, err = chosenZone(o.TimeZone); err != nil {
		return nil, err
	}
	if r.order = dateOrders[o.DateOrder]; r.order == 0 && o.DateOrder != "" {
		return nil, fault(ReasonOption, fmt.Sprintf("--date-order %.60q is not an order", o.DateOrder), orderHint)
	}
	if o.IDFormat != "" && o.IDFormat != shownIDs && o.IDFormat != storedIDs {
		return nil, fault(ReasonOption, fmt.Sprintf("--id-format %.60q is not known", o.IDFormat), idFormatHint)
	}
	for _, key := range slices.Sorted(maps.Keys(o.Columns)) {
		if err := r.mapColumn(key, strings.TrimSpace(o.Columns[key])); err != nil {
			return nil, err
		}
	}
	for _, entry := range o.Statuses {
		status, kind, _ := strings.Cut(entry, "=")
		kind = strings.TrimSpace(kind)
		if before, twice := r.statuses[fold(status)]; twice && before != kind {
			return nil, fault(ReasonOption, fmt.Sprintf("--status gives %.60q two types", status),
				"A row becomes one event, so give each status one type.")
		}
		r.statuses[fold(status)] = kind
	}
	if o.AnyStatus && len(o.Statuses) > 0 {
		return nil, fault(ReasonOption, "--status and --any-status contradict each other", "Use only one of them.")
	}
	for _, entry := range o.Where {
		name, value, found := strings.Cut(entry, "=")
		if name = strings.TrimSpace(name); !found || name == "" {
			return nil, fault(ReasonOption, fmt.Sprintf("--where %.60q names no column", entry), "Write COLUMN=VALUE.")
		}
		r.where[name] = append(r.where[name], fold(value))
	}
	return r, nil
}

// mapColumn records one entry of Options.Columns.
func (r *Rules) mapColumn(key, name string) error {
	role := RoleOf(key)
	if slices.Contains(helperRoles, key) {
		role = key
	}
	switch {
	case role == "":
		roles := slices.Concat(eventRoles, helperRoles)
		hint := "It has " + strings.Join(roles, ", ") + "."
		if near := nearest.Name(key, roles); near != "" {
			hint = "did you mean " + near + "? " + hint
		}
		return fault(ReasonOption, fmt.Sprintf("--columns: an event has no %.60q", key), hint)
	case role == RoleID && r.options.Purpose == Sign:
		return fault(ReasonOption, "--columns: only a node can keep an event's ID",
			"To tell events apart with a value that becomes public, use --columns metadata.order=NAME.")
	case role == roleZone && name == "":
		r.noZone = true
	case name == "": // it would match every empty cell
		return fault(ReasonOption, fmt.Sprintf("--columns: %.60q names no column", key+"="),
			"Name the column after the equals sign. To leave a column out, use --skip-columns NAME.")
	case r.mapped[name] != "" && r.mapped[name] != role:
		return fault(ReasonOption, fmt.Sprintf("--columns gives the column %.60q two roles", name),
			"To turn statuses into types, use --status VALUE=TYPE.")
	default:
		r.mapped[name] = role
	}
	return nil
}

// fold returns the form in which the values of a status are compared.
func fold(value string) string { return strings.ToLower(strings.TrimSpace(legible(value))) }
