package backup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"path/filepath"

	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

// Expect is what a data folder is checked against.
type Expect struct {
	Origin   protocol.Origin // of the node, in any epoch; zero for one without a log
	KeyPath  string          // of the key that signed its latest log
	Receipts []translog.Receipt
}

// Report is what a check found.
type Report struct {
	Records uint64 `json:"records"`
	Logs    int    `json:"logs"`
	Origin  string `json:"origin"` // the node's latest log there; "" for none
	Entries uint64 `json:"entries"`
}

// each opens the databases of a stopped node, one after the other.
func each(dir string, use func(*kv.Bolt) error, more ...string) error {
	for _, name := range append(more, databases...) {
		db, err := openIfThere(dir, name)
		if db != nil {
			err = errors.Join(use(db), db.Close())
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// Compact rewrites the databases of a stopped node without their free pages, which may hold what was erased. It
// first upgrades the store and packs its claims: see [store.Tidy].
func Compact(dir string) error {
	if err := store.Tidy(filepath.Join(dir, filepath.Dir(LogFile))); err != nil {
		return err
	}
	return each(dir, (*kv.Bolt).Compact, "store/index.db")
}

// Check reads all of a stopped node's data. Like a start, it upgrades the store and builds a missing index.
func Check(ctx context.Context, dir string, want Expect) (r Report, err error) {
	if err := each(dir, (*kv.Bolt).Walk); err != nil {
		return r, err
	}
	s, err := store.Open(filepath.Join(dir, filepath.Dir(LogFile)), store.Options{})
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	logs, _ := s.LogStatuses(0, s.Stats().Logs)
	r.Records, r.Logs = s.Stats().LastSeq, len(logs)
	if err := s.Check(ctx); err != nil {
		return r, err
	}
	for _, receipt := range want.Receipts {
		origin, _ := translog.NoteOrigin(receipt.Checkpoint)
		held, _ := s.Entries(ctx, origin, receipt.Index, receipt.Index+1)
		if len(held) == 0 || !bytes.Equal(held[0].Canonical(), receipt.Entry) {
			return r, fmt.Errorf("the data lacks an entry that a receipt proves: entry %d of %q",
				receipt.Index, origin)
		}
	}
	if want.Origin.Domain == "" {
		return r, nil
	}
	own, err := latestOf(logs, want.Origin)
	if err != nil {
		return r, err
	}
	r.Origin, r.Entries = own.Origin, own.Size
	return r, checkSigned(own, want.KeyPath)
}

func latestOf(logs []store.LogStatus, node protocol.Origin) (latest *store.LogStatus, _ error) {
	node.Epoch = 0
	for i := range logs {
		if o, _ := protocol.ParseOrigin(logs[i].Origin); o.Domain == node.Domain && o.Network == node.Network &&
			o.Epoch > node.Epoch {
			latest, node = &logs[i], o
		}
	}
	if latest == nil {
		return nil, fmt.Errorf(
			"the data has no log of %s in the %s network, so it belongs to another node", node.Domain, node.Network)
	}
	return latest, nil
}

// checkSigned completes the proof of every receipt that the log gives: their entries make this root.
func checkSigned(log *store.LogStatus, keyPath string) error {
	key, err := pemfile.ReadPublicKey(keyPath)
	if err != nil {
		return fmt.Errorf("the node's key: %w", err)
	}
	verifier, err := translog.NewVerifier(log.Origin, key)
	if err != nil || log.Checkpoint.Size == 0 {
		return err
	}
	if signed, err := translog.ParseCheckpoint(log.Checkpoint.Note, verifier); err != nil ||
		signed.Root != log.Checkpoint.Root {
		return fmt.Errorf(
			"the node's key did not sign the log %s: either the data belongs to another node, or the key was replaced",
			log.Origin)
	}
	return nil
}
