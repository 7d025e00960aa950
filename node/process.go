package node

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"crypto/sha256"
	"errors"
	"fmt"
	"net/http/httputil"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sys/unix"

	"mirnode/backup"
	"mirnode/internal/textfile"
	"mirnode/internal/wait"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/store/kv"
	"mirnode/store/kv/postgres"
	"mirnode/translog"
)

// process is one of the processes of a node on a database. The one with the lease leads. Its listeners stay open while
// it changes its role.
type process struct {
	node   *Node // has the listeners
	db     *postgres.Server
	self   postgres.Holder
	folder *os.File // data_dir, locked
	proxy  *httputil.ReverseProxy

	epoch  atomic.Int64                   // of the lease that it holds; 0: none
	lease  atomic.Pointer[postgres.Lease] // as it was last read
	role   atomic.Pointer[role]           // nil between two roles
	failed atomic.Bool                    // the last role could not be opened

	// What outlasts a role.
	signed translog.Checkpoint       // the newest of the local log; keepRole's
	open   atomic.Pointer[time.Time] // when a renewal of the lease last said that the log takes entries; nil: never

	forwarded                      atomic.Pointer[term] // see endForwarded
	streams                        context.Context      // of feeds that it forwards
	endStreams                     context.CancelFunc
	stopWatch, stopLease, stopRole func()
}

// beat is how often a process renews or reads the lease, and reads what others wrote.
const beat = 200 * time.Millisecond

// startPatience is how long a start waits for the leader, or for the database to come back.
const startPatience = time.Minute

func (n *Node) openProcess(ctx context.Context) (err error) {
	c := &n.config
	key, err := c.openNodeKey(n.logger)
	if err != nil {
		return err
	}
	p := &process{node: n, stopWatch: func() {}, stopLease: func() {}, stopRole: func() {}}
	n.logger.Info("connecting to the database") // it may wait for a standby
	if p.db, err = c.openDatabase(); err != nil {
		return fmt.Errorf("store.url: %w", err)
	}
	n.process = p
	p.streams, p.endStreams = context.WithCancel(context.WithoutCancel(ctx))
	if err := cmp.Or(p.db.Diagnose(), backup.CheckCurrent(p.db), backup.CheckCopied(p.db, c.DataDir)); err != nil {
		return fmt.Errorf("store.url: %w", err)
	}
	if p.folder, err = lockFolder(c.DataDir); err != nil {
		return fmt.Errorf("data_dir: %w", err)
	}
	if err := errors.Join(n.listen(ctx, p), p.listen(ctx, key)); err != nil {
		return err
	}
	master, _ := textfile.Read(c.Accounts.KeyFile, textfile.MaxSmall) // it was validated
	host, _ := os.Hostname()
	dir, _ := filepath.Abs(c.DataDir)
	p.self = postgres.Holder{
		Name: host + ":" + dir, Address: n.internal.listener.Addr().String(), Closed: starting,
		Settings: c.logSetting() + fmt.Sprintf("node_key %.16s, master key %.4x, submission %s, store.merge_claims %d",
			protocol.Fingerprint(key.Public().(ed25519.PublicKey)),
			sha256.Sum256(bytes.Join(bytes.Fields(master), nil)), c.Submission, c.Store.MergeClaims),
	}
	if err := p.keepLease(ctx); err != nil {
		return fmt.Errorf("store.url: %w", err)
	}
	p.stopWatch, p.stopLease = p.repeat(ctx, p.watch), p.repeat(ctx, p.keepLease)
	for end := time.Now().Add(startPatience); ; {
		if err = p.keepRole(ctx); !errors.Is(err, kv.ErrUnavailable) || time.Now().After(end) || !wait.For(ctx, beat) {
			break
		}
	}
	if err == nil {
		p.stopRole = p.repeat(ctx, p.keepRole)
	}
	return err
}

// lockFolder keeps a second process out of a data folder: both would have one name, and one file of signed checkpoints.
func lockFolder(dir string) (*os.File, error) {
	folder, err := os.Open(dir)
	if err == nil && errors.Is(unix.Flock(int(folder.Fd()), unix.LOCK_EX|unix.LOCK_NB), unix.EWOULDBLOCK) {
		return nil, errors.Join(errors.New("another process uses it: give each its own"), folder.Close())
	}
	return folder, err
}

