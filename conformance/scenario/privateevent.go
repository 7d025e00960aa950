package scenario

import (
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	"mirnode/conformance/logread"
	"mirnode/protocol"
)

// privateEvent has the members of an answer that prove a private event.
type privateEvent struct {
	Claim   json.RawMessage `json:"claim"`
	Salt    string          `json:"salt"`
	Receipt string          `json:"receipt"`
	List    *struct {
		Index  int64    `json:"index"`
		Size   int64    `json:"size"`
		Hashes [][]byte `json:"hashes"`
	} `json:"list"`
}

// checkIn checks that an entry's record commits to the event. It does not use the node's code for that.
func (e *privateEvent) checkIn(record [32]byte) error {
	claim, err := protocol.ParseClaim(e.Claim)
	if err != nil {
		return fmt.Errorf("the private event's claim: %w", err)
	}
	salt, err := hex.DecodeString(e.Salt)
	if err != nil || len(salt) != sha256.Size {
		return errors.New("the private event's salt is not 32 bytes in hex")
	}
	recordHash := claim.RecordHash()
	commitment := sha256.Sum256(slices.Concat([]byte("mir private claim\n"), salt, recordHash[:]))
	if e.List == nil {
		if commitment != record {
			return errors.New("the private event has no path, and its entry has another commitment")
		}
		return nil
	}
	var path []logread.Hash
	for _, hash := range e.List.Hashes {
		if len(hash) != sha256.Size {
			return fmt.Errorf("a hash in the private event's path has %d bytes", len(hash))
		}
		path = append(path, logread.Hash(hash))
	}
	tree := logread.Checkpoint{Size: e.List.Size, Root: record}
	if err := logread.CheckInclusion(tree, e.List.Index, commitment[:], path); err != nil {
		return fmt.Errorf("the private event's path does not lead to its entry: %w", err)
	}
	return nil
}
