package words

import (
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/reading/position"
)

// State is what all statements about a file come to. None is a verdict on the file.
type State string

// The states. Each follows from the leading position, except that others can turn it into Disagree or Shared.
const (
	Disagree  State = "disagree"
	NotTheirs State = "not-theirs"
	Shared    State = "shared" // several say that it is theirs
	Theirs    State = "theirs"
	Version   State = "version" // it was made out of another file
	Described State = "described"
	Withdrawn State = "withdrawn"
	Withheld  State = "withheld" // the node withholds all that is said about it
	Similar   State = "similar"  // nothing is said about it, but about one that looks like it
	None      State = "none"
	Blocked   State = "blocked" // the node keeps nothing about it, because of a block
	Unknown   State = "unknown" // only on a badge: None at a node that may have missed statements
	Claimed   State = "claim"   // of a claim, and no file
)

const grey = "#566072"

// looks has each state's colour and sign. No state is green or red, which would pass for a verdict.
var looks = map[State]struct {
	colour string
	sign   sign
}{
	Disagree:  {"#9a5b00", signDisputed},
	NotTheirs: {"#8e2f6c", signDenied},
	Shared:    {"#1d55c9", signClaimed},
	Theirs:    {"#1d55c9", signClaimed},
	Claimed:   {"#1d55c9", signClaimed},
	Version:   {"#0f6b76", signVersion},
	Described: {"#0f6b76", signDescribed},
	Withdrawn: {grey, signWithdrawn},
	Withheld:  {grey, signWithheld},
	Similar:   {grey, signUncertain},
	None:      {grey, signNothing},
	Blocked:   {grey, signBlocked},

	State(position.StateDisowned): {grey, signDisowned},
}

// Reading is a look-up in words.
type Reading struct {
	State    State    `json:"state"`
	Colour   string   `json:"colour"` // #rrggbb, on which white is legible
	Icon     string   `json:"icon"`   // an SVG path to stroke, 24 by 24
	Headline Sentence `json:"headline"`
	// Sign is Icon as one character, for places that cannot draw a path.
	Sign string `json:"-"`
	// Denied means that the headline is a denial that may well be about the reader's file. The sign then
	// stands in a diamond instead of a circle, so that it differs from a claim without colour.
	Denied bool `json:"-"`
	// Method says what a comparison with the headline's file has found, or is "". Show it under the headline.
	Method string `json:"method,omitzero"`
	// Additions are the further sentences, such as labels and other domains' positions.
	Additions  []Addition  `json:"additions,omitempty"`
	Bylines    []Sentence  `json:"bylines"`    // the names that those in the headline chose
	Cautions   []Sentence  `json:"cautions"`   // about the headline; show them with it
	Caveat     string      `json:"caveat"`     // what it does not mean
	Statements []Statement `json:"statements"` // first those that the headline and the additions repeat
	Named      int         `json:"-"`          // how many those are
	// Doubtful means that a caution concerns who the first issuer in the headline is. Colour is then grey.
	Doubtful bool       `json:"-"`
	Others   string     `json:"others,omitzero"` // plain remarks, such as what the sentences leave out
	Denials  []Likeness `json:"-"`               // the denials of similar files among the Additions

	Publications []Likeness `json:"-"` // like Denials, for similar files that a verified domain calls its own

	// FromLink says that only a link makes a match, and NamedEnded that the link's statement has ended while
	// the headline is about another. Each is "" unless it applies; see [Reading.Prefaces].
	FromLink   string `json:"-"`
	NamedEnded string `json:"-"`

	Quotes []Quote `json:"-"` // the words of the issuer in the headline; show them under it
	// Related has the closest of the possibly related files, unless an older domain has a sentence.
	Related []Addition `json:"-"`
	// Contested means that one speaker disputes another, or may do so where the answer is cut off.
	Contested bool `json:"-"`

	// from has a nil Answer for a claim. An exported method that reads it belongs in [Reading.Derived].
	from wording `rendered:"-"`
	// unconfirmed replaces the headline of a claim that was logged after its key had ended.
	unconfirmed Sentence
}

// Derived returns the results of the methods that tell more than the reading's fields. Two readings look
// the same if these results and their fields are equal.
func (r *Reading) Derived() []any { return []any{r.Query(), r.OfCopy(), r.Preview(), r.Comparables()} }

func (v voice) newReading(state State, headline Sentence) *Reading {
	r := &Reading{
		State: state, Colour: looks[state].colour, Headline: headline,
		Caveat: v.text("state." + string(state) + ".caveat"), from: wording{voice: v},
	}
	r.setSign(looks[state].sign)
	return r
}

// Read puts a look-up into words, as it is. node is the name of the node that answered.
func Read(l *client.Lookup, node string) *Reading {
	r, _ := ReadSimilar(l, nil, node)
	return r
}

// Continued returns the headline of a look-up's first page with the statements of a later page, so that
// a link to a later page cannot give its lower-ranked issuers the headline.
func (r *Reading) Continued(later *Reading) *Reading {
	continued := *r
	continued.Statements = slices.Clone(r.Statements[:r.Named])
	for _, s := range later.Statements {
		if !slices.ContainsFunc(r.Statements[:r.Named], func(named Statement) bool { return named.ID == s.ID }) {
			s.Quoted = false // only the later page's own headline quotes it
			continued.Statements = append(continued.Statements, s)
		}
	}
	return &continued
}

// introduce adds the name of the issuer in the headline, and greys the reading if its identity is in doubt.
func (r *Reading) introduce(a *client.Assertion) {
	r.Bylines = appendNew(r.Bylines, r.from.byline(a))
	if !isWithheld(a) && position.Doubts(a) != nil {
		r.Doubtful, r.Colour = true, grey
	}
}

// remark adds a sentence to Others.
func (r *Reading) remark(text string) { r.Others = strings.TrimSpace(r.Others + " " + text) }

func appendNew(list []Sentence, s Sentence) []Sentence {
	if s == nil || slices.ContainsFunc(list, func(old Sentence) bool { return slices.Equal(old, s) }) {
		return list
	}
	return append(list, s)
}
