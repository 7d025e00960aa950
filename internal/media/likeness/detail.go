package likeness

import "image"

const (
	// smallestSide is the least width and height in pixels. Anything smaller is an icon or a word.
	smallestSide = 48
	// A picture is divided into tilesPerSide by tilesPerSide tiles.
	tilesPerSide = 8
	// A tile shows paper if at least paperPercent of it has the picture's commonest shade.
	paperPercent = 20
	// A picture has too little detail if more than mostPaperTiles show paper.
	mostPaperTiles = 48
	// A picture is a document if its two commonest shades cover more than mostTwoShadesPercent of it.
	mostTwoShadesPercent = 50
)

// detailed reports whether a part of a picture shows enough to get further codes.
//
// Pages of text, slides, title cards and black frames have one shade of paper nearly everywhere. At
// 32 by 32 pixels only their layout is left, which unrelated documents share. A photograph's plain
// areas, such as the sky, leave the other tiles free of their shade.
func detailed(picture *image.Gray, box image.Rectangle) bool {
	if min(box.Dx(), box.Dy()) < smallestSide {
		return false
	}
	var counts histogram
	counts.add(picture, box)
	shade, _ := counts.peak()
	corner := func(column, row int) image.Point {
		return box.Min.Add(image.Pt(column*box.Dx(), row*box.Dy()).Div(tilesPerSide))
	}
	paper, tiles := background{shade, paperPercent}, 0
	for row := range tilesPerSide {
		for column := range tilesPerSide {
			if paper.fills(picture, image.Rectangle{Min: corner(column, row), Max: corner(column+1, row+1)}) {
				tiles++
			}
		}
	}
	return tiles <= mostPaperTiles
}

// photographic reports whether a part of a still picture shows enough to get further codes.
//
// A chat has two kinds of paper, the wallpaper and the bubbles, so neither reaches enough tiles for
// detailed to notice. This stricter rule is for still pictures, where one similar pair of codes is
// already a match.
func photographic(picture *image.Gray, box image.Rectangle) bool {
	if !detailed(picture, box) {
		return false
	}
	_, _, covered := commonestShades(picture, box)
	return 100*covered <= mostTwoShadesPercent*box.Dx()*box.Dy()
}
