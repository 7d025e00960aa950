package eventlist_test

import (
	"archive/zip"
	"bytes"
	"context"
	"errors"
	"fmt"
	"html"
	"io"
	"maps"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/format/eventlist"
)

// workbook returns a workbook whose sheets have these rows.
func workbook(t testing.TB, properties string, sheets ...string) []byte {
	t.Helper()
	return archive(t, workbookParts(properties, sheets...), zip.Deflate)
}

// workbookParts returns the files of a workbook. Its shared texts are user, timestamp and K-7, and its
// styles 1 to 4 are a time, a date, a time in a German format, and five digits.
func workbookParts(properties string, sheets ...string) map[string]string {
	parts := map[string]string{
		"xl/sharedStrings.xml": `<sst><si><t>user</t></si><si><t>timestamp</t></si>` +
			`<si><r><t>K</t></r><r><t>_x002D_7</t></r><rPh><t>kay</t></rPh></si></sst>`,
		"xl/styles.xml": `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="[$-407]dd\.mm\.yyyy\ hh:mm"/>` +
			`<numFmt numFmtId="165" formatCode="00000"/></numFmts><cellXfs><xf numFmtId="0"/><xf numFmtId="22"/>` +
			`<xf numFmtId="14"/><xf numFmtId="164"/><xf numFmtId="165"/></cellXfs></styleSheet>`,
	}
	names, links := "", `<Relationship Id="a" Type="x/styles" Target="styles.xml"/>`+
		`<Relationship Id="b" Type="x/sharedStrings" Target="/xl/sharedStrings.xml"/>`
	for i, rows := range sheets {
		names += fmt.Sprintf(`<sheet name="Sheet%d" r:id="s%[1]d"/>`, i+1)
		links += fmt.Sprintf(`<Relationship Id="s%d" Type="x/worksheet" Target="worksheets/%[1]d.xml"/>`, i+1)
		parts[fmt.Sprintf("xl/worksheets/%d.xml", i+1)] = "<worksheet><sheetData>" + rows + "</sheetData></worksheet>"
	}
	parts["xl/workbook.xml"] = `<workbook xmlns:r="r">` + properties + "<sheets>" + names + "</sheets></workbook>"
	parts["xl/_rels/workbook.xml.rels"] = "<Relationships>" + links + "</Relationships>"
	return parts
}

func archive(t testing.TB, parts map[string]string, method uint16) []byte {
	t.Helper()
	var data bytes.Buffer
	archive := zip.NewWriter(&data)
	for name, text := range parts {
		w, err := archive.CreateHeader(&zip.FileHeader{Name: name, Method: method})
		if err != nil {
			t.Fatal(err)
		}
		io.WriteString(w, text)
	}
	archive.Close()
	return data.Bytes()
}

const sheetNames = `<row r="1"><c r="A1" t="inlineStr"><is><t>June</t></is></c></row>` +
	`<row r="3"><c r="A3" t="s"><v>0</v></c><c r="C3" t="s"><v>1</v></c></row>`

func TestWorkbookCells(t *testing.T) {
	const at, event = `s="1"><v>45810.333333333336</v>`, " a.b 2025-06-02T08:00:00Z"
	sheet, want := sheetNames, []string(nil)
	for i, c := range []struct{ row, user, time, want string }{
		{"", `t="s"><v>2</v>`, at, "K-7" + event},
		{"", `><v>8.123456789012E+12</v>`, `s="3"><v>45810.33333</v>`, "8123456789012" + event},
		{"", `s="4"><v>81</v>`, `t="str"><f>B1</f><v>2025-06-02 08:00</v>`, "00081" + event},
		{"", `><v>8123456789012340000</v>`, at, "id"},
		{"", `><f>B1</f>`, at, "id"},
		{"", `t="e"><v>#REF!</v>`, at, "id"},
		{"", `t="b"><v>0</v>`, at, "placeholder"},
		{"", `>`, at, "guest"},
		{"", `><v>7</v>`, `s="2"><v>45810</v>`, "time"},
		{"", `><v>7</v>`, `><v>45810.5</v>`, "time"},
		{"", `><v>7</v>`, `s="1"><v>0</v>`, "nodate"},
		{`hidden="1"`, `><v>7</v>`, at, "hidden"},
	} {
		sheet += fmt.Sprintf(`<row r="%d" %s><c r="A%[1]d" %[3]s</c><c r="C%[1]d" %[4]s</c></row>`, i+4, c.row, c.user, c.time)
		want = append(want, fmt.Sprint(i+4, " ", c.want))
	}
	for _, pipe := range []bool{false, true} {
		rows, err := read(workbook(t, "", "", sheet), eventlist.Options{Type: "a.b", TimeZone: "UTC"}, pipe)
		if err != nil || !slices.Equal(rows, want) {
			t.Errorf("%v\ngot  %q\nwant %q", err, rows, want)
		}
	}
}

