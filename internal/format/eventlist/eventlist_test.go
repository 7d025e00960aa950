package eventlist_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"mirnode/internal/format/eventlist"
)

// vector is a list with the result that every reader must give: an error's reason, or for each row
// its line and either its event or the reason why it is none.
type vector struct {
	Name     string
	Text     []string
	Encoding string
	Options  eventlist.Options
	Rows     []string
	Minutes  []int // the lines whose times lack seconds, in the vectors that are about that
	Error    eventlist.Reason
	Proposal []string // the product, and the columns of the user and the time
}

func vectors(t testing.TB) (all []vector) {
	t.Helper()
	data, err := os.ReadFile("testdata/vectors.json")
	if err == nil {
		err = json.Unmarshal(data, &all)
	}
	if err != nil || len(all) == 0 {
		t.Fatal("there are no vectors:", err)
	}
	return all
}

func (v vector) bytes() []byte {
	encodings := map[string]encoding.Encoding{
		"": encoding.Nop, "latin1": charmap.Windows1252, "utf16le": unicode.UTF16(unicode.LittleEndian, unicode.IgnoreBOM),
	}
	data, _ := encodings[v.Encoding].NewEncoder().Bytes([]byte(strings.Join(v.Text, "")))
	return data
}

func open(data []byte, o eventlist.Options, pipe bool) (*eventlist.Table, error) {
	rules, err := eventlist.NewRules(o)
	if err != nil {
		return nil, err
	}
	var file *io.SectionReader
	if !pipe {
		file = io.NewSectionReader(bytes.NewReader(data), 0, int64(len(data)))
	}
	in, err := eventlist.NewInput(bytes.NewReader(data), file)
	if err != nil {
		return nil, err
	}
	return rules.Open(in)
}

// read returns the rows of a list in the form of the vectors.
func read(data []byte, o eventlist.Options, pipe bool) (rows []string, err error) {
	table, err := open(data, o, pipe)
	for err == nil {
		var row *eventlist.Row
		if row, err = table.Next(); errors.Is(err, io.EOF) {
			return rows, nil
		} else if err == nil && row.Fault != nil {
			rows = append(rows, fmt.Sprint(row.Line, " ", row.Fault.Reason))
		} else if err == nil {
			e := row.Event
			rows = append(rows, strings.TrimSpace(fmt.Sprintf("%d %s %s %s %s", row.Line, e.User, e.Type, e.Time, e.ID)))
		}
	}
	return rows, err
}

func faultOf(err error) eventlist.Fault {
	if f, is := errors.AsType[*eventlist.Fault](err); is {
		return *f
	}
	return eventlist.Fault{}
}

func TestVectors(t *testing.T) {
	for _, v := range vectors(t) {
		for _, pipe := range []bool{false, true} {
			rows, err := read(v.bytes(), v.Options, pipe)
			if faultOf(err).Reason != v.Error || v.Error == "" && err != nil || !slices.Equal(rows, v.Rows) {
				t.Errorf("%s (pipe: %v): error %v, want %q\ngot  %q\nwant %q", v.Name, pipe, err, v.Error, rows, v.Rows)
			}
			hint := strings.ReplaceAll(faultOf(err).Hint, `'\''`, "'") // as a shell reads it
			if p := v.Proposal; p != nil &&
				(!strings.Contains(hint, p[0]) || !strings.Contains(hint, "user="+p[1]+",timestamp="+p[2])) {
				t.Errorf("%s: the hint %q does not propose %q", v.Name, hint, p)
			}
		}
	}
}

func TestTimesWithoutSeconds(t *testing.T) {
	tried := 0
	for _, v := range vectors(t) {
		if v.Minutes == nil {
			continue
		}
		tried++
		var lines []int
		table, err := open(v.bytes(), v.Options, false)
		for err == nil {
			var row *eventlist.Row
			if row, err = table.Next(); err == nil && row.Event.IsMinute {
				lines = append(lines, row.Line)
			}
		}
		if !slices.Equal(lines, v.Minutes) {
			t.Errorf("%s: the lines %v lack seconds (%v), want %v", v.Name, lines, err, v.Minutes)
		}
	}
	if tried == 0 {
		t.Error("no vector is about minutes")
	}
}

func TestLinesMayEndInCRAlone(t *testing.T) {
	const rows = "7,2025-06-02T08:00:00Z,\"two\nlines\"\n\n8,2025-06-03T08:00:00Z,\n"
	options := eventlist.Options{Type: "transaction.completed"}
	lists := []string{"Orders\n\nuser,timestamp,note\n" + rows, "user,timestamp,note\n" + strings.Repeat(rows, 200)}
	for length := 4078; length < 4084; length++ { // the names end around the end of the reader's first look
		lists = append(lists, "user,timestamp,"+strings.Repeat("x", length)+"\n"+rows)
	}
	for _, list := range lists {
		want, err := read([]byte(list), options, false)
		if err != nil || len(want) < 2 {
			t.Fatalf("the list %.30q gives %q, %v, want its rows", list, want, err)
		}
		mac := strings.ReplaceAll(list, "\n", "\r")
		for _, saved := range []string{mac, strings.TrimSuffix(mac, "\r") + "\r\n", strings.ReplaceAll(list, "\n", "\r\n")} {
			for _, pipe := range []bool{false, true} {
				if got, err := read([]byte(saved), options, pipe); err != nil || !slices.Equal(got, want) {
					t.Errorf("%.30q of %d bytes (pipe: %t) gives %.60q, %v, want %.60q", saved, len(saved), pipe, got, err, want)
				}
			}
		}
	}
}

