package eventlist

import (
	"archive/zip"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"
)

const (
	// maxPartBytes bounds the parts of a workbook that describe its sheets and styles.
	maxPartBytes = 16 << 20
	// maxStringBytes bounds the table of texts that a workbook's cells share, which is held in memory.
	maxStringBytes = 128 << 20
	// maxTitleRows is how many rows are searched for the names of the columns.
	maxTitleRows = 50
)

const saveAsCSVHint = "Save the table as .xlsx without a password, or as CSV in UTF-8, and use that file."

// workbook is an Excel workbook (ECMA-376).
type workbook struct {
	archive  *zip.Reader
	sheets   []sheet // the visible ones
	from1904 bool    // days are counted from 1904, as on old Macs
	formats  []numberFormat

	shared     strings.Builder // all shared texts, one after the other
	sharedEnds []uint32
}

type sheet struct{ name, part string }

// unreadable returns the fault for a workbook that cannot be parsed.
func unreadable(err error) *Fault {
	return fault(ReasonFormat, "this is a damaged workbook, or a workbook or archive in a format other than .xlsx",
		saveAsCSVHint).adding(fmt.Sprintf(" (%v)", err))
}

// openWorkbook reads a workbook's sheet up to the names of its columns.
func (t *Table) openWorkbook(r *Rules, in *Input) error {
	if r.options.Purpose == Receive {
		return ErrNoTable // a small request must not unpack into a large one
	}
	book, err := readWorkbook(in.file)
	if err != nil {
		return unreadable(err)
	}
	chosen, err := book.choose(r.options.Sheet)
	if err != nil {
		return err
	}
	top, err := book.top(chosen, maxTitleRows)
	if err != nil {
		return err
	}
	most := 0
	for _, row := range top {
		if known := r.knownNames(row.Cells); known > most {
			most, t.Header = known, row
		}
	}
	switch {
	case len(top) == 0:
		return ErrEmpty
	case most == 0:
		return r.noKnownName(top[0].Cells)
	case t.Header != top[0]:
		t.Title = cellAt(top[0].Cells, firstFilled(top[0].Cells))
	}
	t.again = func() (rowSource, error) {
		rows, err := book.open(chosen)
		for err == nil && rows.number < t.Header.Number {
			_, err = rows.next()
		}
		if err == nil {
			rows.width = len(t.Header.Cells)
		}
		return rows, err
	}
	t.rows, err = t.again()
	return err
}

// choose returns the sheet with a name, or else the only sheet that is not empty.
func (w *workbook) choose(name string) (sheet, error) {
	var filled []sheet
	var names []string
	for _, s := range w.sheets {
		if s.name == name {
			return s, nil
		}
		top, err := w.top(s, 1)
		if err != nil {
			return s, err
		}
		if len(top) > 0 {
			filled, names = append(filled, s), append(names, s.name)
		}
	}
	switch {
	case len(filled) == 0:
		return sheet{}, ErrEmpty
	case name != "":
		return sheet{}, fault(ReasonOption, fmt.Sprintf("the workbook has no sheet %q", name),
			"It has "+Quoted(names)+".")
	case len(filled) > 1:
		return sheet{}, fault(ReasonFormat, "the workbook has several sheets: "+Quoted(names),
			"Choose one with --sheet NAME.")
	}
	return filled[0], nil
}

// top returns the first rows of a sheet that are not empty.
func (w *workbook) top(s sheet, most int) ([]*Row, error) {
	rows, err := w.open(s)
	var top []*Row
	for err == nil && len(top) < most {
		var row *Row
		if row, err = rows.next(); err == nil {
			top = append(top, row)
		}
	}
	if errors.Is(err, io.EOF) {
		err = nil
	}
	return top, err
}

