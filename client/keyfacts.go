package client

import "time"

// The values of [ClaimKey.Status].
const (
	KeyPublished = "published" // the domain publishes the key, and has not revoked it
	KeyWithdrawn = "withdrawn" // the domain no longer publishes the key
	KeyRevoked   = "revoked"   // the key has signed its own revocation, which is final
)

// The values of [CompromiseNotice.Unmet]. A node gives the first one that applies.
const (
	// UnmetNotOlder means that the node has no evidence that the signing key was published first.
	UnmetNotOlder = "not-older"
	// UnmetSignerEnded means that the signing key was unpublished, expired, revoked or stolen when the
	// notice was logged.
	UnmetSignerEnded = "signer-ended"
	// UnmetSignerGone means that the domain publishes neither the signing key nor a successor.
	UnmetSignerGone = "signer-gone"
	// UnmetSignerAbsent means that the signing key and its predecessors and successors were once all
	// absent for more than seven days.
	UnmetSignerAbsent = "signer-absent"
	// UnmetStillPublished means that the node has not found the reported key gone yet.
	UnmetStillPublished = "still-published"
	// UnmetSuccessorPublished means that the domain publishes a successor of the reported key.
	UnmetSuccessorPublished = "successor-published"
)

// FlagLoggedAfterKeyEnded is among the flags of a stored claim whose [ClaimKey.LoggedAfterEnd] is
// set.
const FlagLoggedAfterKeyEnded = "logged-after-key-ended"

// ClaimKey is what a node knows now about the key that signed a claim.
type ClaimKey struct {
	Status string `json:"status"` // such as [KeyPublished]
	// Since is when the key was first found to be gone, or when its revocation was first logged.
	Since time.Time `json:"since,omitzero"`
	// CompromisedSince is the time from which, as the domain has declared, somebody else had the
	// key.
	CompromisedSince time.Time `json:"compromisedSince,omitzero"`
	// ExpiredAt is when the key's expiry took effect for logged claims, which is no earlier than nodes first
	// saw it published. It is zero until then. An expired key keeps its Status.
	ExpiredAt time.Time `json:"expiredAt,omitzero"`
	// FirstSeenAt is when an observer first saw the domain publish the key; zero if none has logged
	// it.
	FirstSeenAt time.Time `json:"firstSeenAt,omitzero"`
	// LastSeenAt is when the node or a quorum last saw the key. It is set only if that was at least seven days
	// ago and the key is not known to have ended, as when its domain no longer answers.
	LastSeenAt time.Time `json:"lastSeenAt,omitzero"`
	// ContinuesSince is set if earlier keys of the domain have signed this one, directly or in a
	// chain. It is when the first of them was first seen.
	ContinuesSince time.Time `json:"continuesSince,omitzero"`

	// LoggedAfterEnd means that the claim was first logged after the key had expired, or had been
	// withdrawn, revoked or compromised. Whoever had the key then may have made the claim, so no history
	// counts it.
	LoggedAfterEnd bool `json:"loggedAfterEnd,omitzero"`
	// PredatesKey means that the claim's timestamp lies before the key, and any key that it
	// continues, was first seen. This is normal for imported events, but the domain may have had
	// another owner then.
	PredatesKey bool `json:"predatesKey,omitzero"`
}
