package client

import "time"

// KeyUse is what one key has signed in a domain's name, as far as a node has found in a bounded search.
type KeyUse struct {
	// Since is the earliest time at which an observer saw the key, or one of the counted records was
	// logged. It is zero if the node knows of neither.
	Since      time.Time `json:"since,omitzero"`
	Claims     int       `json:"claims"`
	Assertions int       `json:"assertions"`
	// Incomplete means that the node has not searched all records, so the key may have signed more.
	Incomplete bool `json:"incomplete,omitzero"`
	// Records has up to 20 of the counted claims and assertions, the earliest first.
	Records []SignedRecord `json:"records,omitempty"`
}

// SignedRecord names a claim or an assertion in a [KeyUse].
type SignedRecord struct {
	ID       string    `json:"id"`
	Type     string    `json:"type"`
	LoggedAt time.Time `json:"loggedAt"`
}
