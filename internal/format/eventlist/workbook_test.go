package eventlist_test

import (
	"archive/zip"
	"bytes"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"mirnode/internal/format/eventlist"
)

// workbook returns a workbook whose sheets have these rows. Its shared texts are user, timestamp and
// K-7, and its styles 1 to 4 are a time, a date, a time in a German format, and five digits.
func workbook(t testing.TB, properties string, sheets ...string) []byte {
	t.Helper()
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
	var data bytes.Buffer
	archive := zip.NewWriter(&data)
	for name, text := range parts {
		w, err := archive.Create(name)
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
		{workbook(t, "", sheet+`<row><c><v>`+strings.Repeat("1", 5<<20)+`</v></c></row>`), "", "damaged"},
		{workbook(t, "", sheet)[:200], "", "damaged"},
	} {
		rows, err := read(c.data, eventlist.Options{Type: "a.b", TimeZone: "UTC", Sheet: c.sheet}, false)
		if got := fmt.Sprint(rows, err); !strings.Contains(got, c.want) {
			t.Errorf("%s lacks %q", got, c.want)
		}
	}
}
