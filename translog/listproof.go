package translog

import "fmt"

// ListProof leads from the [protocol.Commitment] of a private event to the entry that the event shares with the
// other new events of its request. That entry's record is the root of an RFC 6962 tree, whose leaf data are
// the commitments. An event that has an entry of its own has no ListProof.
type ListProof struct {
	Index  uint64   `json:"index"`  // of the event among the new ones of its request, from 0
	Size   uint64   `json:"size"`   // the number of those events, which is at least 2
	Hashes [][]byte `json:"hashes"` // the inclusion proof, in hashes of HashSize bytes
}

// CheckCommitment checks that the record of an entry of the kind private-claim commits to a private event. list
// is nil for an event that has an entry of its own. The error wraps ErrProof.
func CheckCommitment(record, commitment Hash, list *ListProof) error {
	if list == nil {
		if record != commitment {
			return fmt.Errorf("%w: the entry has another commitment", ErrProof)
		}
		return nil
	}
	if list.Size < 2 || len(list.Hashes) > MaxProofHashes {
		return fmt.Errorf("%w: no list has %d events and a path of %d hashes", ErrProof, list.Size, len(list.Hashes))
	}
	path := make([]Hash, len(list.Hashes))
	for i, hash := range list.Hashes {
		if len(hash) != HashSize {
			return fmt.Errorf("%w: a hash has %d bytes", ErrProof, len(hash))
		}
		path[i] = Hash(hash)
	}
	return CheckInclusion(LeafHash(commitment[:]), list.Index, list.Size, record, path)
}
