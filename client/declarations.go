package client

import (
	"context"
	"net/http"
	"time"

	"mirnode/protocol"
)

// Declaration is a declaration that a node holds, such as the revocation of a key.
type Declaration struct {
	Kind       protocol.Kind `json:"kind"`
	RecordHash string        `json:"recordHash" answer:"required"`
	// Body is the signed record, which [protocol.ParseDeclaration] reads.
	Body string `json:"body"`
	// Duplicate is set in the answer to a submission if the node had logged the declaration before.
	Duplicate bool          `json:"duplicate,omitempty"`
	Logs      []LogPosition `json:"logs"` // one for each log that has the declaration

	Withheld *Withheld `json:"withheld,omitzero"` // set if the node withholds Body, which is then ""
}

// DeclarationPage is one page of declarations, in the order in which the node received them.
type DeclarationPage struct {
	Declarations []Declaration `json:"declarations" answer:"required"`
	Next         string        `json:"next,omitempty"` // the cursor of the next page; "" on the last
}

// Declare submits a declaration. It needs no API key, and any node passes the declaration on to the
// others. Submitting it again is no error.
func (c *Client) Declare(ctx context.Context, d protocol.Declaration) (*Declaration, error) {
	return send[Declaration](ctx, c, Request{
		Method: http.MethodPost, Path: path("declarations", string(d.Kind())), Body: d.Raw(),
	})
}

// Declarations returns a page of the declarations of a kind that have a term, such as a domain or a
// fingerprint. The term "" finds all of the kind, and the cursor is "" for the first page.
func (c *Client) Declarations(ctx context.Context, kind protocol.Kind, term, cursor string) (*DeclarationPage, error) {
	return get[DeclarationPage](ctx, c, path("declarations", string(kind)), query("term", term, "cursor", cursor))
}

// KeyFacts is what a node knows about the life of one key of a domain.
type KeyFacts struct {
	Fingerprint string `json:"fingerprint"`
	// FirstSeen is when this node, or a peer that its operator named, first saw the domain publish
	// the key. It is zero if none of them has logged that.
	FirstSeen time.Time `json:"firstSeen,omitzero"`
	// RevokedAt is when the key's revocation was first logged. It is zero unless the key is revoked.
	RevokedAt time.Time `json:"revokedAt,omitzero"`
	// Continues has the fingerprints of the domain's earlier keys that signed a link to this one.
	// If it is empty, the key has no link to earlier keys.
	Continues []string `json:"continues,omitempty"`
	// LinkedSince is the earliest FirstSeen of the keys that this one continues, directly or not.
	LinkedSince time.Time `json:"linkedSince,omitzero"`
	// Compromises has the latest notice of each key that has reported this one as compromised.
	Compromises []CompromiseNotice `json:"compromises,omitempty"`
	// Thefts has the notices that give the date of the key's theft for some records, in the order of their
	// logging. It is empty if no notice counts, and nil without notices.
	Thefts []Theft `json:"thefts,omitzero"`
}

// CompromiseNotice is a domain's statement that somebody else may have had one of its keys. It
// removes no claim. [KeyFacts.Theft] says which notice counts.
type CompromiseNotice struct {
	Since    time.Time `json:"since"`
	LoggedAt time.Time `json:"loggedAt"`
	SignedBy string    `json:"signedBy"` // the fingerprint of a key that the domain published then
	// Linked reports that the signing key continues the compromised key. Otherwise the notice may
	// come from the thief, or from a later owner of the domain.
	Linked bool `json:"linked"`
	// SignerRevoked reports that the signing key is revoked, so the notice may come from a thief.
	SignerRevoked bool `json:"signerRevoked,omitempty"`
	// Disowns reports that the notice counts without a link, because an older key has signed it.
	Disowns bool `json:"disowns,omitempty"`
	// Unmet says why a notice without a link does not count, such as [UnmetNotOlder]. It is "" if the
	// notice is linked or disowns the key.
	Unmet string `json:"unmet,omitempty"`
}

// Counts reports whether the notice flags what the key has signed, judging by the notice alone.
// Use [KeyFacts.Theft], which gives the node's verdict.
func (n CompromiseNotice) Counts() bool { return n.Disowns || (n.Linked && !n.SignerRevoked) }