// repeat calls step at each beat, and logs when it begins and ceases to fail.
func (p *process) repeat(ctx context.Context, step func(context.Context) error) (stop func()) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	var running sync.WaitGroup
	running.Go(func() {
		for said := ""; wait.For(ctx, beat); {
			if err := step(ctx); err != nil && err.Error() != said {
				said = err.Error()
				p.node.logger.Error("the database cannot be used", "error", err)
			} else if err == nil && said != "" {
				said = ""
				p.node.logger.Info("the database can be used again")
			}
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

// watch finds out whether the database can take writes. It has a loop of its own, since a renewal may wait for the
// standby.
func (p *process) watch(context.Context) error {
	return cmp.Or(p.db.CheckReplication(), p.db.Diagnose())
}

// keepLease renews the lease, takes it if it has run out, or reads what its holder says.
func (p *process) keepLease(context.Context) error {
	if epoch := p.epoch.Load(); epoch != 0 {
		return p.renew(epoch)
	}
	lease, err := p.db.Lease()
	if err != nil {
		return err
	}
	before, r := p.lease.Swap(&lease), p.role.Load()
	if before == nil || before.Epoch != lease.Epoch {
		p.endForwarded()
	}
	if !lease.Live || before == nil && lease.Name == p.self.Name { // or it is this process's from before a crash
		epoch, err := p.db.Take(lease, p.self)
		if p.epoch.Store(epoch); epoch != 0 {
			p.endForwarded()
		}
		return err
	}
	closed := lease.Closed
	if differ := differences(lease.Settings, p.self.Settings); differ != "" {
		closed = "processes must not differ, and " + differ + ": correct the wrong one. To change this, stop all first"
		err = fmt.Errorf("%s. The leader is %s", closed, lease.Name)
	}
	if r != nil && !lease.Until.Equal(before.Until) { // a lease that nobody renews may be of a restored database
		if !lease.Clock.IsZero() {
			r.skew.Store(int64(p.node.now().Sub(lease.Clock)))
		}
		if r.closed.Store(&closed); closed == "" {
			p.open.Store(new(time.Now()))
		}
	}
	return err
}

// differences names the settings that a process does not share with the leader; "" if there are none.
func differences(leader, own string) string {
	// The first version wrote " and " before the last, and had no submission.
	split := func(settings string) map[string]string {
		values := map[string]string{}
		for setting := range strings.SplitSeq(strings.Replace(settings, " and ", ", ", 1), ", ") {
			name, _, _ := strings.Cut(setting, " ")
			values[name] = setting
		}
		return values
	}
	var found []string
	theirs := split(leader)
	for name, ours := range split(own) {
		if theirs[name] != "" && theirs[name] != ours {
			found = append(found, fmt.Sprintf("the leader has %s where this one has %s", theirs[name], ours))
		}
	}
	slices.Sort(found)
	return strings.Join(found, "; ")
}

func (p *process) renew(epoch int64) error {
	self := p.self
	self.Clock = p.node.now()
	if r := p.role.Load(); r != nil && r.epoch == epoch {
		self.Closed = ""
		if err := r.store.Ready(); err != nil {
			self.Closed = err.Error()
		}
	}
	err := p.db.Renew(epoch, self, postgres.LeaseTime)
	if err == nil && self.Closed == "" {
		p.open.Store(new(time.Now()))
	} else if errors.Is(err, postgres.ErrRewound) {
		p.open.Store(nil)
	}
	if errors.Is(err, postgres.ErrDeposed) {
		p.epoch.CompareAndSwap(epoch, 0)
	}
	return err
}

// keepRole opens the parts that the lease asks for. A new leader reads all from the database, so it trusts no memory
// from before its epoch.
func (p *process) keepRole(ctx context.Context) error {
	epoch, logger := p.epoch.Load(), p.node.logger
	if r := p.role.Load(); r != nil && r.epoch == epoch {
		err := r.store.Refresh()
		if err == nil && r.follows() {
			err = r.store.Relearned(ctx)
		}
		if errors.Is(err, store.ErrBehind) {
			p.open.Store(nil)
			logger.Error("the database is behind this process: it was restored, or an asynchronous standby was promoted")
		} else if !errors.Is(err, store.ErrStale) {
			return err
		}
	}
	if err := p.closeRole(); err != nil {
		logger.Warn("closing the last role", "error", err)
	}
	r, err := p.openRole(ctx, epoch)
	if p.failed.Store(err != nil); err != nil {
		if !errors.Is(err, kv.ErrUnavailable) {
			p.epoch.CompareAndSwap(epoch, 0) // another process may do better
		}
		return err
	}
	p.role.Store(r)
	logger.Info("this process has its role", "leads", epoch != 0, "lease", epoch)
	return nil
}

func (p *process) closeRole() error {
	r := p.role.Swap(nil)
	if r == nil {
		return nil
	}
	err := r.stop()
	if own, _ := r.store.LogStatus(r.config.origin().String()); own.Checkpoint.Size > p.signed.Size {
		p.signed = own.Checkpoint
	}
	return err
}

func (p *process) close() error {
	impatient := time.AfterFunc(p.node.config.ShutdownTimeout, p.db.Close)
	defer impatient.Stop()
	p.stopRole()
	err := p.closeRole()
	p.stopLease()
	p.stopWatch()
	if epoch := p.epoch.Load(); epoch != 0 {
		_ = p.db.Renew(epoch, p.self, 0) // else it runs out
	}
	p.db.Close()
	_ = p.folder.Close() // nil after a failed start
	return err
}
