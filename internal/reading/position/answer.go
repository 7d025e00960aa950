package position

import (
	"mirnode/client"
	"mirnode/internal/media/extent"
	"mirnode/protocol"
)

// Evidence is everything that a look-up has gathered about a reader's file.
type Evidence struct {
	Lookup *client.Lookup // the statements about the exact file
	// Similar has the statements about similar files, with the reader's comparisons. It may be nil. If it
	// has matches but no code, they are only those that a shared link names.
	Similar *client.Similar
	// Search says why there is no result of a search for copies: SearchFailed, SearchUnsupported or
	// SearchUnheard. Any other value means that nobody tried.
	Search Search
	// Extent is the part of the reader's file from which its codes were made. Unknown values are ignored.
	Extent extent.Extent
	// Extras is what the reader's recording holds beside the pictures and the sound that were read.
	Extras extent.Extras
	Asked  string // the domain that the reader asked about, in lower case, or ""
	Only   string // the domain or the issuer to which the node was told to limit its answers, or ""
	Issuer string // the ID of the issuer whose link the reader has followed, or ""
	// NamedEnded means that this link names a statement which has been withdrawn or replaced.
	NamedEnded bool
}

// Search says how far copies of a file were looked for.
type Search string

// The values of [Search].
const (
	SearchComplete    Search = "complete"
	SearchPartial     Search = "partial"     // the node lacks some of the codes that it should have searched
	SearchFailed      Search = "failed"      // the file could not be decoded, or the node did not answer
	SearchUnsupported Search = "unsupported" // copies of this kind of file cannot be found
	SearchSkipped     Search = "skipped"     // only the hash was looked up
	// SearchUnheard means that the file has only sound, and that the reader has not yet agreed to search by
	// it. Only evidence has this value, and its answer has SearchSkipped.
	SearchUnheard Search = "unheard"
)

// Answer is what a reader is told about a file. Pages, previews, badges and commands only put it into
// words. It points into its evidence, which must not change afterwards.
type Answer struct {
	Hash  string `json:"artifactHash"`
	Asked string `json:"asked,omitzero"` // as in [Evidence]
	Only  string `json:"only,omitzero"`  // as in [Evidence]
	State State  `json:"state"`

	// Shown has the statements that get a sentence, in reading order. The first one is the headline.
	Shown []*Said `json:"shown,omitempty"`
	// Related is the closest possibly related statement, unless an older domain has a better match.
	Related *Said `json:"related,omitzero"`
	// Counted has the further disputes, labels and withdrawals of domains, which get no sentence.
	Counted []*Said `json:"counted,omitempty"`
	// Listed has every statement in the evidence, including the ones above.
	Listed []*Said `json:"-"`

	// Dispute says where to find a dispute between two speakers about the exact file. Nothing else is
	// called a conflict.
	Dispute Place `json:"dispute,omitzero"`
	// Objected means that such a dispute is aimed at the speaker in the headline.
	Objected bool `json:"objected,omitzero"`
	// Opposite says where to find a claim to the exact file beside another speaker's denial.
	Opposite Place `json:"opposite,omitzero"`
	// Unseen means that the node knows of a claim, a denial or a dispute that the evidence may lack.
	Unseen bool `json:"unseen,omitzero"`
	// Undecided means that the leading domain has denied one file and published another, and that the
	// reader's file matches both equally well.
	Undecided bool `json:"undecided,omitzero"`
	// OrderUnknown means that another domain may have been verified for longer than the leading one.
	OrderUnknown bool `json:"orderUnknown,omitzero"`

	Search Search `json:"search"`
	// Extent is set if only one page, frame or picture of the reader's file was searched for.
	Extent extent.Extent `json:"extent,omitzero"`
	// Extras says what the reader's recording holds that was neither searched for nor compared.
	Extras extent.Extras `json:"extras,omitzero"`
	// Linked means that only a shared link says that the similar files match.
	Linked bool `json:"linked,omitzero"`
	// Incomplete means that statements about the exact file may be missing.
	Incomplete bool `json:"incomplete,omitzero"`
	// OnlySilence means that the answer is incomplete only because some other node is silent: the home of
	// a shown statement, or any node if nothing is shown. Asking another node is unlikely to help.
	OnlySilence bool `json:"onlySilence,omitzero"`

	Evidence Evidence `json:"-"` // its Similar is never nil
}

// State sums an answer up in one word, for a badge's colour or a program. It is no verdict on the file.
type State string

// The values of [State].
const (
	StateTheirs    State = "theirs"
	StateNotTheirs State = "not-theirs"
	StateShared    State = "shared"   // several claim the file
	StateDisagree  State = "disagree" // a dispute is shown, or a claim beside a denial
	StateVersion   State = "version"
	StateDescribed State = "described"
	StateWithdrawn State = "withdrawn"
	StateDisowned  State = "disowned" // the headline's statement was signed with a key that was declared stolen
	StateSimilar   State = "similar"  // the headline is about another file
	StateWithheld  State = "withheld" // the node withholds all that is said
	StateBlocked   State = "blocked"  // the node keeps nothing, because of a block
	StateNone      State = "none"     // at most a possibly related file was found
)