func TestWorkbooks(t *testing.T) {
	sheet := sheetNames + `<row><c><v>7</v></c><c/><c s="1"><v>44348.5</v></c></row>`
	for _, c := range []struct {
		data        []byte
		sheet, want string
	}{
		{workbook(t, `<workbookPr date1904="1"/>`, sheet), "", "4 7 a.b 2025-06-02T12:00:00Z"},
		{workbook(t, "", sheetNames, sheet), "", `several sheets: "Sheet1", "Sheet2"`},
		{workbook(t, "", sheetNames, sheet), "Sheet2", "4 7 a.b 2021-06-01T12:00:00Z"},
		{workbook(t, "", sheet), "Orders", `no sheet "Orders"`},
		{workbook(t, "", sheet+`<row><c t="s"><v>9</v></c></row>`), "", "missing text"},
		{workbook(t, "", sheet+`<row><c r="ZZZZZZZZZZZZZZZ5"/></row>`), "", "out of place"},
		{workbook(t, "", sheet+`<row><c><v>`+strings.Repeat("1", 5<<20)+`</v></c></row>`), "", "a cell has more than 4 MiB"},
		{workbook(t, "", sheet)[:200], "", "damaged"},
	} {
		rows, err := read(c.data, eventlist.Options{Type: "a.b", TimeZone: "UTC", Sheet: c.sheet}, false)
		if got := fmt.Sprint(rows, err); !strings.Contains(got, c.want) {
			t.Errorf("%s lacks %q", got, c.want)
		}
	}
}

const (
	firstSheet = "xl/worksheets/1.xml"
	// oneOrder is a row below sheetNames, and oneEvent is its result.
	oneOrder = `<row r="4"><c r="A4"><v>4711</v></c><c r="C4" s="1"><v>46082.41667824074</v></c></row>`
	oneEvent = "4 4711 a.b 2026-03-01T10:00:01Z"
)

// result reads the files of a workbook, and returns its rows or its error.
func result(t *testing.T, parts map[string]string, o eventlist.Options) string {
	t.Helper()
	o.Type, o.TimeZone = "a.b", "UTC"
	rows, err := read(archive(t, parts, zip.Deflate), o, false)
	if err != nil {
		return err.Error()
	}
	return strings.Join(rows, ", ")
}

// replace changes the first occurrence of a text in a part.
func replace(parts map[string]string, name, old, text string) map[string]string {
	parts[name] = strings.Replace(parts[name], old, text, 1)
	return parts
}

func TestPartsWithOtherNames(t *testing.T) {
	for name, rename := range map[string]*strings.Replacer{
		"backslashes":     strings.NewReplacer("/", `\`),
		"no folder":       strings.NewReplacer("xl/", ""),
		"another name":    strings.NewReplacer("workbook.xml", "Book%201.xml"),
		"leading slashes": strings.NewReplacer("xl/", "/xl/"),
	} {
		parts := map[string]string{"_rels/.rels": `<Relationships><Relationship Type="x/officeDocument" Target="` +
			rename.Replace("xl/workbook.xml") + `"/></Relationships>`}
		for part, text := range workbookParts("", sheetNames+oneOrder) {
			parts[rename.Replace(part)] = strings.Replace(text, "/xl/shared", rename.Replace("/xl/shared"), 1)
		}
		if got := result(t, parts, eventlist.Options{}); got != oneEvent {
			t.Errorf("%s: got %s, want %s", name, got, oneEvent)
		}
	}
}

func TestRegionalDateFormats(t *testing.T) {
	for _, id := range []int{27, 31, 34, 36, 50, 55, 58, 71, 81} {
		parts := workbookParts("", sheetNames+oneOrder+`<row><c><v>7</v></c><c/><c s="1"><v>46082</v></c></row>`)
		replace(parts, "xl/styles.xml", `"22"`, fmt.Sprintf(`"%d"`, id))
		if got, want := result(t, parts, eventlist.Options{}), oneEvent+", 5 time"; got != want {
			t.Errorf("format %d: got %s, want %s", id, got, want)
		}
	}
}

func TestStrictTimes(t *testing.T) {
	for stored, want := range map[string]string{
		"15:59:59.99999979045242400": "16:00:00Z", "16:00:01.00000020954757600": "16:00:01Z",
		"16:00:00.24999979Z": "16:00:00.25Z", "16:00:00.123456": "16:00:00.123456Z", "16:00:00.1234567": "16:00:00.1234567Z",
	} {
		parts := workbookParts("", sheetNames+`<row><c><v>7</v></c><c/><c t="d"><v>2026-03-01T`+stored+`</v></c></row>`)
		if got := result(t, parts, eventlist.Options{}); got != "4 7 a.b 2026-03-01T"+want {
			t.Errorf("%s: got %s, want %s", stored, got, want)
		}
	}
}

