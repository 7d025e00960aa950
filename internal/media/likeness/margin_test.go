package likeness_test

import (
	"image"
	"image/draw"
	"slices"
	"testing"

	"mirnode/internal/media/likeness"
	"mirnode/iscc"
)

// letter returns a short text on a large sheet, and the text alone, which is what the ISO code sees of it.
func letter() (sheet, text *image.Gray) {
	sheet = plain(400, 560, 255)
	var box image.Rectangle
	for line, length := range []int{120, 310, 280, 90, 300, 170, 60} {
		for x := 0; x < length; x += 30 + line {
			word := image.Rect(x, 0, x+12+x%17, 6).Add(image.Pt(40, 50+22*line))
			draw.Draw(sheet, word, image.Black, image.Point{}, draw.Src)
			box = box.Union(word)
		}
	}
	return sheet, sheet.SubImage(box).(*image.Gray)
}

// speckledLetter has faint specks all over its margins, so the ISO code sees the whole sheet.
func speckledLetter() *image.Gray {
	sheet, _ := letter()
	for i := 0; i < len(sheet.Pix); i += 397 {
		sheet.Pix[i] ^= 15
	}
	return sheet
}

func documentQuery(sheet, cropped *image.Gray) *iscc.Query {
	own := likeness.OwnCode(cropped)
	return &iscc.Query{Whole: own, Views: likeness.AppendDocumentViews(likeness.Views(cropped), own, sheet)}
}

func TestALetterIsFoundWhateverSpecksItsMarginsHave(t *testing.T) {
	t.Parallel()
	sheet, text := letter()
	speckled := speckledLetter()
	if likeness.OwnCode(speckled).Similar(likeness.OwnCode(text)) {
		t.Fatal("the ISO codes are similar, want specks that defeat them")
	}
	own := []iscc.Code{likeness.OwnCode(text)}
	for name, c := range map[string]struct {
		asked     *iscc.Query
		published []iscc.Code
	}{
		"a speckled copy":                  {documentQuery(speckled, speckled), likeness.DocumentCrops(sheet)},
		"a speckled original":              {documentQuery(sheet, text), likeness.DocumentCrops(speckled)},
		"a speckled copy, by the ISO code": {documentQuery(speckled, speckled), own},
		"a clean copy, by the ISO code":    {documentQuery(sheet, text), own},
	} {
		if !finds(slices.Concat(c.asked.Views, []iscc.Code{c.asked.Whole}), c.published...) {
			t.Errorf("%s has no similar code, want one", name)
		}
		if got, _ := likeness.GradeOf(c.asked, c.published); got != likeness.Layout {
			t.Errorf("%s has the grade %s, want %s", name, got, likeness.Layout)
		}
		// A node that does not recognise a document's views goes by the doubt alone.
		if got := likeness.Doubt(c.asked, c.published); got <= likeness.MostDoubt {
			t.Errorf("%s has a doubt of %d, want more than %d", name, got, likeness.MostDoubt)
		}
	}
}