// Place says where in an answer something is. It is "" if it does not occur.
type Place string

// The values of [Place].
const (
	InShown  Place = "shown"
	InListed Place = "listed"
)

// Topic is the part of an answer to which a statement belongs. Neither part displaces the other.
type Topic string

// The values of [Topic].
const (
	TopicWhose Topic = "whose" // an active claim or denial
	TopicElse  Topic = "else"  // anything else, such as a dispute, a label or a withdrawal
)

// Said is one statement, and how well its file matches the reader's.
type Said struct {
	Topic Topic `json:"topic"`
	// Domain is the one for which the statement speaks, or "".
	Domain string `json:"domain,omitzero"`
	Holder Holder `json:"holder,omitzero"`
	// OwnWord means that the statement is that domain's own word; see [OwnWord]. Programs act on no other.
	OwnWord bool `json:"ownWord"`
	// Unconfirmed means that the domain has not confirmed the signing key, or has disowned it.
	Unconfirmed bool      `json:"unconfirmed,omitzero"`
	Cautions    []Caution `json:"cautions,omitempty"`
	// Own means that the statement is by the speaker in the headline.
	Own   bool   `json:"own,omitzero"`
	Label string `json:"label,omitzero"` // see [LabelOf]

	File  string `json:"file"` // the hash of the file that the statement is about
	Match Match  `json:"match"`
	// Extent is set if the match rests on less than the whole of the reader's file.
	Extent extent.Extent `json:"extent,omitzero"`
	// OtherFile means that the speaker claims the reader's exact file, so this is about a look-alike.
	OtherFile bool `json:"otherFile,omitzero"`
	// Share is how much of the reader's picture was compared with that file, up to 1. It is 0 if there
	// was no comparison.
	Share float64 `json:"share,omitzero"`
	// Mirrored means that this comparison has found the two pictures to be mirror images of each other. It
	// is never set for a weak match, and does not affect the order of the statements.
	Mirrored bool `json:"mirrored,omitzero"`
	// Tracks says what was compared of a recording, and which of its seconds differ.
	Tracks client.Tracks `json:"tracks,omitzero"`
	// Uncompared means that the speaker has further similar files, which were not compared. That is why
	// this file is only said to share a part, although it differs.
	Uncompared bool `json:"uncompared,omitzero"`

	// Verified means that the reader has checked the signatures of the statement, its withdrawal and its
	// codes, and that the domain vouches for their keys. Otherwise Unverified says why not. A plain look-up
	// sets them after [Weigh], and a node sets neither.
	Verified   bool       `json:"verified,omitzero"`
	Unverified Unverified `json:"unverified,omitzero"`
	// Contradicted means that the node says that the domain vouches for the keys, but the domain's answer to
	// the reader does not show that. Unverified is then "key", and the statement's sentence begins with the doubt.
	Contradicted bool `json:"contradicted,omitzero"`
	// Lapsed is set besides Contradicted if the node says that the domain has lapsed, and the reader has found
	// neither a key nor an issuer's token there. The sentence then gives the statement as the node's record.
	Lapsed bool `json:"lapsed,omitzero"`

	Assertion *client.Assertion `json:"assertion"`
	Found     *client.Match     `json:"-"` // the result of the search that led to it; nil for the exact file

	sharedFrom       *client.Match // the match whose comparison it has taken over, or nil
	explainedByOther bool          // see [noteRetimed]
}

// Claims reports whether the statement is an active claim.
func (s *Said) Claims() bool { return s.Topic == TopicWhose && s.Assertion.Type == protocol.IssuedBy }

// Denies reports whether the statement is an active denial.
func (s *Said) Denies() bool { return s.Topic == TopicWhose && !s.Claims() }

// DeniesThis reports whether the statement is an active denial that may well be about the reader's file.
// A file that differs from the denied one, lacks a part of it, or was compared only in part, may be the
// genuine original.
func (s *Said) DeniesThis() bool {
	mayBeGenuine := s.Match == MatchDiffers || s.Match == MatchCrop || s.Extent != extent.Whole || s.OtherFile
	return s.Denies() && !mayBeGenuine && !Disowned(s.Assertion)
}

// State returns the state of an answer that has only this statement, about the exact file.
func (s *Said) State() State {
	switch a := s.Assertion; {
	case a.Revoked:
		return StateWithdrawn
	case s.Denies():
		return StateNotTheirs
	case s.Claims():
		return StateTheirs
	case a.Type == protocol.Dispute:
		return StateDisagree
	case a.Type == protocol.TransformedBy:
		return StateVersion
	}
	return StateDescribed
}
