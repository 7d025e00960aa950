package walk_test

import (
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"
)

// A failure is a broken promise. Its node is "" if it concerns the whole federation.
type failure struct{ kind, stage, node, detail string }

func (w *world) fail(kind, node, detail string) {
	w.logf("FAILURE %s: %s", kind, detail)
	w.failures = append(w.failures, failure{kind, w.stage, node, strings.Join(strings.Fields(detail), " ")})
}

func (w *world) failf(kind, format string, args ...any) {
	w.fail(kind, "", fmt.Sprintf(format, args...))
}

// wrongf reports a failure of one node.
func (m *member) wrongf(kind, format string, args ...any) {
	m.fail(kind, m.name, m.name+": "+fmt.Sprintf(format, args...))
}

// summary has a line with one example for each kind of failure, because a bug shows in many answers.
func (w *world) summary() string {
	byKind := map[string][]failure{}
	for _, f := range w.failures {
		byKind[f.kind] = append(byKind[f.kind], f)
	}
	var text strings.Builder
	for _, kind := range sorted(byKind) {
		var stages []string
		nodes := map[string]bool{}
		for _, f := range byKind[kind] {
			stages = append(stages, f.stage)
			nodes[f.node] = true
		}
		where := strings.Join(slices.Compact(stages), " and ")
		if !nodes[""] {
			where += ", at " + strings.Join(sorted(nodes), ", ")
		}
		fmt.Fprintf(&text, "- %s (%s): %.500s\n", kind, where, byKind[kind][0].detail)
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
