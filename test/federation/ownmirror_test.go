package federation_test

import (
	"context"
	"fmt"
	"log/slog"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/seam"
	"mirnode/node"
)

// ownMirror is `mir mirror` in the test's process. It keeps its data from one start to the next.
type ownMirror struct {
	*client.Client // nil before the first start

	w       *world
	dataDir string
	named   []string
	node    *node.Node
	stop    func()
}

// newMirror prepares a mirror of some nodes.
func (w *world) newMirror(nodes ...int) *ownMirror {
	m := &ownMirror{w: w, dataDir: filepath.Join(w.t.TempDir(), "mirror"), stop: func() {}}
	for _, i := range nodes {
		m.named = append(m.named, w.Node(i).Domain)
	}
	w.t.Cleanup(func() { m.stop() })
	return m
}

// open opens the mirror without running it. Each setting is KEY=VALUE.
func (m *ownMirror) open(settings ...string) (*node.Node, error) {
	flags := map[string][]string{"data_dir": {m.dataDir}, "listen": {"127.0.0.1:0"}}
	for _, setting := range settings {
		key, value, _ := strings.Cut(setting, "=")
		flags[key] = []string{value}
	}
	config, err := node.Load(node.Sources{
		Environ: variablesOf(m.w.State()), Foreign: []string{"MIR_NODE", "MIR_OPERATOR"},
		Flags: flags, Mirror: m.named,
	})
	if err != nil {
		return nil, err
	}
	logger := slog.New(slog.NewTextHandler(m.w.t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn}))
	return node.New(m.w.t.Context(), config, logger)
}

// start runs the mirror with the settings of open. It does not wait until the mirror is ready.
func (m *ownMirror) start(settings ...string) *ownMirror {
	m.w.t.Helper()
	n, err := m.open(settings...)
	m.w.Must(err)
	ctx, cancel := context.WithCancel(context.WithoutCancel(m.w.t.Context()))
	ended := make(chan error)
	go func() { ended <- n.Run(ctx) }()
	transport := &http.Transport{DialContext: seam.DialContext}
	m.stop = func() {
		m.stop = func() {}
		transport.CloseIdleConnections()
		cancel()
		if err := <-ended; err != nil {
			m.w.t.Errorf("the mirror stopped with %v, want no error", err)
		}
	}
	m.node = n
	m.Client, err = client.New(n.URL(), client.Options{HTTP: &http.Client{Transport: transport}, Patience: client.NoRetries})
	m.w.Must(err)
	return m
}

func (m *ownMirror) awaitReady() *ownMirror {
	m.w.t.Helper()
	m.w.Await("the mirror is ready", func(context.Context) error {
		if status, _ := m.node.MirrorStatus(); !status.Ready {
			return fmt.Errorf("its status is %+v", status)
		}
		return nil
	})
	return m
}

// awaitNote waits until the mirror tells its user something.
func (m *ownMirror) awaitNote(want string) {
	m.w.t.Helper()
	m.w.Await("the mirror says "+want, func(context.Context) error {
		status, _ := m.node.MirrorStatus()
		if !slices.ContainsFunc(status.Notes, func(note string) bool { return strings.Contains(note, want) }) {
			return fmt.Errorf("its status is %+v", status)
		}
		return nil
	})
}

// startMirror starts a mirror on the story's clock.
func (s *story) startMirror(m *ownMirror) *ownMirror {
	return m.start("network=development", "clock_offset="+s.offset.String()).awaitReady()
}
