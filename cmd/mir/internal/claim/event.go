package claim

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/nearest"
	"mirnode/internal/strictjson"
	"mirnode/internal/userid"
	"mirnode/protocol"
)

// The columns of a table of events, and the members of an event in JSON. A subject is given, or
// derived from a user's ID.
const (
	columnType      = "type"
	columnDomain    = "domain"
	columnUser      = "user"
	columnSubject   = "subject"
	columnTimestamp = "timestamp"
	columnMetadata  = "metadata"

	// metadataPrefix precedes the name of a member of the metadata.
	metadataPrefix = "metadata."
	// corePrefix begins the protocol's types. An event may leave it out.
	corePrefix = "mir."
)

// eventColumns lists the columns.
var eventColumns = []string{columnType, columnDomain, columnUser, columnSubject, columnTimestamp, columnMetadata}

// columnNames are accepted names of the columns, in lower case and without separators.
var columnNames = map[string]string{
	"type": columnType, "event": columnType, "claimtype": columnType, "eventtype": columnType,
	"domain": columnDomain,
	"user":   columnUser, "userid": columnUser, "userexternalid": columnUser, "externaluserid": columnUser,
	"subject":   columnSubject,
	"timestamp": columnTimestamp, "time": columnTimestamp, "occurredat": columnTimestamp,
	"metadata": columnMetadata,
}

// columnOf returns the column that a name means: one of eventColumns, or metadataPrefix and the name of
// a member; "" for any other text.
func columnOf(name string) string {
	name = strings.Trim(name, " \t\r\n\"")
	if len(name) > len(metadataPrefix) && strings.EqualFold(name[:len(metadataPrefix)], metadataPrefix) {
		return metadataPrefix + name[len(metadataPrefix):]
	}
	return columnNames[strings.NewReplacer(" ", "", "_", "", "-", "").Replace(strings.ToLower(name))]
}

const (
	flagDomain      = "domain"
	flagType        = "type"
	flagColumns     = "columns"
	flagSkipColumns = "skip-columns"
)

// eventRules are what all events of a list have in common.
type eventRules struct {
	domain  string         // of events that name none
	kind    string         // the type of events that name none
	zone    *time.Location // of times that name none; nil: they are refused
	skip    map[string]bool
	mapped  map[string]string // names that the list gives columns, to the columns
	derived *subjects

	// sends is set for events that are sent, and not signed here: they have a user, a type and a time.
	// Everything else is left out.
	sends bool
	left  []string // the columns that were left out
}

func addEventFlags(cmd *cobra.Command) {
	cmd.Flags().String(flagDomain, "", "domain of the events that name none")
	AddListFlags(cmd)
}

// AddListFlags adds the flags with which a list of events is read.
func AddListFlags(cmd *cobra.Command) {
	cmd.Flags().String(flagType, "", "type of the events that name none, such as transaction.completed")
	cmd.Flags().StringToString(flagColumns, nil,
		"what the list calls its columns, as in user=Customer,timestamp='Paid at'")
	cmd.Flags().String(flagTimeZone, "", "time zone of times that name none, such as Europe/Berlin or UTC")
	cmd.Flags().StringSlice(flagSkipColumns, nil, "columns of the list to leave out, separated by commas")
}

// newEventRules reads the flags of addEventFlags and addSecretFlags.
func newEventRules(cmd *cobra.Command) (*eventRules, error) {
	e, err := newListRules(cmd)
	if err != nil {
		return nil, err
	}
	if domain := cli.Flag(cmd, flagDomain); domain != "" {
		if e.domain, err = cli.DomainFlag(flagDomain, domain); err != nil {
			return nil, err
		}
	}
	e.derived, err = newSubjects(cmd)
	return e, err
}

// newListRules reads the flags of AddListFlags.
func newListRules(cmd *cobra.Command) (*eventRules, error) {
	e := &eventRules{kind: cli.Flag(cmd, flagType), skip: map[string]bool{}, mapped: map[string]string{}}
	var err error
	if e.zone, err = parseZone(cli.Flag(cmd, flagTimeZone)); err != nil {
		return nil, err
	}
	mapped, err := cmd.Flags().GetStringToString(flagColumns)
	if err != nil {
		return nil, err
	}
	for name, listed := range mapped {
		column := columnOf(name)
		if column == "" {
			return nil, cli.WithHint(fmt.Sprintf("--%s: an event has no %q", flagColumns, name),
				cli.Suggest(name, eventColumns, "It has "+strings.Join(eventColumns, ", ")+"."))
		}
		e.mapped[strings.TrimSpace(listed)] = column
	}
	skipped, err := cmd.Flags().GetStringSlice(flagSkipColumns)
	if err != nil {
		return nil, err
	}
	for _, name := range skipped {
		e.skip[strings.TrimSpace(name)] = true
	}
	return e, nil
}

// columnOf returns the column that a name in the list means: see the function of this name. What
// --columns says comes first.
func (e *eventRules) columnOf(name string) string {
	if column := e.mapped[strings.Trim(name, " \t\r\n\"")]; column != "" {
		return column
	}
	column := columnOf(name)
	for _, taken := range e.mapped {
		if taken == column {
			return ""
		}
	}
	if e.sends && column != columnUser && column != columnType && column != columnTimestamp && column != columnDomain {
		return ""
	}
	return column
}