func TestFormatsOfIDs(t *testing.T) {
	const number, text = `s="4"><v>4711</v>`, `s="4" t="str"><v>4711</v>`
	for _, c := range []struct{ code, cell, unasked, shown string }{
		{`"K-"00000`, number, "masked", "K-04711"},
		{`[$-409]000000`, number, "masked", "004711"},
		{`000\-000;[Red]0`, number, "masked", "004-711"},
		{`\K#`, number, "masked", "K4711"},
		{`"No. "General`, number, "masked", "No. 4711"},
		{`"K-"@`, text, "masked", "K-4711"},
		{`[<=9999]00\-00;000\-000`, number, "masked", "masked"},
		{`"K-"00000`, text, "4711", "4711"},
		{`[$-409]000`, number, "4711", "4711"},
		{`#,##0.00_ ;\-#,##0.00\ `, number, "4711", "4711"},
		{`0_);\(0\)`, number, "4711", "4711"},
		{`General`, number, "4711", "4711"},
	} {
		parts := workbookParts("", sheetNames+strings.Replace(oneOrder, `><v>4711</v>`, " "+c.cell, 1))
		replace(parts, "xl/styles.xml", "00000", html.EscapeString(c.code))
		for choice, user := range map[string]string{"": c.unasked, "shown": c.shown, "stored": "4711"} {
			want := strings.Replace(oneEvent, "4711", user, 1)
			if user == "masked" {
				want = "4 masked"
			}
			if got := result(t, parts, eventlist.Options{IDFormat: choice}); got != want {
				t.Errorf("%s with the choice %q: got %s, want %s", c.code, choice, got, want)
			}
		}
	}
}

// A workbook stores -80.00 as -80, so only the format shows that a column with an unknown name has amounts.
func TestNegativeAmountsByTheirFormat(t *testing.T) {
	for code, want := range map[string]string{
		`0.00`: "negative", `#,##0.00_ ;\-#,##0.00`: "negative", `#,##0\ [$€-407]`: "negative", `"$"0`: "negative",
		`[$-409]0`: "4711", `0.00%`: "4711", `0.000`: "4711", `General`: "4711",
	} {
		parts := workbookParts("", strings.TrimSuffix(sheetNames, "</row>")+`<c t="str"><v>Yhteensä</v></c></row>`+
			strings.TrimSuffix(oneOrder, "</row>")+`<c s="4"><v>-80</v></c></row>`)
		replace(parts, "xl/styles.xml", "00000", html.EscapeString(code))
		o := eventlist.Options{Type: "transaction.completed", TimeZone: "UTC", Purpose: eventlist.Send}
		if rows, err := read(archive(t, parts, zip.Deflate), o, false); len(rows) != 1 || !strings.HasPrefix(rows[0], "4 "+want) {
			t.Errorf("%s: got %q (%v), want %s", code, rows, err, want)
		}
	}
}

func TestMergedCells(t *testing.T) {
	const later, item = `<c r="C5" s="1"><v>46083.5</v></c>`, `<c r="B5" t="str"><v>Laces</v></c>`
	const guest = `<row r="6"><c r="C6" s="1"><v>46084.5</v></c></row>`
	for _, c := range []struct{ cells, merges, want string }{
		{later, `<mergeCell ref="A4:A5"/>`, "5 4711 a.b 2026-03-02T12:00:00Z"},
		{item, `<x:mergeCell ref='C4:C5'/><mergeCell ref="A4:B5"/>`, "5 continued"},
		{`<c r="A5"><v>7</v></c>`, `<mergeCell ref="C4:C5"/>`, "5 7 a.b 2026-03-01T10:00:01Z"},
		{later, `<mergeCell ref="A3:A5"/><mergeCell ref="A4:B4"/>`, "5 guest"},
	} {
		parts := workbookParts("", sheetNames+oneOrder+`<row r="5">`+c.cells+`</row>`+guest)
		replace(parts, firstSheet, "</sheetData>", "</sheetData><mergeCells>"+c.merges+"</mergeCells>")
		if got, want := result(t, parts, eventlist.Options{}), oneEvent+", "+c.want+", 6 guest"; got != want {
			t.Errorf("%s: got %s, want %s", c.merges, got, want)
		}
	}
	// Without its merged metadata, the second row may have been signed already.
	parts := workbookParts("", `<row><c t="s"><v>0</v></c><c t="s"><v>1</v></c><c t="str"><v>metadata.order</v></c></row>`+
		`<row><c><v>7</v></c><c s="1"><v>46083.5</v></c><c><v>1</v></c></row>`+
		`<row><c><v>7</v></c><c s="1"><v>46084.5</v></c></row>`)
	replace(parts, firstSheet, "</sheetData>", `</sheetData><mergeCell ref="C2:C3"/>`)
	if got := result(t, parts, eventlist.Options{Purpose: eventlist.Sign, Domain: "a.test"}); !strings.HasSuffix(got, "3 merged") {
		t.Errorf("merged metadata gives %s", got)
	}
}