func TestADebitNeedsNoChoice(t *testing.T) {
	const list = `Date,Heure,Fuseau horaire,Type,État,Avant commission,De l'adresse email,Numéro de transaction,Impact sur le solde
14/04/2026,11:00:00,CEST,Paiement sur site marchand,Terminé,"30,00",a@example.org,T1,Crédit
15/04/2026,12:00:00,CEST,Paiement sur site marchand,Terminé,"-75,00",shop@example.org,T2,Débit
`
	got, err := read([]byte(list), eventlist.Options{
		Type: "transaction.completed", TimeZone: "Europe/Paris",
		Columns: map[string]string{"user": "De l'adresse email", "timestamp": "Date"},
	}, false)
	want := []string{"2 a@example.org transaction.completed 2026-04-14T09:00:00Z", "3 negative"}
	if err != nil || !slices.Equal(got, want) {
		t.Errorf("PayPal's French export gives %q (%v), want %q", got, err, want)
	}
}

func TestRefusalsNameTheirOption(t *testing.T) {
	options := map[eventlist.Reason]string{
		eventlist.ReasonPlaceholder: "--real-id",
		eventlist.ReasonFormatted:   "--formatted-ids", eventlist.ReasonEarly: "--early-dates",
		eventlist.ReasonZone: "--time-zone", eventlist.ReasonZones: "--time-zone",
		eventlist.ReasonNegative: "--where", eventlist.ReasonMarked: "--where", eventlist.ReasonCapitals: "--real-id",
	}
	for _, v := range vectors(t) {
		if options[eventlist.ReasonStatus] = "--any-status"; v.Options.Statuses != nil {
			options[eventlist.ReasonStatus] = "=*" // --any-status would contradict --status
		}
		table, err := open(v.bytes(), v.Options, false)
		for err == nil {
			var row *eventlist.Row
			if row, err = table.Next(); err != nil || row.Fault == nil {
				continue
			}
			if !strings.Contains(row.Fault.Hint, options[row.Fault.Reason]) {
				t.Errorf("%s, line %d: the hint %q does not name the option", v.Name, row.Line, row.Fault.Hint)
			}
			if user := row.Event.User; len(user) > 3 && strings.Contains(row.Fault.Discreet, " "+user+" ") {
				t.Errorf("%s, line %d: %q quotes the ID", v.Name, row.Line, row.Fault.Discreet)
			}
		}
	}
}

func TestInvalidOptions(t *testing.T) {
	for want, o := range map[string]eventlist.Options{
		"America/New_York":    {TimeZone: "EST"},
		"America/Denver":      {TimeZone: "MST"},
		"America/Los_Angeles": {TimeZone: "PST"},
		"not a time zone":     {TimeZone: "UTC+1"},
		"month-first":         {DateOrder: "us"},
		"did you mean user?":  {Columns: map[string]string{"usr": "A"}},
		"two roles":           {Columns: map[string]string{"type": "A", "status": "A"}},
		"two types":           {Statuses: []string{"paid=a.b", "Paid=a.c"}},
		"contradict":          {Statuses: []string{"paid"}, AnyStatus: true},
		"--id-format stored":  {IDFormat: "raw"},
		"COLUMN=VALUE":        {Where: []string{"paid"}},
	} {
		_, err := eventlist.NewRules(o)
		if f := faultOf(err); !strings.Contains(f.Message+f.Hint, want) {
			t.Errorf("%+v: %+v lacks %q", o, f, want)
		}
	}
}

// A file is checked to its end, however long it is. A pipe cannot be, so the reader asks instead.
func TestStatusFarBelow(t *testing.T) {
	row := "7,2025-06-02T08:00:00Z,paid," + strings.Repeat("x", 1<<19) + "\n"
	data := []byte("user,timestamp,status,note\n" + strings.Repeat(row, 70) + "8,2025-06-02T08:00:00Z,odd,\n")
	for pipe, want := range map[bool]string{false: `"odd" (1), "paid" (70)`, true: "too long to check"} {
		if _, err := open(data, eventlist.Options{Type: "a.b"}, pipe); !strings.Contains(faultOf(err).Message, want) {
			t.Errorf("pipe: %v: %v lacks %q", pipe, err, want)
		}
	}
}

