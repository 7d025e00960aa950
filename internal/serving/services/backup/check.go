package backup

import (
	"bytes"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"mirnode/internal/base/pemfile"
	"mirnode/internal/format/damage"
	"mirnode/internal/serving/logs/owner"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/translog"
)

const indexFile = "store/index.db"

// Expect is what a data folder is checked against.
type Expect struct {
	Origin   protocol.Origin // of the node, in any epoch; zero for one without a log
	KeyPath  string          // of the key that signed its latest log
	Receipts []translog.Receipt
	// SpareKey is used if KeyPath cannot be read, as before a restore has put the key back. It may be nil.
	SpareKey ed25519.PrivateKey
}

func (want Expect) publicKey() (ed25519.PublicKey, error) {
	key, err := pemfile.ReadPublicKey(want.KeyPath)
	if err != nil && want.SpareKey != nil {
		return want.SpareKey.Public().(ed25519.PublicKey), nil
	}
	return key, err
}

// Report is what a check found.
type Report struct {
	Records uint64 `json:"records"`
	Logs    int    `json:"logs"`
	Origin  string `json:"origin"` // the node's latest log there; "" for none
	Entries uint64 `json:"entries"`
	// Damage is nil if there is none. A node can run with it, and its peers return damaged records.
	Damage *damage.Report `json:"damage,omitempty"`
}

