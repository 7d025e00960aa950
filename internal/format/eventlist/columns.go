package eventlist

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/nearest"
)

// The roles of the columns that make up an event. A subject is either given or derived from a user.
const (
	RoleType      = "type"
	RoleDomain    = "domain"
	RoleUser      = "user"
	RoleSubject   = "subject"
	RoleTimestamp = "timestamp"
	RoleMetadata  = "metadata"

	// MetadataPrefix, followed by a name, is the role of one member of the metadata.
	MetadataPrefix = "metadata."
)

// The roles of the columns that help to read an event.
const (
	roleClock = "time-of-day"
	roleZone  = "zone"
	// RoleStatus is the role of the column by which Options.Statuses chooses rows.
	RoleStatus = "status"
	// RoleID is the role of the column with the shop's own IDs of its events. It is never guessed, because an
	// event_id may be that of a concert.
	RoleID = "id"
)

var (
	eventRoles  = []string{RoleType, RoleDomain, RoleUser, RoleSubject, RoleTimestamp, RoleMetadata}
	helperRoles = []string{roleClock, roleZone, RoleStatus, RoleID}
)

// usualNames are the plain names that have a role without any option.
var usualNames = map[string]string{
	"type": RoleType, "event": RoleType, "claimtype": RoleType, "eventtype": RoleType,
	"domain": RoleDomain,
	"user":   RoleUser, "userid": RoleUser, "userexternalid": RoleUser, "externaluserid": RoleUser,
	"subject":   RoleSubject,
	"timestamp": RoleTimestamp, "time": RoleTimestamp, "occurredat": RoleTimestamp,
	"metadata":        RoleMetadata,
	"eventexternalid": RoleID,
}

// These patterns match plain names.
var (
	zoneName    = lazyregexp.New(`^(timezone|tz|zeitzone|fuseauhoraire|zonahoraria|utcoffset)$`)
	statusName  = lazyregexp.New(`statu[st]|^(order|payment|transaction)state$`)
	mainStatus  = lazyregexp.New(`^(financial|payment|order|transaction|zahlungs|bestell)?(statu[st]|state)$`)
	orderNumber = lazyregexp.New(`^(order(id|number|no\.?|#)?|bestell(ung|nummer|nr\.?))$`)
)

// RoleOf returns the role that a column has by its name alone, or "" if it has none.
func RoleOf(name string) string {
	name = trimName(name)
	if len(name) > len(MetadataPrefix) && strings.EqualFold(name[:len(MetadataPrefix)], MetadataPrefix) {
		return MetadataPrefix + name[len(MetadataPrefix):]
	}
	return usualNames[plainName(name)]
}

// RoleOf returns the role of a column under these rules, or "" if it has none.
func (r *Rules) RoleOf(name string) string {
	if role := r.mapped[trimName(name)]; role != "" {
		return role
	}
	role := RoleOf(name)
	signedOnly := role == RoleSubject || strings.HasPrefix(role, RoleMetadata)
	isSigned := r.options.Purpose == Sign
	if r.maps(role) || (signedOnly && !isSigned) || (role == RoleID && isSigned) {
		return ""
	}
	return role
}

func (r *Rules) skips(name string) bool {
	return slices.ContainsFunc(r.options.Skip, func(skipped string) bool { return trimName(skipped) == name })
}

// maps reports whether the options name the column of a role.
func (r *Rules) maps(role string) bool {
	for _, mapped := range r.mapped {
		if mapped == role {
			return true
		}
	}
	return false
}

// Columns are the columns of one list, with their roles. They are not safe for concurrent use.
type Columns struct {
	rules  *Rules
	names  []string
	plain  []string // see plainName
	words  []string // see words
	roles  []string // "" for a column that is not part of the event
	export *export  // nil unless the list was recognised

	// The positions of columns, or -1.
	user, subject, kind, domain, timestamp, clock, zone, status, id int
	numbered                                                        int // has the orders' numbers, by its name

	filters []filter
	// undecided are the columns by which rows may have to be chosen, and no option does so.
	undecided []int
	markers   []marker // for each column
	// amounts may say what a row is worth, the best one first. So may unnamedAmounts, although their
	// names do not show it.
	amounts, unnamedAmounts []int
	quantities              []int // how many items a row is about

	namedZone   string                    // the zone in the name of the time's column
	zones       map[string]*time.Location // see statedZone
	provenOrder func() dateOrder          // what the other rows prove; nil if they cannot be seen
}

// filter is one column of Options.Where.
type filter struct {
	column int
	values []string
}

// Bind finds the roles of a list's columns, or of an object's members. Its error is a *Fault.
func (r *Rules) Bind(names []string) (*Columns, error) {
	c, f := r.bind(names)
	if f != nil {
		return nil, f
	}
	return c, nil
}