// columns finds the columns by the names that a list gives them, and returns one for each name: "" for
// skipped and nameless ones.
func (e *eventRules) columns(names []string) ([]string, error) {
	found := make([]string, len(names))
	at := make(map[string]int, len(names))
	var unknown []string
	for i, name := range names {
		name = strings.TrimSpace(name)
		if name == "" || e.skip[name] {
			continue
		}
		column := e.columnOf(name)
		if column == "" && e.sends {
			if !slices.Contains(e.left, name) && len(e.left) < maxLeft {
				e.left = append(e.left, name)
			}
			continue
		}
		if column == "" {
			unknown = append(unknown, name)
			continue
		}
		if before, twice := at[column]; twice {
			return nil, cli.WithHint(fmt.Sprintf("%q and %q both name the %s", names[before], name, column),
				"Remove or rename one of them.")
		}
		if strings.Contains(strings.TrimPrefix(column, metadataPrefix), ".") {
			return nil, cli.WithHint(fmt.Sprintf("%q names a part of a member of the metadata", name),
				"Give the metadata as a JSON object, under the name metadata.")
		}
		at[column], found[i] = i, column
	}
	if unknown != nil {
		return nil, unknownColumns(unknown)
	}
	_, user := at[columnUser]
	if _, subject := at[columnSubject]; user && subject {
		return nil, cli.WithHint("there is a user and a subject, and the subject is derived from the user",
			"Remove one of them.")
	}
	if _, whole := at[columnMetadata]; whole {
		for column := range at {
			if strings.HasPrefix(column, metadataPrefix) {
				return nil, cli.WithHint("there is metadata, and also "+column, "Put it into the metadata.")
			}
		}
	}
	return found, nil
}

// maxLeft bounds the columns that are named as left out.
const maxLeft = 100

// unknownColumns returns the error for names that are no columns.
func unknownColumns(names []string) error {
	list := make([]string, len(names))
	var others []string
	for i, name := range names {
		list[i] = fmt.Sprintf("%q", name)
		if near := nearestColumn(name); near != "" {
			list[i] += fmt.Sprintf(" (did you mean %s?)", near)
		} else {
			others = append(others, name)
		}
	}
	hint := ""
	if others != nil {
		hint = fmt.Sprintf("To sign it, name it like %sorder. To leave it out: --%s %s", metadataPrefix,
			flagSkipColumns, cli.ShellQuote(skipValue(others)))
	}
	return cli.WithHint("not a column of a list of events: "+strings.Join(list, ", "), hint)
}

// nearestColumn returns the column that a mistyped name probably means, "" for none.
func nearestColumn(name string) string {
	if first, member, inside := strings.Cut(name, "."); inside {
		if nearest.Name(first, []string{columnMetadata}) == "" {
			return ""
		}
		return metadataPrefix + member
	}
	return nearest.Name(name, eventColumns)
}

// skipValue returns the value of --skip-columns for some names.
func skipValue(names []string) string {
	quoted := make([]string, len(names))
	for i, name := range names {
		if quoted[i] = name; strings.ContainsAny(name, "\",\n") {
			quoted[i] = `"` + strings.ReplaceAll(name, `"`, `""`) + `"`
		}
	}
	return strings.Join(quoted, ",")
}

var errNoValue = errors.New("there is no value")

// draft makes a claim of an event's values by column. Signing it validates them. The error comes
// with the column that it is about, "" for the whole event. It may be called in parallel.
func (e *eventRules) draft(values map[string]string, metadata json.RawMessage) (*protocol.Draft, string, error) {
	d := &protocol.Draft{
		Type: cmp.Or(values[columnType], e.kind), Domain: values[columnDomain], Subject: values[columnSubject],
		Metadata: metadata,
	}
	if d.Domain == "" {
		d.Domain = e.domain
	}
	if protocol.IsCoreType(corePrefix + d.Type) { // as in lists for `mir events send`
		d.Type = corePrefix + d.Type
	}
	user, hasUser := values[columnUser]
	switch {
	case d.Type == "":
		return nil, columnType, errNoValue
	case d.Domain == "":
		return nil, columnDomain, cli.WithHint(errNoValue.Error(), "Name the domain with --"+flagDomain+".")
	case hasUser && user == "":
		return nil, columnUser, errNoValue
	case !hasUser && d.Subject == "":
		return nil, columnSubject, errNoValue
	case values[columnTimestamp] == "":
		return nil, columnTimestamp, errNoValue
	}
	var err error
	if d.Timestamp, err = eventTime(values[columnTimestamp], e.zone); err != nil {
		return nil, columnTimestamp, err
	}
	if hasUser {
		if err = CheckListedID(user); err == nil {
			d.Subject, err = e.derived.of(d.Domain, user)
		}
		if err != nil {
			return nil, columnUser, err
		}
	}
	return d, "", nil
}

// madeFraction matches how programs write a whole number in a column with gaps. Amounts have two decimals.
var madeFraction = regexp.MustCompile(`^[0-9]+\.0$`)

// metadataText returns the text of a cell as a JSON string.
func metadataText(text string) (json.RawMessage, error) {
	switch {
	case userid.Shortened(text):
		return nil, cli.WithHint(fmt.Sprintf("%s is a number that a spreadsheet shortened: its last digits are lost",
			text),
			"Give its column the format Text, and export the table again from where the numbers are whole.")
	case strings.ContainsFunc(text, func(r rune) bool { return unicode.IsControl(r) && r != '\n' && r != '\t' }):
		return nil, cli.WithHint("the text contains a control character", "Remove it: a program left it there.")
	case userid.Failed(text):
		return nil, cli.WithHint(text+" is what programs show for a value that failed", "Mend the cell, or empty it.")
	case madeFraction.MatchString(text):
		return nil, cli.WithHint(text+" is how pandas and others write a whole number in a column with gaps",
			`Export it without the fraction (pandas: astype("Int64")), and amounts with two decimals (float_format="%.2f").`)
	}
	return strictjson.Marshal(text)
}
