package copies

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"image"
	"image/draw"
	"image/jpeg"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/internal/media/detail"
)

// This file measures the second check, in which a reader compares a copy with a detail code.

// The groups of comparisons that have an aim.
const (
	honestCopy = iota
	changedCopy
	otherWords
	withoutAim
)

// detailRow counts the outcomes for one kind of copy.
type detailRow struct {
	name     string
	group    int
	copies   int
	outcomes map[detail.Outcome]int
	marked   int // copies in which a region touches the change
}

// detailTable compares copies with the detail codes of their originals.
type detailTable struct {
	rows   []*detailRow
	noCode int // originals that are too small or too plain
}

// measureDetails compares copies of the measured photographs, of drawn documents and of real ones.
func measureDetails(ctx context.Context, sources []source, options Options) (*detailTable, error) {
	t := new(detailTable)
	for _, s := range sources {
		if !s.measured || filepath.Ext(s.path) != ".jpg" {
			continue
		}
		photo, err := openCanvas(s.path)
		if err != nil || ctx.Err() != nil {
			return nil, cmp.Or(err, ctx.Err())
		}
		t.addPhotograph(options.random("details of "+filepath.Base(s.path)), photo)
	}
	for i := range 2 * options.Documents {
		if options.selects(i) && ctx.Err() == nil {
			t.addDocument(options.random(fmt.Sprint("details of document ", i)), i/2)
		}
	}
	if options.Layouts == "" {
		return t, ctx.Err()
	}
	paths, err := FindPictures(options.Layouts)
	for i := 0; i < len(paths) && err == nil; i++ {
		if options.selects(i) {
			err = cmp.Or(ctx.Err(), t.addReal(options.random("details of "+filepath.Base(paths[i])), paths[i]))
		}
	}
	return t, err
}

func (t *detailTable) addPhotograph(random *rand.Rand, photo canvas) {
	code := t.codeOf(photo)
	for _, edit := range edits {
		if edit.compared {
			t.compare(edit.row, honestCopy, code, compressed(edit.apply(random, photo), edit.quality), image.Rectangle{})
		}
	}
	t.compare("screenshot of a gallery or a feed", honestCopy, code,
		compressed(pick(random, inGallery, inFeed)(random, photo), 80), image.Rectangle{})
	patched, patch := withPatch(random, photo)
	t.compareChanged(random, "picture with a patch of 1 %", changedCopy, code, patched, patch)

	captioned, recaptioned, word := withChangedWord(random, caption(photo))
	t.compareChanged(random, "caption with a changed word", changedCopy, t.codeOf(captioned), recaptioned, word)
}

func (t *detailTable) addDocument(random *rand.Rand, number int) {
	kind := documentKinds[number%len(documentKinds)]
	document := kind.draw(random)
	code := t.codeOf(document)
	t.compare("drawn document, forwarded", honestCopy, code, forwarded(random, document), image.Rectangle{})
	t.compare("drawn document with other words", otherWords, code, compressed(kind.draw(random), 75), image.Rectangle{})

	genuine, fake, word := withChangedWord(random, post())
	t.compareChanged(random, "post with a changed word", changedCopy, t.codeOf(genuine), fake, word)
	genuine, fake, word = withChangedWord(random, letter())
	t.compareChanged(random, "full page with a changed word", withoutAim, t.codeOf(genuine), fake, word)
}

func (t *detailTable) addReal(random *rand.Rand, path string) error {
	document, err := openCanvas(path)
	if err == nil {
		t.compare("real document, forwarded", honestCopy, t.codeOf(document), forwarded(random, document), image.Rectangle{})
	}
	return err
}

// codeOf returns nil for a picture that gets no code.
func (t *detailTable) codeOf(original canvas) *detail.Code {
	data, _ := detail.Encode(greyOf(original.RGBA)) // without data, there is no code
	code, err := detail.Parse(data)
	if err != nil {
		t.noCode++
	}
	return code
}