func TestWorkbookLimits(t *testing.T) {
	plain := func(rows string) map[string]string { return workbookParts("", sheetNames+oneOrder+rows) }
	nested := strings.Repeat(`<a b="/>"><!-- </a> -->`, 100)
	for want, parts := range map[string]map[string]string{
		"nested more than 64 deep": plain(nested),
		"elements are nested":      replace(plain(""), "xl/sharedStrings.xml", "<si>", nested),
		"more than 1000 sheets": replace(plain(""), "xl/workbook.xml", "<sheets>",
			"<sheets>"+strings.Repeat(`<sheet name="a" r:id="s1"/>`, 20_000)),
		"more than 100 million cells":      plain(strings.Repeat(`<row><c r="XFD9"><v>1</v></c></row>`, 7000)),
		"it unpacks into more than 16 MiB": plain(strings.Repeat(" ", 17<<20)),
		"more than 2048 MiB of text": replace(plain(strings.Repeat(`<row><c t="s"><v>3</v></c></row>`, 5000)),
			"xl/sharedStrings.xml", "</sst>", "<si><t>"+strings.Repeat("x", 1<<19)+"</t></si></sst>"),
		"document type": replace(plain(""), firstSheet, "<worksheet>", "<!DOCTYPE worksheet><worksheet>"),
	} {
		// The table does not open, so no row is signed before the refusal.
		_, err := open(archive(t, parts, zip.Deflate), eventlist.Options{Type: "a.b"}, false)
		if !strings.Contains(faultOf(err).Message, want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	// Formatting reaches far beyond the values in many workbooks, and counts for nothing.
	if got := result(t, plain(strings.Repeat(`<row><c r="XFD9" s="1"/></row>`, 7000)), eventlist.Options{}); got != oneEvent {
		t.Errorf("wide empty rows give %s, want %s", got, oneEvent)
	}
}

func TestReadingStops(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	for _, data := range [][]byte{workbook(t, "", sheetNames+oneOrder), []byte("user,time,status\n7,1771255812,paid\n")} {
		rules, _ := eventlist.NewRules(eventlist.Options{Type: "a.b"})
		in, err := eventlist.NewInput(bytes.NewReader(data), nil)
		if err != nil {
			t.Fatal(err)
		}
		in.Stopped = ctx.Err
		table, err := rules.Open(in)
		if err == nil {
			_, err = table.Next()
		}
		if !errors.Is(err, context.Canceled) {
			t.Errorf("reading %.4q ends with %v, want the context's error", data, err)
		}
	}
}

// FuzzWorkbook changes the parts of a workbook, because a changed archive fails at its checksums.
// Rows must be in order, and every error must be one that explains itself.
func FuzzWorkbook(f *testing.F) {
	const more = `<row r="5" hidden="0"><c r="A5" s="4"><v>7</v></c><c r="B5" t="b"><v>1</v></c>` +
		`<c r="C5" t="d"><v>2026-03-01T15:59:59.99999979</v></c></row><row><c r="C6" s="3"><f>A1</f><v>46083.5</v></c></row>`
	parts := workbookParts(`<workbookPr date1904="0"/>`, sheetNames+oneOrder+more)
	replace(parts, firstSheet, "</sheetData>", `</sheetData><!-- a --><mergeCell ref="A5:A6"/><![CDATA[b]]>`)
	names := []string{firstSheet, "xl/styles.xml", "xl/sharedStrings.xml", "xl/workbook.xml", "xl/_rels/workbook.xml.rels"}
	for i, name := range names {
		f.Add(uint8(i), parts[name], `"K-"00\-000;[<5][$€-407]#;;@`)
	}
	f.Fuzz(func(t *testing.T, which uint8, text, code string) {
		changed := replace(maps.Clone(parts), "xl/styles.xml", "00000", html.EscapeString(code))
		changed[names[int(which)%len(names)]] = text
		o := eventlist.Options{Type: "transaction.completed", TimeZone: "UTC", IDFormat: "shown"}
		table, err := open(archive(t, changed, zip.Store), o, false)
		for last := 0; err == nil; {
			var row *eventlist.Row
			if row, err = table.Next(); err != nil {
				break
			}
			if row.Line <= last || row.Fault == nil && eventlist.CheckID(row.Event.User) != nil {
				t.Fatalf("the row after line %d is %+v", last, row)
			}
			last = row.Line
		}
		if !errors.Is(err, io.EOF) && !errors.Is(err, eventlist.ErrEmpty) && faultOf(err).Message == "" {
			t.Fatalf("the error %v is no fault", err)
		}
	})
}