// readWorkbook reads everything but the sheets.
func readWorkbook(file *io.SectionReader) (*workbook, error) {
	archive, err := zip.NewReader(file, file.Size())
	if err != nil {
		return nil, err
	}
	w := &workbook{archive: archive}
	var book struct {
		Properties struct {
			From1904 bool `xml:"date1904,attr"`
		} `xml:"workbookPr"`
		Sheets []struct {
			Name  string `xml:"name,attr"`
			State string `xml:"state,attr"`
			ID    string `xml:"id,attr"`
		} `xml:"sheets>sheet"`
	}
	var links struct {
		All []struct {
			ID     string `xml:"Id,attr"`
			Type   string `xml:"Type,attr"`
			Target string `xml:"Target,attr"`
		} `xml:"Relationship"`
	}
	if err := w.decode("xl/workbook.xml", &book); err != nil {
		return nil, err
	}
	if err := w.decode("xl/_rels/workbook.xml.rels", &links); err != nil {
		return nil, err
	}
	w.from1904 = book.Properties.From1904
	parts, byKind := map[string]string{}, map[string]string{}
	for _, link := range links.All {
		part, absolute := strings.CutPrefix(link.Target, "/")
		if !absolute {
			part = path.Join("xl", part)
		}
		parts[link.ID], byKind[path.Base(link.Type)] = part, part
	}
	for _, s := range book.Sheets {
		if s.State == "" || s.State == "visible" {
			w.sheets = append(w.sheets, sheet{s.Name, parts[s.ID]})
		}
	}
	if part := byKind["styles"]; part != "" {
		err = w.readStyles(part)
	}
	if part := byKind["sharedStrings"]; part != "" && err == nil {
		err = w.readShared(part)
	}
	return w, err
}

// part is an XML file in a workbook.
type part struct {
	*xml.Decoder
	left *io.LimitedReader // bounds the element that is being read
}

// openPart opens a file of the archive. It holds no resources, so it need not be closed.
func (w *workbook) openPart(name string) (*part, error) {
	at := slices.IndexFunc(w.archive.File, func(f *zip.File) bool { return strings.EqualFold(f.Name, name) })
	if at < 0 {
		return nil, fmt.Errorf("it has no %.80s", name)
	}
	file, err := w.archive.File[at].Open()
	if err != nil {
		return nil, err
	}
	left := &io.LimitedReader{R: file, N: maxPartBytes}
	return &part{xml.NewDecoder(left), left}, nil
}

func (w *workbook) decode(name string, into any) error {
	p, err := w.openPart(name)
	if err != nil {
		return err
	}
	return p.Decode(into)
}

// decodeNext decodes the next element with a name, and returns io.EOF after the last one.
func (p *part) decodeNext(name string, into any) error {
	for {
		p.left.N = 4 * maxRowBytes
		token, err := p.Token()
		if err != nil {
			return err
		}
		if start, is := token.(xml.StartElement); is && start.Name.Local == name {
			return p.DecodeElement(into, &start)
		}
	}
}

func (w *workbook) readShared(name string) error {
	p, err := w.openPart(name)
	if err != nil {
		return err
	}
	for w.shared.Len()+4*len(w.sharedEnds) < maxStringBytes {
		var text richText
		if err := p.decodeNext("si", &text); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		w.shared.WriteString(text.String())
		w.sharedEnds = append(w.sharedEnds, uint32(w.shared.Len()))
	}
	return fmt.Errorf("its texts have more than %d bytes", maxStringBytes)
}

func (w *workbook) readStyles(name string) error {
	var styles struct {
		Formats []struct {
			ID   int    `xml:"numFmtId,attr"`
			Code string `xml:"formatCode,attr"`
		} `xml:"numFmts>numFmt"`
		Cells []struct {
			Format int `xml:"numFmtId,attr"`
		} `xml:"cellXfs>xf"`
	}
	if err := w.decode(name, &styles); err != nil {
		return err
	}
	custom := map[int]numberFormat{}
	for _, format := range styles.Formats {
		custom[format.ID] = parseFormat(format.Code)
	}
	for _, style := range styles.Cells {
		format, isCustom := custom[style.Format]
		if !isCustom {
			format = builtInFormat(style.Format)
		}
		w.formats = append(w.formats, format)
	}
	return nil
}
