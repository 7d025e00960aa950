package bubble

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"os"
	"syscall"

	"mirnode/internal/base/seam"
	"mirnode/node"
)

// member is a node that a cluster has started. It stands in for a child process.
type member struct {
	process *Process
	log     *os.File
	ended   chan error
}

// startNode runs a command line of `mir node`, and appends its output to a file.
func (n *Network) startNode(args []string, logFile string) (seam.Process, error) {
	config, err := loadConfig(args)
	if err != nil {
		return nil, err
	}
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	if err != nil {
		return nil, err
	}
	m := &member{process: n.NewProcess(context.Background(), config), log: log, ended: make(chan error, 1)}
	go func() {
		err := m.process.Run(node.NewLogger(m, config.Log))
		if err != nil {
			fmt.Fprintln(m, "mir:", err)
		}
		m.ended <- errors.Join(err, log.Close())
	}()
	return m, nil
}

// loadConfig reads the settings that a command line of `mir node` names.
func loadConfig(args []string) (node.Config, error) {
	sources := node.Sources{Flags: map[string][]string{}}
	flags := flag.NewFlagSet("mir node", flag.ContinueOnError)
	flags.SetOutput(io.Discard)
	flags.StringVar(&sources.File, "config", "", "")
	flags.Bool("stop-with-stdin", false, "")
	defaults := node.Default()
	for _, setting := range defaults.Settings() {
		define := flags.Func
		if setting.IsSwitch() {
			define = flags.BoolFunc
		}
		define(setting.Flag(), "", func(value string) error {
			sources.Flags[setting.Key] = append(sources.Flags[setting.Key], value)
			return nil
		})
	}
	if err := flags.Parse(args[1:]); err != nil {
		return node.Config{}, err
	}
	return node.Load(sources)
}

// Write appends to the node's log. A killed node says nothing more.
func (m *member) Write(line []byte) (int, error) {
	n := m.process.network
	n.mu.Lock()
	killed := m.process.killed
	n.mu.Unlock()
	if killed {
		return len(line), nil
	}
	return m.log.Write(line)
}

// Close implements seam.Process.
func (m *member) Close() error {
	m.process.Stop()
	return nil
}

// Wait implements seam.Process.
func (m *member) Wait() error { return <-m.ended }

// Signal implements seam.Process for SIGKILL, SIGSTOP and SIGCONT.
func (m *member) Signal(signal os.Signal) error {
	switch signal {
	case syscall.SIGKILL:
		m.process.Kill()
	case syscall.SIGSTOP, syscall.SIGCONT:
		m.process.setPaused(signal == syscall.SIGSTOP)
	default:
		return fmt.Errorf("a node in a bubble cannot get the signal %v", signal)
	}
	return nil
}
