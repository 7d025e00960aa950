// Package loglist is the format of a node's log list: the signed companion of its descriptor, which
// names every log that the node holds, with that log's key and checkpoint.
//
// A list is a signed note (c2sp.org/signed-note) by the key of the node's current log:
//
//	mir log list v1
//	{"origin":"node.example/mir/2","logs":[{"key":"node.example/mir+…","checkpoint":"…"}]}
//
//	— node.example/mir/2 …
//
// The first line has spaces, which a log's name cannot have, so a list is never a valid checkpoint.
// Readers ignore JSON members that they do not know.
//
// For the node's own earlier logs, the list states where each log ended. For the logs of other nodes
// it vouches that this key signed this history while the node was following it.
package loglist

import (
	"context"
	"crypto/ed25519"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"

	"golang.org/x/mod/sumdb/note"

	"mirnode/protocol"
	"mirnode/translog"
)

const (
	// Path is where a node serves its list.
	Path = "/log/list"
	// MaxLogs bounds the logs of a list. A node holds no more.
	MaxLogs = 1_024
	// MaxBytes bounds a signed list.
	MaxBytes = 2 << 20

	header = "mir log list v1\n"
)

// Log is a log as far as a node holds it.
type Log struct {
	Origin     protocol.Origin
	Key        ed25519.PublicKey
	Checkpoint translog.Checkpoint // signed by Key
	// Closed says that the log belongs to another node, which the list's node no longer follows.
	Closed bool
}

// NewLog returns the log of a signed checkpoint. The error reports a checkpoint that is malformed,
// is not that of a node's log, or is not signed by the key.
func NewLog(key ed25519.PublicKey, checkpoint []byte) (Log, error) {
	name, err := translog.NoteOrigin(checkpoint)
	if err != nil {
		return Log{}, err
	}
	origin, err := protocol.ParseOrigin(name)
	if err != nil {
		return Log{}, err
	}
	verifier, err := translog.NewVerifier(name, key)
	if err != nil {
		return Log{}, err
	}
	c, err := translog.ParseCheckpoint(checkpoint, verifier)
	if err != nil {
		return Log{}, err
	}
	c, err = translog.KeepSignatures(c, []note.Verifier{verifier})
	return Log{Origin: origin, Key: key, Checkpoint: c}, err
}

type logJSON struct {
	Key        string `json:"key"` // a verifier key: name+hash+key
	Checkpoint string `json:"checkpoint"`
	Closed     bool   `json:"closed,omitempty"`
}

// MarshalJSON returns the log as a list has it.
func (l Log) MarshalJSON() ([]byte, error) {
	return json.Marshal(logJSON{translog.VerifierKey(l.Origin.String(), l.Key), string(l.Checkpoint.Note), l.Closed})
}

// UnmarshalJSON parses a log of a list, and verifies the signature of its checkpoint.
func (l *Log) UnmarshalJSON(data []byte) error {
	var j logJSON
	if err := json.Unmarshal(data, &j); err != nil {
		return err
	}
	name, key, err := translog.ParseVerifierKey(j.Key)
	if err != nil {
		return err
	}
	if *l, err = NewLog(key, []byte(j.Checkpoint)); err != nil {
		return err
	}
	if l.Checkpoint.Origin != name {
		return fmt.Errorf("the key of %s is listed with a checkpoint of %s", name, l.Origin)
	}
	l.Closed = j.Closed
	return nil
}

type listJSON[L any] struct {
	Origin string `json:"origin"`
	Logs   []L    `json:"logs"`
}

// Sign returns the signed list of the node whose current log is origin. It lists the first MaxLogs.
func Sign(origin protocol.Origin, key ed25519.PrivateKey, logs []Log) ([]byte, error) {
	signer, err := translog.NewSigner(origin.String(), key)
	if err != nil {
		return nil, err
	}
	body, err := json.Marshal(listJSON[Log]{origin.String(), append([]Log{}, logs[:min(len(logs), MaxLogs)]...)})
	if err != nil {
		return nil, err
	}
	return note.Sign(&note.Note{Text: header + string(body) + "\n"}, signer)
}