func (r *Rules) bind(names []string) (*Columns, *Fault) {
	c := &Columns{rules: r, zones: map[string]*time.Location{}}
	for _, name := range names {
		name = trimName(legible(name))
		role := ""
		if name != "" && !r.skips(name) {
			role = r.RoleOf(name)
		}
		c.names, c.plain, c.roles = append(c.names, name), append(c.plain, plainName(name)), append(c.roles, role)
	}
	c.export = recognise(c.plain)
	c.findChoices()
	if f := c.checkRoles(); f != nil {
		return nil, f
	}
	c.user, c.subject, c.kind, c.domain = c.at(RoleUser), c.at(RoleSubject), c.at(RoleType), c.at(RoleDomain)
	c.id, c.numbered = c.at(RoleID), slices.IndexFunc(c.plain, orderNumber.MatchString)
	c.findTime()
	for i, name := range c.names {
		c.words = append(c.words, words(name))
		c.markers = append(c.markers, c.markerOf(i))
	}
	c.findAmounts()
	for _, name := range slices.Sorted(maps.Keys(r.where)) {
		column := slices.Index(c.names, name)
		if column < 0 {
			return nil, c.lacks(fmt.Sprintf("--where: the list has no column %.60q", name), "")
		}
		c.filters = append(c.filters, filter{column, r.where[name]})
	}
	if len(r.statuses) > 0 && c.status < 0 {
		return nil, c.lacks("--status needs to know which column has the status", "Name it with --columns status=NAME.")
	}
	if f := c.checkChosenTypes(); f != nil {
		return nil, f
	}
	return c, c.checkUnknown()
}

// checkChosenTypes refuses to choose rows by a value in the column of types that cannot be a type, because
// each chosen row would be refused. Such a column holds statuses, although it is called "Type".
func (c *Columns) checkChosenTypes() *Fault {
	o := &c.rules.options
	if c.kind < 0 || len(o.Statuses) > 0 {
		return nil
	}
	column := c.names[c.kind]
	var statuses []string
	for _, entry := range o.Where {
		name, value, _ := strings.Cut(entry, "=")
		if value = strings.TrimSpace(value); strings.TrimSpace(name) != column {
			continue
		}
		if value == "" || value == everyValue || strings.ContainsAny(value, ".:") {
			return nil
		}
		statuses = append(statuses, value+"="+cmp.Or(o.Type, "TYPE"))
	}
	if statuses == nil {
		return nil
	}
	return fault(ReasonColumns,
		fmt.Sprintf("the column %.60q is read as each event's type, but --where chooses values that are not types", column),
		"If it holds statuses, choose the rows with --columns "+argument(RoleStatus+"="+column)+" --status "+
			argument(statuses...))
}

func (c *Columns) at(role string) int { return slices.Index(c.roles, role) }

// lacks returns a fault about a missing column, which lists the columns that there are.
func (c *Columns) lacks(message, hint string) *Fault {
	return fault(ReasonColumns, message, hint).adding(". It has " + Quoted(c.names))
}

// findChoices finds the status, and the columns by which rows may still have to be chosen.
func (c *Columns) findChoices() {
	var candidates, main []int
	if c.export != nil {
		if i := c.at(RoleSubject); i >= 0 && !c.rules.maps(RoleSubject) && c.rules.maps(RoleUser) {
			c.roles[i] = "" // PayPal's "Subject" is that of an email
		}
		for n, names := range c.export.choices {
			i := findAny(c.plain, names)
			if i < 0 || c.rules.mapped[c.names[i]] != "" {
				continue
			}
			c.roles[i] = "" // PayPal's "Type" and Square's "Event Type" are not types of claims
			if candidates = append(candidates, i); n == 0 {
				main = candidates[:1]
			}
		}
	} else {
		for i, name := range c.plain {
			if c.roles[i] == "" && len(candidates) < maxNamed && statusName.MatchString(name) {
				if candidates = append(candidates, i); mainStatus.MatchString(name) {
					main = append(main, i)
				}
			}
		}
		if main != nil {
			candidates = main // and not, for example, the status of shipping
		}
		main = candidates
	}
	if c.status = c.at(RoleStatus); c.status >= 0 {
		candidates = append(slices.Clip(candidates), c.status)
	} else if len(main) == 1 && !c.rules.maps(RoleStatus) {
		c.status = main[0]
	}
	// Of an unknown list, any one status may be the one that matters.
	if !c.rules.options.AnyStatus && (c.export != nil || !slices.ContainsFunc(candidates, c.decided)) {
		c.undecided = slices.DeleteFunc(slices.Clone(candidates), c.decided)
	}
}

// findTime finds the columns that belong to the time.
func (c *Columns) findTime() {
	c.timestamp, c.clock, c.zone = c.at(RoleTimestamp), c.at(roleClock), c.at(roleZone)
	if c.timestamp < 0 {
		return
	}
	date := c.plain[c.timestamp]
	for _, pair := range [][2]string{
		{"date", "time"}, {"datum", "uhrzeit"}, {"datum", "zeit"}, {"date", "heure"}, {"fecha", "hora"},
	} {
		if c.clock < 0 && strings.Contains(date, pair[0]) {
			c.clock = slices.Index(c.plain, strings.Replace(date, pair[0], pair[1], 1))
		}
	}
	if c.zone >= 0 {
		return
	}
	c.zone = slices.IndexFunc(c.plain, zoneName.MatchString)
	if c.namedZone = zoneOfName(c.names[c.timestamp]); c.namedZone == "" && c.clock >= 0 {
		c.namedZone = zoneOfName(c.names[c.clock])
	}
}

