package likeness

import (
	"math/bits"
	"slices"

	"mirnode/iscc"
)

// Grade says how much a match shows. api/pages/js/mir/grade.js has the same rule, and
// testdata/grades.json holds both to the same results.
type Grade string

// The grades, which answers spell in the same way. Only a strong match may reach a headline.
const (
	Strong Grade = "strong"
	Weak   Grade = "weak"
	Layout Grade = "layout" // the picture as a whole is similar, and no other view confirms it
)

// MostDoubt is the greatest [Doubt] of a strong match between two pictures. Portraits of different people
// in one pose come surprisingly close to it.
const MostDoubt = 10

const (
	// A code has enough detail with this many twists. Two missing twists add one to the doubt.
	enoughTwists = 80
	// A second view agrees up to this distance. Four further bits add one to the doubt.
	agreeingBits = 24
	// Beyond this distance, a second view confirms nothing.
	confirmingBits = 64
	// A second published code supports a match up to this distance. Two further bits add one to the
	// doubt, up to unsupportedDoubt, since an honest copy may show only one of the signer's windows.
	supportingBits   = 28
	unsupportedDoubt = 6

	// shortestExcerpt is how many seconds a video must share, unless it shows most of the other one.
	shortestExcerpt = 4
	// mostFrameDoubt is the greatest doubt at which one pair of frames is enough for two videos.
	mostFrameDoubt = 19
	// nearVideoBits is the distance up to which two Video-Codes alone are a strong match.
	nearVideoBits = 8
)

// GradeOf grades the match between a reader's file and the codes of one record: a file's own code,
// its crops or its frames. The caller has found that they match. If frames of two videos match and
// the query has a timeline, it also returns how many seconds of the reader's video are shared.
func GradeOf(q *iscc.Query, published []iscc.Code) (grade Grade, seconds float64) {
	var strong bool
	switch {
	case len(published) == 0:
	case published[0].Medium == iscc.Video:
		// A video without frames has too little detail, like a document.
		detailed := len(q.Frames) > 0 && q.Whole.Medium == iscc.Video && q.Whole.Bits == iscc.MaxBits
		strong = detailed && q.Whole.Distance(published[0]) <= nearVideoBits
	case len(q.Frames) > 0:
		seconds = sharedSeconds(q, published)
		strong = 2*seconds > q.Seconds && isFootage(q.Frames, published, seconds)
	default:
		views := allViews(q)
		best := nearestPair(views, published)
		confirmed := distanceWithout(views, best.view, published) <= confirmingBits
		if len(views) == 0 || !confirmed && showsLayout(q, views[best.view]) {
			return Layout, 0
		}
		strong = Doubt(q, published) <= MostDoubt
	}
	if strong {
		return Strong, seconds
	}
	return Weak, seconds
}

// showsLayout reports whether a view is of the picture as a whole: its own code, or a document's
// view, which is recognised by being the negative of another.
func showsLayout(q *iscc.Query, view iscc.Code) bool {
	isNegative := func(other iscc.Code) bool { return view.Distance(other) > negativeBits }
	views := allViews(q)
	return view == q.Whole || len(views) <= 1+MaxDocumentViews && slices.ContainsFunc(views, isNegative)
}

// Doubt says how easily two unrelated pictures could be as alike as a reader's picture and a record's
// codes are. It is the distance of their nearest codes in bits, and more if either of these has little
// detail, if no second view agrees, or if no second published code does.
func Doubt(q *iscc.Query, published []iscc.Code) int {
	views := allViews(q)
	best := nearestPair(views, published)
	secondView := distanceWithout(views, best.view, published)
	secondCode := distanceWithout(published, best.code, views)
	return best.doubt + max(secondView-agreeingBits, 0)/4 + min(max(secondCode-supportingBits, 0)/2, unsupportedDoubt)
}

// isFootage reports whether what two videos share is more than a short clip or a chance likeness.
func isFootage(asked, published []iscc.Code, seconds float64) bool {
	agreeing := Agreeing(asked, published)
	long := seconds >= shortestExcerpt || 2*agreeing > len(published)
	return long && (agreeing >= enoughFrames || nearestPair(asked, published).doubt <= mostFrameDoubt)
}

// allViews returns a picture's own code, if it has all bits, and its other views.
func allViews(q *iscc.Query) []iscc.Code {
	if q.Whole.Bits < iscc.MaxBits {
		return q.Views
	}
	others := slices.DeleteFunc(slices.Clone(q.Views), func(view iscc.Code) bool { return view == q.Whole })
	return slices.Insert(others, 0, q.Whole)
}

// pair has the positions of an asked and a published code, and how much doubt their distance and the
// detail of both leave.
type pair struct{ view, code, distance, doubt int }

// nearestPair returns the first of the pairs with the least distance.
func nearestPair(asked, published []iscc.Code) pair {
	best := pair{distance: iscc.MaxBits, doubt: iscc.MaxBits}
	for i, view := range asked {
		for j, code := range published {
			if distance := view.Distance(code); distance < best.distance {
				best = pair{i, j, distance, distance + max(enoughTwists-min(twists(view), twists(code)), 0)/2}
			}
		}
	}
	return best
}

// distanceWithout returns the least distance between two lists, leaving out one code of the first.
func distanceWithout(codes []iscc.Code, except int, others []iscc.Code) int {
	distance := iscc.MaxBits
	for i, code := range codes {
		for _, other := range others {
			if i != except {
				distance = min(distance, code.Distance(other))
			}
		}
	}
	return distance
}

// twists measures a picture's detail by its code alone, so that it works for every existing record.
//
// Each word of a code is a square of 8 by 8 signs of frequencies. If a picture is little more than a
// horizon, or one object on a plain ground, each row of signs repeats or inverts the row above. A twist
// is a block of 2 by 2 signs that breaks this pattern. A busy photograph has about 98 of the possible 196.
func twists(code iscc.Code) (count int) {
	const blocks = 0x007f7f7f7f7f7f7f // those that have a row above and a column to the left
	for _, word := range code.Body {
		changed := word ^ word>>8
		count += bits.OnesCount64((changed ^ changed>>1) & blocks)
	}
	return count
}
