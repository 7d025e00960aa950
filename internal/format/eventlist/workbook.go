package eventlist

import (
	"archive/zip"
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/url"
	"path"
	"strconv"
	"strings"
)

// maxTitleRows is how many rows are searched for the names of the columns.
const maxTitleRows = 50

const saveAsCSVHint = "Save the table as .xlsx without a password, or as CSV in UTF-8, and use that file."

// workbook is an Excel workbook (ECMA-376).
type workbook struct {
	files    map[string]*zip.File // by partName
	outlines map[sheet]*outline   // of the sheets that were opened
	left     uint64               // how many more bytes may be unpacked
	limit    uint64
	stopped  func() error

	sheets   []sheet // the visible ones
	from1904 bool    // days are counted from 1904, as on old Macs
	formats  []*numberFormat

	shared     strings.Builder // all shared texts, one after the other
	sharedEnds []uint32
}

type sheet struct{ name, part string }

// unreadable returns the fault for a workbook that cannot be parsed. It does not hide a limit or an
// interruption.
func unreadable(err error) error {
	if isFault(err) || errors.Is(err, context.Canceled) {
		return err
	}
	return damaged(err)
}

func damaged(err error) *Fault {
	return fault(ReasonFormat, "this is a damaged workbook, or a workbook or archive in a format other than .xlsx",
		saveAsCSVHint).adding(fmt.Sprintf(" (%v)", err))
}

