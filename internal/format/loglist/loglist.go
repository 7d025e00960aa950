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
// it vouches that this key signed this history while the node was following it. It also marks the
// node's observers, and says which of them vote together.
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
	// MaxGroups bounds the groups of a list, and maxGroupBytes the domains in all of them.
	MaxGroups, maxGroupBytes = 256, 512 << 10

	header = "mir log list v1\n"
)

// Log is a log as far as a node holds it.
type Log struct {
	Origin     protocol.Origin
	Key        ed25519.PublicKey
	Checkpoint translog.Checkpoint // signed by Key
	// Closed says that the log belongs to another node, which the list's node no longer follows.
	Closed   bool
	Observer Mark // the zero value unless the log's node is an observer of the list's node
}

// Mark says that the first entries of a log have a vote at the list's node.
type Mark struct {
	Role string `json:"role"`           // "named", "past" or "inherited"
	Size uint64 `json:"size"`           // at most that of the log's checkpoint
	Past bool   `json:"past,omitempty"` // those who named the log's node no longer do, or it has closed
}

// Group is observers that vote together at the list's node.
type Group struct {
	Size  int      `json:"quorum"` // how many of them must agree
	Nodes []string `json:"nodes"`  // their domains
}

// List is the content of a signed list.
type List struct {
	Logs   []Log
	Groups []Group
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
	Observer   Mark   `json:"observer,omitzero"`
}

// MarshalJSON returns the log as a list has it.
func (l Log) MarshalJSON() ([]byte, error) {
	key := translog.VerifierKey(l.Origin.String(), l.Key)
	return json.Marshal(logJSON{key, string(l.Checkpoint.Note), l.Closed, l.Observer})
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
	l.Observer = j.Observer
	l.Observer.Size = min(l.Observer.Size, l.Checkpoint.Size)
	return nil
}

type listJSON[L any] struct {
	Origin string  `json:"origin"`
	Logs   []L     `json:"logs"`
	Groups []Group `json:"groups,omitempty"`
}

// fitting returns as many of the first groups as a list has room for.
func fitting(groups []Group) []Group {
	size := 0
	for i, g := range groups {
		for _, node := range g.Nodes {
			size += len(node) + len(`"",`)
		}
		if i == MaxGroups || size > maxGroupBytes {
			return groups[:i]
		}
	}
	return groups
}

// Sign returns the signed list of the node whose current log is origin. It lists the first MaxLogs.
func Sign(origin protocol.Origin, key ed25519.PrivateKey, logs []Log, groups ...Group) ([]byte, error) {
	signer, err := translog.NewSigner(origin.String(), key)
	if err != nil {
		return nil, err
	}
	logs = append([]Log{}, logs[:min(len(logs), MaxLogs)]...)
	body, err := json.Marshal(listJSON[Log]{origin.String(), logs, fitting(groups)})
	if err != nil {
		return nil, err
	}
	return note.Sign(&note.Note{Text: header + string(body) + "\n"}, signer)
}

// Open verifies a signed list, and returns only its logs. See [OpenList].
func Open(signed []byte, origin protocol.Origin, key ed25519.PublicKey) ([]Log, error) {
	list, err := OpenList(signed, origin, key)
	return list.Logs, err
}

// OpenList verifies that a list is signed by the node whose current log has this origin and key, and
// returns it with each log once. It skips logs that are invalid or belong to another network.
func OpenList(signed []byte, origin protocol.Origin, key ed25519.PublicKey) (List, error) {
	if len(signed) > MaxBytes {
		return List{}, fmt.Errorf("the log list has more than %d bytes", MaxBytes)
	}
	verifier, err := translog.NewVerifier(origin.String(), key)
	if err != nil {
		return List{}, err
	}
	opened, err := note.Open(signed, note.VerifierList(verifier))
	if err != nil {
		return List{}, fmt.Errorf("the log list is not signed by the key of %s: %w", origin, err)
	}
	var list listJSON[json.RawMessage]
	body, ok := strings.CutPrefix(opened.Text, header)
	if !ok || json.Unmarshal([]byte(body), &list) != nil || list.Origin != origin.String() || len(list.Logs) > MaxLogs {
		return List{}, errors.New("the log list is malformed")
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
	return List{Logs: logs, Groups: fitting(list.Groups)}, nil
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