func TestRowsAreBounded(t *testing.T) {
	data := "user,timestamp\n7,2025-06-02T08:00:00Z\n\"8" + strings.Repeat("and so on\n", 1<<17)
	rows, err := read([]byte(data), eventlist.Options{Type: "a.b"}, true)
	if len(rows) != 1 || !strings.HasPrefix(faultOf(err).Message, "line 3: the row has more than") {
		t.Errorf("%d rows, %v", len(rows), err)
	}
}

func TestMarkupIsNamed(t *testing.T) {
	for text, want := range map[string]string{
		`<?xml version="1.0"?><?mso-application progid="Excel.Sheet"?><Workbook/>`: "Excel's XML format",
		`<?xml version="1.0"?><orders/>`:                                           "an XML document",
		"<table>\n<tr><td>user</td></tr>":                                          "a web page (HTML)",
		`<html xmlns:s="urn:schemas-microsoft-com:office:spreadsheet">`:            "a web page (HTML)",
	} {
		_, err := open([]byte(text), eventlist.Options{}, false)
		if f := faultOf(err); !strings.Contains(f.Message, want) || !strings.Contains(f.Hint, ".xlsx") {
			t.Errorf("%s gives %+v, want %q", text, f, want)
		}
	}
}

// The groups are those of the rows that become events, and looking at them does not use up any row.
func TestDivisions(t *testing.T) {
	table, err := open([]byte(`user,timestamp,Status,Tilaus,Laji,Peruttu,Valuutta,Hinta
1,2025-06-02T08:00:00Z,paid,A1,Myynti,,EUR,5.00
2,2025-06-02T08:00:00Z,paid,A2,Hyvitys,2025-06-03 10:00,EUR,6.00
3,2025-06-02T08:00:00Z,paid,A3,Myynti,2025-06-04 10:00,EUR,7.00
4,2025-06-02T08:00:00Z,open,A4,Muu,,SEK,8.00
`), eventlist.Options{Statuses: []string{"paid=transaction.completed"}}, false)
	if err != nil {
		t.Fatal(err)
	}
	const want = `[{Laji [{"Myynti" 2} {"Hyvitys" 1}]} {Peruttu [{a date 2} {empty 1}]}]`
	if got, err := table.Divisions(); err != nil || fmt.Sprint(got) != want {
		t.Errorf("got %v, %v, want %s", got, err, want)
	}
	if row, err := table.Next(); err != nil || row.Event.User != "1" {
		t.Errorf("the first row is %+v, %v", row, err)
	}
}

// FuzzTable reads any bytes. A file and a pipe must give the same rows, and no line may belong
// to two rows.
func FuzzTable(f *testing.F) {
	for _, v := range vectors(f) {
		if data := v.bytes(); len(data) < 1000 {
			f.Add(data)
		}
	}
	f.Add(workbook(f, "", `<row><c t="s"><v>0</v></c><c t="s"><v>1</v></c></row>`))
	o := eventlist.Options{Type: "transaction.completed", TimeZone: "Europe/Berlin"}
	f.Fuzz(func(t *testing.T, data []byte) {
		fromFile, fileErr := read(data, o, false)
		fromPipe, pipeErr := read(data, o, true)
		if !slices.Equal(fromFile, fromPipe) || fmt.Sprint(fileErr) != fmt.Sprint(pipeErr) {
			t.Fatalf("a file gives %q, %v, and a pipe %q, %v", fromFile, fileErr, fromPipe, pipeErr)
		}
		table, err := open(data, o, false)
		if err == nil {
			_, err = table.Divisions()
		}
		for last := 0; err == nil; {
			var row *eventlist.Row
			if row, err = table.Next(); err != nil {
				break
			}
			if row.Line <= last || row.Last < row.Line {
				t.Fatalf("the row after line %d has the lines %d to %d", last, row.Line, row.Last)
			}
			last = row.Last
			if row.Fault == nil && (row.Event.User == "" || eventlist.CheckID(row.Event.User) != nil) {
				t.Fatalf("line %d has the user %q", row.Line, row.Event.User)
			}
		}
	})
}

func Example() {
	rules, _ := eventlist.NewRules(eventlist.Options{
		Columns:  map[string]string{"user": "Customer", "timestamp": "Paid at (UTC)"},
		Statuses: []string{"paid=transaction.completed"},
	})
	in, _ := eventlist.NewInput(strings.NewReader(`Order;Customer;Paid at (UTC);Status
1001;4711;16.02.2026 15:30:12;paid
1002;4712;16.02.2026 15:31:40;failed
`), nil)
	table, _ := rules.Open(in)
	for row, err := table.Next(); err == nil; row, err = table.Next() {
		if row.Fault != nil {
			fmt.Println(row.Line, row.Fault)
			continue
		}
		fmt.Println(row.Line, row.Event.User, row.Event.Type, row.Event.Time)
	}
	// Output:
	// 2 4711 transaction.completed 2026-02-16T15:30:12Z
	// 3 the value "failed" in "Status" was not chosen
}
