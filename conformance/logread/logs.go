package logread

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/url"
	"strings"

	"golang.org/x/mod/sumdb/tlog"
)

// LogStatus is an element of GET /log/heads: a log that a node holds, and how far. Nothing in it is
// checked: see Key.ParseCheckpoint.
type LogStatus struct {
	Origin     string `json:"origin"`
	Size       int64  `json:"size"`
	Root       string `json:"root"` // hex
	Checkpoint string `json:"checkpoint"`
	Frozen     bool   `json:"frozen"`
}

// maxLogPages bounds the pages of one list of logs.
const maxLogPages = 64

// Logs asks a node which logs it holds. node is its URL, without a final slash. It follows the cursor
// until a page adds no log, and keeps the latest status of a log that changes meanwhile.
func Logs(ctx context.Context, client Doer, node string) ([]LogStatus, error) {
	var logs []LogStatus
	places := map[string]int{}
	query := ""
	for range maxLogPages {
		body, err := fetch(ctx, client, node+"/log/heads"+query, maxJSONBytes)
		if err != nil {
			return nil, err
		}
		var page struct {
			Logs []LogStatus `json:"heads"`
			Next string      `json:"next"`
		}
		if err := json.Unmarshal(body, &page); err != nil {
			return nil, fmt.Errorf("%w list of logs: %w", ErrMalformed, err)
		}
		before := len(logs)
		for _, log := range page.Logs {
			if place, known := places[log.Origin]; known {
				logs[place] = log
				continue
			}
			places[log.Origin] = len(logs)
			logs = append(logs, log)
		}
		if len(logs) == before || page.Next == "" {
			return logs, nil
		}
		query = "?since=" + url.QueryEscape(page.Next)
	}
	return nil, fmt.Errorf("%w list of logs: it has more than %d pages", ErrMalformed, maxLogPages)
}

// Check verifies the checkpoint with the log's key, and compares its members with it.
func (h LogStatus) Check(k Key) (Checkpoint, error) {
	c, err := k.ParseCheckpoint([]byte(h.Checkpoint))
	if err != nil {
		return Checkpoint{}, err
	}
	if h.Origin != c.Origin || h.Size != c.Size || h.Root != hex.EncodeToString(c.Root[:]) {
		return Checkpoint{},
			fmt.Errorf("%w: the status of %.200q has %d entries and root %.80s, its checkpoint %d and %x", ErrProof,
				h.Origin, h.Size, h.Root, c.Size, c.Root[:])
	}
	return c, nil
}

// MirrorURL is where a node serves its mirror of a log.
func MirrorURL(node, origin string) string {
	return fmt.Sprintf("%s/mirror/%x", node, sha256.Sum256([]byte(origin)))
}

// Fork proves that a log signed two histories (docs/spec/receipts.md, Fork proofs).
type Fork struct {
	Origin string   `json:"origin"`
	First  string   `json:"first"`  // a signed checkpoint
	Second string   `json:"second"` // another one of at least that size
	Prefix string   `json:"prefix"` // hex: the root at First's size in Second's tree
	Proof  []string `json:"proof"`  // hex: the consistency proof from Prefix to Second's root
}

// Forks asks a node for the fork proofs that it keeps, of at most maxForks logs. Nothing in them is
// checked: see Fork.Verify.
func Forks(ctx context.Context, client Doer, node string) ([]Fork, error) {
	body, err := fetch(ctx, client, node+"/log/forks", maxJSONBytes)
	if err != nil {
		return nil, err
	}
	var answer struct {
		Forks []struct {
			Proof json.RawMessage `json:"proof"`
		} `json:"forks"`
	}
	if err := json.Unmarshal(body, &answer); err != nil {
		return nil, fmt.Errorf("%w forks: %w", ErrMalformed, err)
	}
	if len(answer.Forks) > maxForks {
		return nil, fmt.Errorf("%w forks: %d of them", ErrMalformed, len(answer.Forks))
	}
	var list []Fork
	for _, f := range answer.Forks {
		fork, err := ParseFork(f.Proof)
		if err != nil {
			return nil, err
		}
		list = append(list, fork)
	}
	return list, nil
}

// ParseFork reads a fork proof. It checks the form only.
func ParseFork(text []byte) (Fork, error) {
	var f Fork
	if err := json.Unmarshal(text, &f); err != nil {
		return Fork{}, fmt.Errorf("%w fork proof: %w", ErrMalformed, err)
	}
	if len(f.Proof) > maxProofHashes {
		return Fork{}, fmt.Errorf("%w fork proof: %d hashes", ErrMalformed, len(f.Proof))
	}
	return f, nil
}

// Verify verifies a fork proof with the log's key alone: both checkpoints are signed, and the
// second tree does not extend the first.
func (f Fork) Verify(k Key) error {
	first, err := k.ParseCheckpoint([]byte(f.First))
	if err != nil {
		return fmt.Errorf("first checkpoint: %w", err)
	}
	second, err := k.ParseCheckpoint([]byte(f.Second))
	if err != nil {
		return fmt.Errorf("second checkpoint: %w", err)
	}
	if first.Origin != f.Origin || first.Size > second.Size {
		return fmt.Errorf("%w: the first checkpoint is of %d entries, the second of %d, the fork of %.200q", ErrProof,
			first.Size, second.Size, f.Origin)
	}
	if first.Size == second.Size {
		if first.Root == second.Root {
			return fmt.Errorf("%w: the checkpoints are identical, so there is no fork", ErrProof)
		}
		return nil
	}
	prefix, err := parseHex(f.Prefix)
	if err != nil {
		return err
	}
	var proof tlog.TreeProof
	for _, text := range f.Proof {
		h, err := parseHex(text)
		if err != nil {
			return err
		}
		proof = append(proof, h)
	}
	switch {
	case prefix == first.Root:
		return fmt.Errorf("%w: the checkpoints are consistent, so there is no fork", ErrProof)
	case first.Size == 0: // every tree extends an empty one, which has one root
		return fmt.Errorf("%w: the first checkpoint is empty", ErrProof)
	}
	if err := tlog.CheckTree(proof, second.Size, second.Root, first.Size, prefix); err != nil {
		return fmt.Errorf("%w: the second checkpoint does not commit to the prefix: %w", ErrProof, err)
	}
	return nil
}

func parseHex(text string) (Hash, error) {
	raw, err := hex.DecodeString(text)
	if err != nil || len(raw) != len(Hash{}) || strings.ToLower(text) != text {
		return Hash{}, fmt.Errorf("%w fork proof: %.80q is not a hash", ErrMalformed, text)
	}
	return Hash(raw), nil
}