// compareChanged scales and compresses a changed picture, so that the change keeps its place.
func (t *detailTable) compareChanged(
	random *rand.Rand, name string, group int, code *detail.Code, changed canvas, change image.Rectangle,
) {
	share := 0.5 + 0.5*random.Float64()
	at := func(p image.Point) image.Point { return image.Pt(int(share*float64(p.X)), int(share*float64(p.Y))) }
	t.compare(name, group, code, compressed(scaled(changed, share), 30+random.IntN(46)),
		image.Rectangle{Min: at(change.Min), Max: at(change.Max)})
}

func (t *detailTable) compare(name string, group int, code *detail.Code, picture *image.Gray, change image.Rectangle) {
	if code == nil {
		return
	}
	at := slices.IndexFunc(t.rows, func(r *detailRow) bool { return r.name == name })
	if at < 0 {
		at, t.rows = len(t.rows), append(t.rows, &detailRow{name: name, group: group, outcomes: map[detail.Outcome]int{}})
	}
	row, result := t.rows[at], code.Compare(picture)
	row.copies++
	row.outcomes[result.Outcome]++
	width, height := float64(picture.Rect.Dx()), float64(picture.Rect.Dy())
	if slices.ContainsFunc(result.Regions, func(b detail.Box) bool {
		return change.Overlaps(image.Rect(int(b.X*width), int(b.Y*height), int((b.X+b.Width)*width), int((b.Y+b.Height)*height)))
	}) {
		row.marked++
	}
}

// forwarded scales a document to between 60 and 100 %, may crop or frame it, and compresses it.
func forwarded(random *rand.Rand, document canvas) *image.Gray {
	document = scaled(document, 0.6+0.4*random.Float64())
	switch random.IntN(3) {
	case 0:
		document = crop(document, 0.1*random.Float64(), 0.1*random.Float64(), random.Float64)
	case 1:
		document = addBorder(random, document)
	}
	return compressed(document, 30+random.IntN(46))
}

func scaled(picture canvas, share float64) canvas {
	smaller := newCanvas(int(share*float64(picture.Rect.Dx())), int(share*float64(picture.Rect.Dy())), black)
	smaller.place(picture, smaller.Rect)
	return smaller
}

// compressed returns a picture as it comes out of a JPEG file.
func compressed(picture canvas, quality int) *image.Gray {
	var file bytes.Buffer
	_ = jpeg.Encode(&file, greyOf(picture.RGBA), &jpeg.Options{Quality: quality}) // a buffer takes everything
	decoded, _ := jpeg.Decode(&file)
	return greyOf(decoded)
}

func greyOf(picture image.Image) *image.Gray {
	grey := image.NewGray(picture.Bounds())
	draw.Draw(grey, grey.Rect, picture, image.Point{}, draw.Src)
	return grey
}

// share says for how many copies of a group the count holds.
func (t *detailTable) share(group int, count func(*detailRow) int) string {
	hits, copies := 0, 0
	for _, r := range t.rows {
		if r.group == group {
			hits, copies = hits+count(r), copies+r.copies
		}
	}
	return shareOf(hits, copies)
}

// summary returns the rows for the table of summary.
func (t *detailTable) summary() string {
	unchanged := func(r *detailRow) int { return r.outcomes[detail.NoDifference] }
	return fmt.Sprintf("| with a detail code: honest copies with no difference found, documents included | %s |\n"+
		"| with a detail code: a changed word in a post or caption, or a patch of 1 %%, is marked | %s |\n"+
		"| with a detail code: other words in the same layout, with no difference found | %s |\n",
		t.share(honestCopy, unchanged), t.share(changedCopy, func(r *detailRow) int { return r.marked }),
		t.share(otherWords, unchanged))
}

func (t *detailTable) String() string {
	var text strings.Builder
	text.WriteString("\n| compared with a detail code | copies | no difference | different | change marked | " +
		"only the layout | cannot tell |\n|" + strings.Repeat("---|", 7) + "\n")
	for _, r := range t.rows {
		fmt.Fprintf(&text, "| %s | %d | %d | %d | %d | %d | %d |\n", r.name, r.copies, r.outcomes[detail.NoDifference],
			r.outcomes[detail.Different], r.marked, r.outcomes[detail.Layout], r.outcomes[detail.Unknown])
	}
	fmt.Fprintf(&text, "\n%d originals were too small or too plain for a detail code.\n", t.noCode)
	return text.String()
}
