// Package crashes notices that a process keeps being killed and started again.
//
// It keeps two files in the process's data folder, and no backup contains either. "running" exists from a
// successful start until the next orderly stop, which can remove it even from a full disk. A start that finds
// that file is unclean, and "crashes" has the times of the latest such starts.
package crashes

import (
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"mirnode/internal/base/atomicfile"
)

const (
	runningFile = "running"
	seriesFile  = "crashes"

	// A series is a problem once it has tooMany unclean starts within the window, and ends after a window
	// without another.
	tooMany = 3
	window  = time.Hour
)

// series describes unclean starts of which each has followed the previous one within the window.
type series struct {
	Count     int         `json:"count"`
	Latest    []time.Time `json:"latest"` // at most tooMany, the newest first
	IsProblem bool        `json:"isProblem"`
}

func (s series) hasEnded(now time.Time) bool {
	return len(s.Latest) == 0 || now.Sub(s.Latest[0]).Abs() >= window // the clock may have been set back
}

// with returns the series after a further unclean start.
func (s series) with(start time.Time) series {
	if s.hasEnded(start) {
		s = series{}
	}
	s.Count++
	s.Latest = slices.Insert(s.Latest[:min(len(s.Latest), tooMany-1)], 0, start)
	if len(s.Latest) == tooMany && start.Sub(s.Latest[tooMany-1]) <= window {
		s.IsProblem = true
	}
	return s
}

// Counter counts the unclean starts in one data folder, which the process must have locked. The zero value has
// none. It is safe for concurrent use.
type Counter struct {
	mu      sync.Mutex
	running string // the path of runningFile; "" unless the process is between Start and Stop
	series  series
}

// Start records that the process has started. After an error, this start or the next one may not be counted.
func (c *Counter) Start(dir string, now time.Time) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.running = filepath.Join(dir, runningFile)
	path := filepath.Join(dir, seriesFile)
	if text, err := os.ReadFile(path); err != nil || json.Unmarshal(text, &c.series) != nil {
		c.series = series{} // the count begins again
	}
	if _, err := os.Lstat(c.running); err != nil {
		return atomicfile.WriteFile(c.running, nil, 0o600)
	}
	c.series = c.series.with(now)
	text, err := json.Marshal(c.series)
	if err != nil {
		return err
	}
	return atomicfile.WriteFile(path, text, 0o600)
}

// Stop records an orderly stop. It does nothing unless Start has been called, so a failed start changes nothing.
func (c *Counter) Stop() error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.running == "" {
		return nil
	}
	path := c.running
	c.running = "" // the file may soon be that of the next process
	if err := os.Remove(path); !errors.Is(err, os.ErrNotExist) {
		return errors.Join(err, atomicfile.SyncDir(filepath.Dir(path)))
	}
	return nil
}

// Repeated returns the number of unclean starts in the current series if they are a problem, and otherwise 0.
func (c *Counter) Repeated(now time.Time) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.series.IsProblem || c.series.hasEnded(now) {
		return 0
	}
	return c.series.Count
}