// Open verifies that a list is signed by the node whose current log has this origin and key, and
// returns its logs, each of them once. It skips logs that are invalid or belong to another network.
func Open(signed []byte, origin protocol.Origin, key ed25519.PublicKey) ([]Log, error) {
	if len(signed) > MaxBytes {
		return nil, fmt.Errorf("the log list has more than %d bytes", MaxBytes)
	}
	verifier, err := translog.NewVerifier(origin.String(), key)
	if err != nil {
		return nil, err
	}
	opened, err := note.Open(signed, note.VerifierList(verifier))
	if err != nil {
		return nil, fmt.Errorf("the log list is not signed by the key of %s: %w", origin, err)
	}
	var list listJSON[json.RawMessage]
	body, ok := strings.CutPrefix(opened.Text, header)
	if !ok || json.Unmarshal([]byte(body), &list) != nil || list.Origin != origin.String() || len(list.Logs) > MaxLogs {
		return nil, errors.New("the log list is malformed")
	}
	var logs []Log
	listed := make(map[protocol.Origin]bool)
	for _, item := range list.Logs {
		var l Log
		if json.Unmarshal(item, &l) == nil && l.Origin.Network == origin.Network && !listed[l.Origin] {
			listed[l.Origin] = true
			logs = append(logs, l)
		}
	}
	return logs, nil
}

// Includes reports whether a checkpoint is part of the history that the log's checkpoint commits
// to. It reads the log's tiles only if the checkpoint is the smaller one, and need not trust them.
func (l Log) Includes(ctx context.Context, tiles translog.TileReader, c translog.Checkpoint) (bool, error) {
	if c.Size >= l.Checkpoint.Size {
		return c.Size == l.Checkpoint.Size && c.Root == l.Checkpoint.Root, nil
	}
	root, err := translog.AuthenticatedRoot(ctx, tiles, l.Checkpoint, c.Size)
	return err == nil && root == c.Root, err
}

// KeysOf returns the keys of a domain's logs in a list.
func KeysOf(logs []Log, domain string) (keys []ed25519.PublicKey) {
	for _, l := range logs {
		if l.Origin.Domain == domain {
			keys = append(keys, l.Key)
		}
	}
	return keys
}

// Holds returns the key of a signed checkpoint if the checkpoint is part of a log in a list.
func Holds(
	ctx context.Context, logs []Log, tiles func(origin string) translog.TileReader, signed []byte,
) (ed25519.PublicKey, bool) {
	name, _ := translog.NoteOrigin(signed) // a malformed one names no log
	i := slices.IndexFunc(logs, func(l Log) bool { return l.Checkpoint.Origin == name })
	if i < 0 {
		return nil, false
	}
	shown, err := NewLog(logs[i].Key, signed)
	if err != nil {
		return nil, false
	}
	included, err := logs[i].Includes(ctx, tiles(name), shown.Checkpoint)
	return shown.Key, included && err == nil
}

// Tiles reads the tiles of a log from a node that holds it.
type Tiles struct {
	Origin protocol.Origin
	Get    func(ctx context.Context, path string) ([]byte, error) // fetches a path from the node
}

// ReadTile implements [translog.TileReader]. The caller must authenticate the tile.
func (t Tiles) ReadTile(ctx context.Context, tile translog.Tile) ([]byte, error) {
	data, err := t.Get(ctx, fmt.Sprintf("/mirror/%x/%s", t.Origin.Hash(), tile.Path()))
	if err == nil && len(data) != tile.Width*translog.HashSize {
		return nil, fmt.Errorf("%s of %s has %d bytes", tile.Path(), t.Origin, len(data))
	}
	return data, err
}
