package cluster

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	maxSocketPath    = 100      // bytes; systems allow 104 to 108
	maxCommandBytes  = 64 << 10 // of an order
	maxResponseBytes = 1 << 20  // of its answer
	maxCommands      = 16       // executed at one time
	commandTimeout   = 5 * time.Second
)

// Command is a command to a cluster's process. Nodes are named node1, node1.test or 1.
type Command struct {
	// Do is start, stop, kill, pause, resume (Nodes); partition (Groups); cut (Nodes: two); heal,
	// delay (Nodes: two, or none for all links).
	Do     string     `json:"do"`
	Nodes  []string   `json:"nodes,omitempty"`  // one after the other
	Groups [][]string `json:"groups,omitempty"` // of partition
	// Reset, of partition and cut, breaks connections instead of letting them hang.
	Reset   bool    `json:"reset,omitempty"`
	DelayMs float64 `json:"delayMs,omitempty"` // of delay
}

// delay is DelayMs, limited to just outside what a link accepts, so that it does not overflow.
func (o Command) delay() time.Duration {
	return time.Duration(min(max(o.DelayMs, -1), milliseconds(maxDelay)+1) * float64(time.Millisecond))
}

// response is the answer to a Command.
type response struct {
	Error string `json:"error,omitempty"`
	State *State `json:"state,omitempty"`
}

// Execute runs a command.
func (c *Cluster) Execute(ctx context.Context, o Command) error {
	how := Silent
	if o.Reset {
		how = Reset
	}
	nodes, err := c.nodeIndexes(o.Nodes)
	if err != nil {
		return err
	}
	actions := map[string]func(int) error{
		"start": func(i int) error { return c.Start(ctx, i) },
		"stop":  c.Stop, "kill": c.Kill, "pause": c.Pause, "resume": c.Resume,
	}
	if one := actions[o.Do]; one != nil {
		if len(nodes) == 0 {
			return fmt.Errorf("%s: which node?", o.Do)
		}
		for _, i := range nodes {
			if err := one(i); err != nil {
				return err
			}
		}
		return nil
	}
	switch {
	case o.Do == "partition":
		groups := make([][]int, len(o.Groups))
		for i, names := range o.Groups {
			if groups[i], err = c.nodeIndexes(names); err != nil {
				return err
			}
		}
		return c.Partition(groups, how)
	case len(nodes) != 2 && (len(nodes) != 0 || o.Do == "cut"):
		return fmt.Errorf("%s: a link connects two nodes", o.Do)
	case o.Do == "cut":
		return c.Cut(nodes[0], nodes[1], how)
	case o.Do == "heal" && len(nodes) == 0:
		return c.Heal()
	case o.Do == "heal":
		return c.HealLink(nodes[0], nodes[1])
	case o.Do == "delay" && len(nodes) == 0:
		return c.Delay(o.delay())
	case o.Do == "delay":
		return c.DelayLink(nodes[0], nodes[1], o.delay())
	}
	return fmt.Errorf("%q is not a command", o.Do)
}

func (c *Cluster) nodeIndexes(names []string) ([]int, error) {
	numbers := make([]int, len(names))
	for i, name := range names {
		digits := strings.TrimSuffix(strings.TrimPrefix(name, "node"), ".test")
		number, err := strconv.Atoi(digits)
		if err != nil || number < 1 || number > len(c.members) {
			return nil, fmt.Errorf("there is no node %q: the cluster has node1 to node%d", name, len(c.members))
		}
		if slices.Contains(numbers[:i], number-1) {
			return nil, fmt.Errorf("%s is named twice", name)
		}
		numbers[i] = number - 1
	}
	return numbers, nil
}

// commandServer takes commands on a Unix socket that only this user can open: one JSON document a
// connection, answered by one.
type commandServer struct {
	cluster  *Cluster
	listener net.Listener
	folder   string // of the socket, if the cluster's has too long a path; "" otherwise
	ctx      context.Context
	cancel   context.CancelFunc
	running  sync.WaitGroup
	slots    chan struct{}
}