// openWorkbook reads a workbook's sheet up to the names of its columns.
func (t *Table) openWorkbook(r *Rules, in *Input) error {
	if r.options.Purpose == Receive {
		return ErrNoTable // a small request must not unpack into a large one
	}
	book, err := readWorkbook(in.file, t.stopped)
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
	for _, s := range w.sheets {
		if s.name == name {
			return s, nil
		}
	}
	var filled []sheet
	var names []string
	for _, s := range w.sheets {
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
func readWorkbook(file *io.SectionReader, stopped func() error) (*workbook, error) {
	archive, err := zip.NewReader(file, file.Size())
	if err != nil && !errors.Is(err, zip.ErrInsecurePath) { // no part is written to a disk
		return nil, err
	}
	w := &workbook{files: map[string]*zip.File{}, outlines: map[sheet]*outline{}, stopped: stopped}
	w.limit = min(max(maxPacking*uint64(max(0, file.Size())), minUnpackedBytes), maxUnpackedBytes)
	w.left = w.limit
	for _, f := range archive.File {
		if name := partName(f.Name); w.files[name] == nil {
			w.files[name] = f
		}
	}
	main := "xl/workbook.xml"
	if w.files["_rels/.rels"] != nil {
		_, byKind, err := w.links("")
		if err != nil {
			return nil, err
		}
		main = cmp.Or(byKind["officeDocument"], main)
	}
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
	if err := w.decode(main, &book); err != nil {
		return nil, err
	}
	byID, byKind, err := w.links(main)
	if err != nil {
		return nil, err
	}
	w.from1904 = book.Properties.From1904
	for _, s := range book.Sheets {
		if s.State == "" || s.State == "visible" {
			w.sheets = append(w.sheets, sheet{s.Name, byID[s.ID]})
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

// partName returns the form in which the names of parts are compared. Some programs for Windows
// write them with backslashes.
func partName(name string) string {
	if unescaped, err := url.PathUnescape(name); err == nil {
		name = unescaped
	}
	return strings.ToLower(path.Clean("/" + strings.ReplaceAll(name, `\`, "/"))[1:])
}

// links returns the parts to which a part refers, or to which the archive refers if from is "".
func (w *workbook) links(from string) (byID, byKind map[string]string, err error) {
	var links struct {
		All []struct {
			ID     string `xml:"Id,attr"`
			Type   string `xml:"Type,attr"`
			Target string `xml:"Target,attr"`
		} `xml:"Relationship"`
	}
	folder, file := path.Split(from)
	if err := w.decode(folder+"_rels/"+file+".rels", &links); err != nil {
		return nil, nil, err
	}
	byID, byKind = map[string]string{}, map[string]string{}
	for _, link := range links.All {
		target := link.Target
		if strings.IndexAny(target, `/\`) != 0 {
			target = folder + target
		}
		byID[link.ID], byKind[path.Base(link.Type)] = partName(target), partName(target)
	}
	return byID, byKind, nil
}

// check returns the outline of a part, unless the part passes a limit. The archive states the size of
// each part, and package zip refuses to unpack more than that.
func (w *workbook) check(name string, maxBytes uint64) (*outline, error) {
	file := w.files[name]
	switch {
	case file == nil:
		return nil, fmt.Errorf("it has no %.80s", name)
	case file.UncompressedSize64 > w.left:
		return nil, tooLarge("it unpacks into more than %d MiB", w.limit>>20)
	case file.UncompressedSize64 > maxBytes:
		return nil, tooLarge("its part %.80s unpacks into more than %d MiB", name, maxBytes>>20)
	}
	w.left -= file.UncompressedSize64
	content, err := w.unpack(name)
	if err != nil {
		return nil, err
	}
	return w.readOutline(content)
}

// unpack opens a file of the archive. It holds no resources, so it need not be closed.
func (w *workbook) unpack(name string) (io.Reader, error) {
	content, err := w.files[name].Open()
	return stoppable{content, w.stopped}, err
}

// stoppable reads until stopped returns an error.
type stoppable struct {
	in      io.Reader
	stopped func() error
}

// Read fills p, so that a bufio.Scanner need not search a long token again after every short read.
func (s stoppable) Read(p []byte) (n int, err error) {
	for err = s.stopped(); err == nil && n < len(p); {
		var more int
		more, err = s.in.Read(p[n:])
		n += more
	}
	return n, err
}

// part is an XML file in a workbook.
type part struct {
	*xml.Decoder
	left *io.LimitedReader // bounds the element that is being read
}

// openPart opens a part that has been checked.
func (w *workbook) openPart(name string) (*part, error) {
	content, err := w.unpack(name)
	if err != nil {
		return nil, err
	}
	left := &io.LimitedReader{R: content, N: maxPartBytes}
	return &part{xml.NewDecoder(left), left}, nil
}

func (w *workbook) decode(name string, into any) error {
	if _, err := w.check(name, maxPartBytes); err != nil {
		return err
	}
	p, err := w.openPart(name)
	if err != nil {
		return err
	}
	return p.Decode(into)
}

// decodeNext decodes the next element with a name, and returns io.EOF after the last one.
func (p *part) decodeNext(name string, into any) error {
	for {
		p.left.N = maxTokenBytes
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
	if _, err := w.check(name, maxStringBytes); err != nil {
		return err
	}
	p, err := w.openPart(name)
	if err != nil {
		return err
	}
	for {
		var text richText
		if err := p.decodeNext("si", &text); errors.Is(err, io.EOF) {
			return nil
		} else if err != nil {
			return err
		}
		w.shared.WriteString(text.String())
		w.sharedEnds = append(w.sharedEnds, uint32(w.shared.Len()))
	}
}

// sharedText returns the shared text with a number.
func (w *workbook) sharedText(number string) (text string, found bool) {
	i, err := strconv.Atoi(number)
	if err != nil || i < 0 || i >= len(w.sharedEnds) {
		return "", false
	}
	var from uint32
	if i > 0 {
		from = w.sharedEnds[i-1]
	}
	return w.shared.String()[from:w.sharedEnds[i]], true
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
	byID := map[int]*numberFormat{}
	for _, format := range styles.Formats {
		byID[format.ID] = new(parseFormat(format.Code))
	}
	for _, style := range styles.Cells {
		if byID[style.Format] == nil {
			byID[style.Format] = new(builtInFormat(style.Format))
		}
		w.formats = append(w.formats, byID[style.Format])
	}
	return nil
}
