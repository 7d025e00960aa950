package cluster

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/gofrs/flock"

	"mirnode/internal/base/atomicfile"
)

// State is the content of cluster.json: how to reach every part of a running cluster. The file
// exists from when all parts answer until the cluster stops.
type State struct {
	Version   int       `json:"version"` // 1
	PID       int       `json:"pid"`     // of the cluster's process
	StartedAt time.Time `json:"startedAt"`
	Dir       string    `json:"dir"` // absolute, like all paths here
	DNS       string    `json:"dns"` // host:port, UDP and TCP
	// WellKnownAddress is host:port of the HTTPS server; WellKnownPort is its port, which replaces
	// 443.
	WellKnownAddress string `json:"wellKnownAddress"`
	WellKnownPort    int    `json:"wellKnownPort"`
	CAFile           string `json:"caFile"`
	PublishedFile    string `json:"publishedFile"`
	// Domains are those that the cluster made itself: its nodes', then the demo domain.
	// published.json has all.
	Domains []string `json:"domains"`
	Nodes   []Node   `json:"nodes"`
	Control string   `json:"control"` // the Unix socket for commands (Send)
	// Partitions reports whether links can be cut and delayed on this machine, which needs the
	// addresses 127.0.1.1 and up, as Linux has them.
	Partitions bool   `json:"partitions"`
	Links      []Link `json:"links,omitempty"` // those that are cut or delayed
	// DemoRunning reports that the demo of `mir cluster` is running: the nodes answer, but what it
	// publishes may not be there yet.
	DemoRunning bool `json:"walking,omitempty"`
}

// Node is one node of a cluster.
type Node struct {
	Name   string `json:"name"`
	Domain string `json:"domain"`
	Status Status `json:"status"`
	PID    int    `json:"pid"` // 0: it does not run
	// URL is its own listener, for users and scripts. It stays the same over restarts.
	URL string `json:"url"`
	// AccountsURL is the same listener under a name that browsers make passkeys for; "": people
	// cannot log in.
	AccountsURL string `json:"accountsUrl,omitempty"`
	Operator    string `json:"operator"`  // URL of the operator listener
	PublicURL   string `json:"publicUrl"` // where its peers reach it: https, through its proxy
	// Gossip is host:port of the proxy for its memberlist, UDP and TCP; "": it is the only node.
	Gossip string `json:"gossip,omitempty"`
	// Source is the address from which it connects to its peers; "": the system's choice.
	Source     string `json:"source,omitempty"`
	KeyFile    string `json:"keyFile"` // its private key; the public half is published for its domain
	DataDir    string `json:"dataDir"`
	ConfigFile string `json:"configFile"`
	LogFile    string `json:"logFile"`
}

// Status is the state of a node.
type Status string

// The states of a node.
const (
	Idle     Status = "idle" // not started yet
	Starting Status = "starting"
	Running  Status = "running"
	Paused   Status = "paused"  // by Cluster.Pause
	Stopped  Status = "stopped" // by Cluster.Stop
	Killed   Status = "killed"  // by Cluster.Kill
	// External is a node that does not run in this cluster: see Service.
	External Status = "elsewhere"
)

// stateVersion is raised when a field of cluster.json changes its meaning.
const stateVersion = 1

// ErrNotRunning reports that no cluster runs on the folder.
var ErrNotRunning = errors.New("no cluster is running there")

// ErrFolder reports that a folder cannot be a cluster's.
var ErrFolder = errors.New("the folder cannot be used for a cluster")

// ReadState reads cluster.json of the folder dir, and reports ErrNotRunning if it is not there or
// its process is gone.
func ReadState(dir string) (*State, error) {
	s, err := readState(dir)
	if errors.Is(err, os.ErrNotExist) || err == nil && !alive(s.PID) {
		return nil, fmt.Errorf("%s: %w", dir, ErrNotRunning)
	}
	return s, err
}

func readState(dir string) (*State, error) {
	data, err := os.ReadFile(statePath(dir))
	if err != nil {
		return nil, err
	}
	s := new(State)
	if err := json.Unmarshal(data, s); err != nil {
		return nil, fmt.Errorf("%s: %w", statePath(dir), err)
	}
	if s.Version != stateVersion {
		return nil, fmt.Errorf("%s has version %d; this program reads version %d", statePath(dir), s.Version,
			stateVersion)
	}
	return s, nil
}

func (s *State) write() error {
	data, err := json.MarshalIndent(s, "", "  ")
	if err != nil {
		return err
	}
	return atomicfile.WriteFile(statePath(s.Dir), append(data, '\n'), 0o600)
}

func statePath(dir string) string { return filepath.Join(dir, "cluster.json") }

// alive reports whether a process with that ID exists; a zombie does.
func alive(pid int) bool {
	err := syscall.Kill(pid, 0)
	return err == nil || errors.Is(err, syscall.EPERM)
}

// openFolder makes or takes over the cluster folder dir and locks it for this process.
func openFolder(dir string) (unlock func(), err error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFolder, err)
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", ErrFolder, err)
	}
	ours := slices.ContainsFunc(entries, func(e os.DirEntry) bool {
		return e.Name() == lockName ||
			e.Name() == "published.json"
	})
	if len(entries) > 0 && !ours {
		return nil, fmt.Errorf(
			"%w: %s contains other files: name a new or empty folder, or the folder of an earlier cluster",
			ErrFolder, dir)
	}
	if err := os.Chmod(dir, 0o700); err != nil { //nolint:gosec // a folder: its owner must be able to enter it
		return nil, err
	}
	return lockFolder(dir)
}

const lockName = "cluster.lock"

// newLock returns the lock on a file, which is created if necessary. The kernel releases the lock
// when the process ends, however it ends.
func newLock(path string) *flock.Flock {
	return flock.New(path, flock.SetFlag(os.O_CREATE|os.O_RDWR))
}

// lockFolder locks a folder for this process. The error names the cluster that runs on it.
func lockFolder(dir string) (unlock func(), err error) {
	lock := newLock(filepath.Join(dir, lockName))
	locked, err := lock.TryLock()
	if err != nil {
		return nil, err
	}
	if locked {
		return func() { _ = lock.Unlock() }, nil
	}
	who := "another cluster"
	if s, err := readState(dir); err == nil {
		who = fmt.Sprintf("another cluster (process %d)", s.PID)
	}
	return nil, fmt.Errorf("%s is using %s: stop it first, or name another folder", who, dir)
}
