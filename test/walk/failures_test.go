package walk_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// A failure is one kind of broken promise. One bug usually shows in many answers, so only the first
// example is kept.
type failure struct {
	stages, nodes []string
	example       string
}

func (w *world) failf(kind, format string, args ...any) {
	example := fmt.Sprintf(format, args...)
	w.logf("FAILURE %s: %s", kind, example)
	if w.failures[kind] == nil {
		w.failures[kind] = &failure{example: strings.Join(strings.Fields(example), " ")}
	}
	if f := w.failures[kind]; !slices.Contains(f.stages, w.stage) {
		f.stages = append(f.stages, w.stage)
	}
}

// wrongf reports a failure of one node.
func (m *member) wrongf(kind, format string, args ...any) {
	m.failf(kind, "%s: %s", m.name, fmt.Sprintf(format, args...))
	if f := m.failures[kind]; !slices.Contains(f.nodes, m.name) {
		f.nodes = append(f.nodes, m.name)
	}
}

func (w *world) summary() string {
	var text strings.Builder
	for _, kind := range sorted(w.failures) {
		f := w.failures[kind]
		where := strings.Join(f.stages, " and ")
		if len(f.nodes) > 0 {
			where += ", at " + strings.Join(f.nodes, ", ")
		}
		fmt.Fprintf(&text, "- %s (%s): %.500s\n", kind, where, f.example)
	}
	return text.String()
}

// logf adds a line to the report, among those that the nodes log.
func (w *world) logf(format string, args ...any) {
	fmt.Fprintf(&w.log, "## %s %s\n", time.Now().UTC().Format("01-02T15:04:05.000"), fmt.Sprintf(format, args...))
}

// transcript is a text to which several goroutines can write.
type transcript struct {
	mu   sync.Mutex
	text strings.Builder
}

func (t *transcript) Write(p []byte) (int, error) {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.Write(p)
}

func (t *transcript) String() string {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.text.String()
}