// checkRoles refuses columns that contradict each other.
func (c *Columns) checkRoles() *Fault {
	seen := map[string]string{}
	for i, role := range c.roles {
		if role == "" {
			continue
		}
		if before, twice := seen[role]; twice {
			return fault(ReasonColumns, fmt.Sprintf("%.60q and %.60q both name the %s", before, c.names[i], role),
				"Remove or rename one of them.")
		}
		seen[role] = c.names[i]
		member, isMember := strings.CutPrefix(role, MetadataPrefix)
		switch {
		case strings.Contains(member, "."):
			return fault(ReasonColumns, fmt.Sprintf("%.60q names a part of a member of the metadata", c.names[i]),
				"Give the metadata as a JSON object, under the name metadata.")
		case isMember && c.at(RoleMetadata) >= 0:
			return fault(ReasonColumns, "there is metadata, and also "+role, "Put it into the metadata.")
		}
	}
	if seen[RoleUser] != "" && seen[RoleSubject] != "" {
		return fault(ReasonColumns, "there is a user and a subject, and the subject is derived from the user",
			"Remove one of them.")
	}
	return nil
}

// Roles returns the role of each column, which is "" for one that is not part of the event.
func (c *Columns) Roles() []string { return c.roles }

// Name returns the list's name for the column of a role, or "" if there is no such column.
func (c *Columns) Name(role string) string {
	if i := c.at(role); role != "" && i >= 0 {
		return c.names[i]
	}
	return ""
}

// reads reports whether a column has any influence on the events.
func (c *Columns) reads(i int) bool {
	return c.roles[i] != "" || i == c.clock || i == c.zone && !c.rules.noZone || c.decided(i)
}

// Unused returns the names of the columns that are neither read nor skipped by an option.
func (c *Columns) Unused() []string {
	var unused []string
	for i, name := range c.names {
		if name != "" && !c.reads(i) && !c.rules.skips(name) {
			unused = append(unused, name)
		}
	}
	return unused
}

// checkUnknown refuses unused columns in a list that is signed here, so that a mistyped name cannot
// lose metadata. The many columns of a recognised export are not mistyped.
func (c *Columns) checkUnknown() *Fault {
	if c.rules.options.Purpose != Sign || c.export != nil {
		return nil
	}
	var list, others []string
	for _, name := range c.Unused() {
		if c.status >= 0 && name == c.names[c.status] && c.rules.options.AnyStatus {
			continue
		}
		if near := nearestRole(name); near != "" {
			list = append(list, fmt.Sprintf("%q (did you mean %s?)", name, near))
		} else {
			list, others = append(list, fmt.Sprintf("%q", name)), append(others, name)
		}
	}
	if list == nil {
		return nil
	}
	hint := ""
	if others != nil {
		hint = "To sign it, name it like metadata.order. To leave it out: --skip-columns " + argument(others...)
	}
	return fault(ReasonColumns, "not a column of a list of events: "+strings.Join(list, ", "), hint)
}

// nearestRole returns the role that a mistyped name probably means, or "".
func nearestRole(name string) string {
	if first, member, inside := strings.Cut(name, "."); inside {
		if nearest.Name(first, []string{RoleMetadata}) == "" {
			return ""
		}
		return MetadataPrefix + member
	}
	return nearest.Name(name, eventRoles)
}

// checkComplete refuses a table that lacks a column which every event needs or an option names.
func (c *Columns) checkComplete() *Fault {
	o := &c.rules.options
	typed := len(c.rules.statuses) > 0 && !slices.Contains(slices.Collect(maps.Values(c.rules.statuses)), "")
	var missing []string
	for _, need := range []struct {
		role  string
		given bool
	}{
		{RoleType, o.Type != "" || typed}, {RoleDomain, o.Domain != "" || o.Purpose != Sign},
		{RoleUser, c.subject >= 0}, {RoleTimestamp, false},
		{roleClock, !c.rules.maps(roleClock)}, {roleZone, !c.rules.maps(roleZone)},
		{RoleStatus, !c.rules.maps(RoleStatus)}, {RoleID, !c.rules.maps(RoleID)},
	} {
		if !need.given && c.at(need.role) < 0 {
			missing = append(missing, need.role)
		}
	}
	if missing == nil {
		return nil
	}
	hint := c.rules.namesHint()
	if c.export != nil {
		hint = c.proposal()
	}
	if slices.Contains(missing, RoleDomain) {
		hint = "If all events are of one domain, --domain can name it. " + hint
	}
	return c.lacks("the table has no column for: "+strings.Join(missing, ", "), hint)
}

// namesHint says how a table names its columns.
func (r *Rules) namesHint() string {
	const mapped = " Or say which column is which: --columns user=NAME,timestamp=NAME,type=NAME. " +
		"--type gives all events one type."
	if r.options.Purpose != Sign {
		return "The first row must name them: userExternalId,eventType,occurredAt." + mapped
	}
	return "The first row must name them: type,domain,user,timestamp. Columns like metadata.order are signed too." +
		mapped
}
