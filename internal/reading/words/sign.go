package words

import (
	"slices"

	"mirnode/internal/reading/position"
)

// This file chooses the sign beside a headline. It gives the speaker's position if that applies to the
// reader's file, and otherwise says that the file differs or that the match is uncertain.

// sign is a symbol, as a character and as an SVG path.
type sign struct{ character, path string }

// There is no tick and no cross, because people read those as "true" and "fake".
var (
	signClaimed   = sign{"✎", "M4 20l1-5L16 4l4 4L9 19zM14 6l4 4M13 20h7"}
	signDenied    = sign{"⊘", "M4 12a8 8 0 1016 0 8 8 0 10-16 0M17.5 6.5l-11 11"}
	signDisputed  = sign{"⇄", "M3 8h13M12 4l4 4-4 4M21 16H8M12 12l-4 4 4 4"}
	signChanged   = sign{"≠", "M5 9h14M5 15h14M16 4L8 20"}
	signUncertain = sign{"?", "M7.5 8.5a4.5 4.5 0 117 3.7C13 13.2 12 14 12 15.5M12 19.5v.5"}
	signNothing   = sign{"…", "M5 12h1M11.5 12h1M18 12h1"}
	signVersion   = sign{"❐", "M9 9h11v11H9zM5 15H4V4h11v1"}
	signDescribed = sign{"❝", "M4 5h16v11H10l-4 4v-4H4z"}
	signWithdrawn = sign{"↩", "M9 4L4 9l5 5M4 9h10a5 5 0 010 11h-3"}
	signWithheld  = sign{"≡", "M4 7h16M4 12h16M4 17h9"}
	signBlocked   = sign{"–", "M5 12h14"}
	signDisowned  = sign{"!", "M12 5v9M12 18v1"}
)

func (r *Reading) setSign(s sign) { r.Sign, r.Icon = s.character, s.path }

// signOfMatch returns the sign of a headline about a similar file.
func (w wording) signOfMatch(lead *position.Said) sign {
	hasMoreOrLess := lead.Match == position.MatchCrop || (lead.Match == position.MatchPart && hasMore(lead))
	switch {
	case lead.Match == position.MatchDiffers || hasMoreOrLess:
		return signChanged
	case lead.Match != position.MatchCopy || w.Undecided:
		return signUncertain
	case position.Disowned(lead.Assertion) && !lead.Assertion.Revoked:
		return signDisowned
	case lead.Claims() && slices.ContainsFunc(w.Shown, disputesThis):
		return signDisputed
	case lead.Claims() && slices.ContainsFunc(w.Shown, deniesCopy):
		return signDescribed // as for the exact file, where both statements can be true
	}
	return looks[State(lead.State())].sign
}

// isOfThis reports whether a statement is about the reader's file or an unchanged copy.
func isOfThis(s *position.Said) bool {
	return s.Match == position.MatchExact || s.Match == position.MatchCopy
}

func disputesThis(s *position.Said) bool {
	return isOfThis(s) && !s.Own && s.State() == position.StateDisagree
}

func deniesCopy(s *position.Said) bool { return isOfThis(s) && s.DeniesThis() }