// each opens the databases of a stopped node, one after the other.
func each(dir string, use func(*kv.Bolt) error, names ...string) error {
	for _, name := range names {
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
// first upgrades the store and packs its claims: see [store.Tidy]. It calls [Salvage] where necessary.
func Compact(dir string) error {
	if err := store.Tidy(filepath.Join(dir, filepath.Dir(LogFile))); err != nil {
		return err
	}
	err := each(dir, (*kv.Bolt).Compact, indexFile)
	if isDamage(err) {
		err = os.Remove(filepath.Join(dir, indexFile)) // the next start rebuilds it
	}
	if err != nil {
		return err
	}
	var damaged []string
	for _, name := range databases {
		if err := sortOut(&damaged, name, each(dir, (*kv.Bolt).Compact, name)); err != nil {
			return err
		}
	}
	for _, name := range damaged {
		err = errors.Join(err, Salvage(dir, name))
	}
	return err
}

// Check reads all of a stopped node's data. Like a start, it upgrades the store, builds a missing index and
// mends what needs no peer. It fails if a record stays damaged.
func Check(ctx context.Context, dir string, want Expect) (Report, error) {
	if err := findLoop(ctx, dir); errors.Is(err, damage.ErrLoop) || errors.Is(err, kv.ErrLocked) {
		return Report{}, err
	}
	r, err := checkUsable(ctx, dir, want)
	if err != nil || r.Damage == nil || !r.Damage.Lacks() {
		return r, err
	}
	advice := "its peers return damaged records, so start it and wait until `mir status` shows every peer in sync. " +
		"If records are still damaged an hour later, or if there are no peers, try `mir store compact`. As a last resort, " +
		"restore a backup (" + damage.RestoreCost + "), or run `mir store accept-loss`, after which the node never " +
		"fetches those records again"
	if r.Damage.Records+r.Damage.PrivateClaims == 0 {
		advice = "`mir store compact` keeps what can still be read. Only a backup has the rest"
	}
	return r, fmt.Errorf("%s. The node can start, and %s", strings.Join(r.Damage.Lines(), "; "), advice)
}

// findLoop returns damage.ErrLoop if the store is not safe to open. Opening it explains all other errors better.
func findLoop(ctx context.Context, dir string) error {
	return each(dir, func(db *kv.Bolt) error {
		if db.Walk() == nil {
			return nil
		}
		return db.View(func(tx kv.Tx) error {
			_, _, err := store.Inspect(ctx, tx)
			return err
		})
	}, LogFile)
}

// checkUsable is Check, but accepts all damage with which a node can run.
func checkUsable(ctx context.Context, dir string, want Expect) (r Report, err error) {
	var damagedFiles []string
	for _, name := range besideLog {
		if err := sortOut(&damagedFiles, name, each(dir, (*kv.Bolt).Walk, name)); err != nil {
			return r, err
		}
	}
	s, err := store.Open(filepath.Join(dir, filepath.Dir(LogFile)), store.Options{CheckLogs: want.checkOwner})
	if err != nil {
		return r, err
	}
	defer func() { err = errors.Join(err, s.Close()) }()
	logs, _ := s.LogStatuses(0, s.Stats().Logs)
	r.Records, r.Logs = s.Stats().LastSeq, len(logs)
	found, err := s.Scrub(ctx)
	if err != nil {
		return r, err
	}
	found.Files = damagedFiles
	if found.Lines() != nil {
		r.Damage = &found
	}
	for _, receipt := range want.Receipts {
		origin, _ := translog.NoteOrigin(receipt.Checkpoint)
		held, _ := s.Entries(ctx, origin, receipt.Index, receipt.Index+1)
		if len(held) == 0 || !bytes.Equal(held[0].Canonical(), receipt.Entry) {
			return r, fmt.Errorf("the data lacks an entry that a receipt proves: entry %d of %q",
				receipt.Index, origin)
		}
	}
	own, err := want.ownLog(logs)
	r.Origin, r.Entries = own.Origin, own.Size
	return r, err
}

// AcceptLoss is [store.AcceptLoss] for a stopped node's data folder, or for the URL of its database. Of
// the options it uses Expect and those that describe the database. The error is kv.ErrLocked if the node runs.
func AcceptLoss(ctx context.Context, where string, o CopyOptions) (lost []string, _ error) {
	var p place
	defer p.close()
	if err := p.connect(where, o); err != nil {
		return nil, err
	}
	var options store.Options
	if o.Expect != nil {
		options.CheckLogs = o.Expect.checkOwner
	}
	if p.server == nil {
		if _, err := os.Stat(filepath.Join(where, LogFile)); err != nil {
			return nil, err
		}
		return store.AcceptLoss(ctx, filepath.Join(where, filepath.Dir(LogFile)), options)
	}
	dir, err := os.MkdirTemp("", "mir-store-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary folder
	options.Shared = &store.SharedOptions{DB: func(name string) kv.Shared { return p.server.DB(name, 0) }}
	return store.AcceptLoss(ctx, dir, options)
}

// checkOwner refuses the data of another domain or network.
func (want Expect) checkOwner(logs []store.LogStatus) error {
	key, _ := want.publicKey() // only mixed data needs it
	return owner.Node{Domain: want.Origin.Domain, Network: want.Origin.Network, Key: key}.Check(logs)
}

// ownLog returns the node's latest log, which its key must have signed. A node without a domain has none.
func (want Expect) ownLog(logs []store.LogStatus) (store.LogStatus, error) {
	if want.Origin.Domain == "" {
		return store.LogStatus{}, nil
	}
	own, err := latestOf(logs, want.Origin)
	if err != nil {
		return store.LogStatus{}, err
	}
	return *own, want.checkSigned(own)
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
func (want Expect) checkSigned(log *store.LogStatus) error {
	key, err := want.publicKey()
	if err != nil {
		return fmt.Errorf("the node's key: %w", err)
	}
	verifier, err := translog.NewVerifier(log.Origin, key)
	if err != nil || log.Checkpoint.Size == 0 {
		return err
	}
	signed, err := translog.ParseCheckpoint(log.Checkpoint.Note, verifier)
	if (err != nil || signed.Root != log.Checkpoint.Root) && !want.nearlySigned(log) {
		return fmt.Errorf(
			"the node's key did not sign the log %s: either the data belongs to another node, or the key was replaced",
			log.Origin)
	}
	return nil
}

// nearlySigned reports whether a checkpoint is the key's, apart from damage that a start repairs.
func (want Expect) nearlySigned(log *store.LogStatus) bool {
	key, err := pemfile.ReadPrivateKey(want.KeyPath)
	if err != nil {
		key = want.SpareKey
	}
	if key == nil {
		return false
	}
	signer, err := translog.NewSigner(log.Origin, key)
	if err != nil {
		return false
	}
	again, err := translog.SignCheckpoint(signer, log.Checkpoint.Size, log.Checkpoint.Root)
	return err == nil && damage.SameNote(again.Note, log.Checkpoint.Note)
}
