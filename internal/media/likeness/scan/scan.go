// Package scan makes all the codes of a file that is signed or looked up. Start with [Open]. Nodes
// never use this package.
package scan

import (
	"mirnode/client"
	"mirnode/iscc"
)

// Codes are the further codes of one file. The file's own code is made by [File.Code].
type Codes struct {
	// Video is true if List has frames, and false if it has crops or views of a picture.
	Video bool
	// Document is true if a signer's picture has too little detail for codes of crops. List then
	// finds only whole copies, and never as a strong match.
	Document bool
	// List has distinct Image-Codes. It is empty if the file shows too little detail.
	List []iscc.Code
	// Timeline and Seconds are those of [iscc.Query]. Only a reader's video has them.
	Timeline []int
	Seconds  float64
	// Reframed has the codes that a reader of a video tries next, if these find no strong match.
	Reframed []Codes
}

// Search returns the body of a search with these codes, and with the file's own code if that has any bits.
func (c Codes) Search(own iscc.Code) client.Codes {
	codes := client.Codes{Views: iscc.Strings(c.List)}
	if c.Video {
		codes = client.Codes{Frames: iscc.Strings(c.List), Timeline: c.Timeline, Seconds: c.Seconds}
	}
	if own.Bits > 0 {
		codes.Code = own.String()
	}
	return codes
}

// Query returns the look-up of a file that has these codes of a reader, and its own code.
func (c Codes) Query(own iscc.Code) *iscc.Query {
	if c.Video {
		return &iscc.Query{Whole: own, Frames: c.List, Timeline: c.Timeline, Seconds: c.Seconds}
	}
	return &iscc.Query{Whole: own, Views: c.List}
}