func (c *Cluster) serveCommands() (*commandServer, error) {
	s := &commandServer{cluster: c, slots: make(chan struct{}, maxCommands)}
	path := filepath.Join(c.state.Dir, "control.sock")
	var err error
	if len(path) > maxSocketPath { // sockets have short paths
		if s.folder, err = os.MkdirTemp("", "mir-control-"); err != nil {
			return nil, err
		}
		path = filepath.Join(s.folder, "control.sock")
	}
	_ = os.Remove(path) // a dead cluster's: this process holds the folder's lock
	if s.listener, err = new(net.ListenConfig).Listen(context.Background(), "unix", path); err == nil {
		err = os.Chmod(path, 0o600) // until here the folder's mode keeps others out
	}
	if err != nil {
		return nil, fmt.Errorf("listen for commands: %w", err)
	}
	c.state.Control = path
	s.ctx, s.cancel = context.WithCancel(context.Background())
	s.running.Go(s.accept)
	return s, s.serveGuests()
}

func (s *commandServer) accept() {
	for {
		connection, err := s.listener.Accept()
		if err != nil {
			if errors.Is(err, net.ErrClosed) {
				return
			}
			time.Sleep(acceptPause)
			continue
		}
		select {
		case s.slots <- struct{}{}:
		case <-s.ctx.Done():
			_ = connection.Close()
			return
		}
		s.running.Go(func() {
			defer func() { <-s.slots }()
			s.serve(connection)
		})
	}
}

func (s *commandServer) serve(connection net.Conn) {
	defer func() { _ = connection.Close() }() // answered, or given up
	defer context.AfterFunc(s.ctx, func() { _ = connection.SetReadDeadline(time.Unix(1, 0)) })()
	_ = connection.SetReadDeadline(time.Now().Add(commandTimeout))
	var o Command
	decoder := json.NewDecoder(io.LimitReader(connection, maxCommandBytes))
	decoder.DisallowUnknownFields()
	var answer response
	err := decoder.Decode(&o)
	if err == nil {
		err = s.cluster.Execute(s.ctx, o)
	}
	if err != nil {
		answer.Error = err.Error()
	} else {
		state := s.cluster.State()
		answer.State = &state
	}
	_ = connection.SetWriteDeadline(time.Now().Add(commandTimeout))
	_ = json.NewEncoder(connection).Encode(answer) // the client may be gone
}

// Close cancels running commands, and waits for them.
func (s *commandServer) Close() error {
	s.cancel()
	err := s.listener.Close()
	s.running.Wait()
	if s.folder != "" {
		err = errors.Join(err, os.RemoveAll(s.folder))
	}
	return err
}

// ErrRefused reports that the cluster did not execute a command; the error's text says why.
var ErrRefused = errors.New("refused")

// Send sends a command to the cluster that runs on the folder dir, waits until it is executed, and
// returns the state after it. ErrNotRunning reports that no cluster runs there, and ErrRefused that
// it could not execute the command.
func Send(ctx context.Context, dir string, o Command) (*State, error) {
	state, err := ReadState(dir)
	if err != nil {
		return nil, err
	}
	if state.Control == "" {
		return nil, fmt.Errorf("%w: this folder only runs the DNS and HTTPS servers (mir cluster names); stop or "+
			"isolate the nodes where they run", ErrRefused)
	}
	connection, err := new(net.Dialer).DialContext(ctx, "unix", state.Control)
	if err != nil {
		return nil, fmt.Errorf("%s: %w (%w)", dir, ErrNotRunning, err)
	}
	defer func() { _ = connection.Close() }() // read to its end, or given up
	defer context.AfterFunc(ctx, func() { _ = connection.SetDeadline(time.Unix(1, 0)) })()
	// No command takes longer than the start of a node.
	_ = connection.SetDeadline(time.Now().Add(startLimit(MaxNodes) + commandTimeout))
	if err := json.NewEncoder(connection).Encode(o); err != nil {
		return nil, err
	}
	var answer response
	if err := json.NewDecoder(io.LimitReader(connection, maxResponseBytes)).Decode(&answer); err != nil {
		return nil, errors.Join(ctx.Err(), fmt.Errorf("no answer to the command: %w", err))
	}
	if answer.Error != "" {
		return nil, fmt.Errorf("%w: %s", ErrRefused, answer.Error)
	}
	return answer.State, nil
}
