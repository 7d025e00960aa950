package chaos

import (
	"context"
	"net/http"
	"time"

	"mirnode/internal/base/wait"
)

const (
	watchEvery    = 500 * time.Millisecond
	watchPatience = time.Second
)

// watch polls a node's checkpoint, and records each that differs from the one before.
func (r *run) watch(ctx context.Context, i int) {
	key := r.snapshot(i).key
	if key == nil {
		return
	}
	for wait.For(ctx, watchEvery) {
		asking, cancel := context.WithTimeout(ctx, watchPatience)
		status, note, _, err := r.ask(asking, http.MethodGet, r.Nodes[i].URL+"/log/checkpoint", nil)
		cancel()
		if err != nil || status != http.StatusOK {
			continue
		}
		checkpoint, err := key.ParseCheckpoint(note)
		if err != nil {
			r.recordViolation(violation{
				guarantee: singleHistory, what: "a node served an invalid checkpoint: " + err.Error(), got: note,
			})
			continue
		}
		at := r.at()
		r.change(i+1, func(n *node) {
			if last := len(n.checkpoints) - 1; last >= 0 && n.checkpoints[last].size == checkpoint.Size &&
				n.checkpoints[last].root == checkpoint.Root {
				return
			}
			n.checkpoints = append(n.checkpoints, seen{at: at, size: checkpoint.Size, root: checkpoint.Root})
			r.counts.Checkpoints++
		})
	}
}
