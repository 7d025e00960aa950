package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/internal/base/patience"
)

// restoreTimeout bounds the time to undo a case's faults.
const restoreTimeout = 30 * time.Second

// faultArgs are the members of "fault": exactly one fault.
type faultArgs struct {
	// The number of a node to kill.
	Kill int `json:"kill,omitzero"`
	// The number of a node to shut down cleanly.
	Stop int `json:"stop,omitzero"`
	// The number of a node to start again.
	Start int `json:"start,omitzero"`
	// With "start", how far the node's clock is wrong, such as "-2m".
	Offset string `json:"offset,omitzero"`
	// The number of a node to suspend.
	Pause int `json:"pause,omitzero"`
	// The number of a suspended node to resume.
	Resume int `json:"resume,omitzero"`
	// Groups of nodes that cannot reach each other. The remaining nodes form one more group.
	Partition [][]int `json:"partition,omitzero"`
	// Ends the partition.
	Heal bool `json:"heal,omitzero"`
}

// fault injects or ends one fault. Any faults that remain are undone when the case ends.
func fault(ctx context.Context, p *play, args *faultArgs) error {
	if p.world.Faults == nil {
		return fmt.Errorf("%w: the case lacks \"faults\" under needs", errSteps)
	}
	offset, err := duration(args.Offset)
	if err != nil {
		return err
	}
	f := p.world.Faults
	switch {
	case args.Kill > 0:
		p.forgetClock(args.Kill)
		return p.noteBroken(f.Kill(ctx, args.Kill), args.Kill, "down")
	case args.Stop > 0:
		p.forgetClock(args.Stop)
		return p.noteBroken(f.Stop(ctx, args.Stop), args.Stop, "down")
	case args.Start > 0:
		err := p.noteRestored(f.Start(ctx, args.Start, offset), args.Start, "down")
		if err != nil || offset == 0 {
			return err
		}
		return p.noteBroken(nil, args.Start, "wrong clock")
	case args.Pause > 0:
		return p.noteBroken(f.Pause(ctx, args.Pause), args.Pause, "paused")
	case args.Resume > 0:
		return p.noteRestored(f.Resume(ctx, args.Resume), args.Resume, "paused")
	case args.Partition != nil:
		return p.noteBroken(f.Partition(ctx, args.Partition, false), 0, "cut")
	case args.Heal:
		return p.noteRestored(f.Heal(ctx), 0, "cut")
	}
	return fmt.Errorf("%w: no fault is named", errSteps)
}

// broken is a fault that a case has not ended yet.
type broken struct {
	node int
	how  string // "down", "wrong clock", "paused" or "cut"
}

// forgetClock notes that a node with a wrong clock ends.
func (p *play) forgetClock(node int) {
	p.broken = slices.DeleteFunc(p.broken, func(b broken) bool { return b == broken{node, "wrong clock"} })
}

// noteBroken records a fault, and has it undone at the case's end.
func (p *play) noteBroken(err error, node int, how string) error {
	if err != nil {
		return fmt.Errorf("the suite cannot inject the fault: %w", err)
	}
	if p.broken == nil {
		p.cleanups = append(p.cleanups, p.restoreAll)
	}
	p.broken = append(p.broken, broken{node, how})
	return nil
}

func (p *play) noteRestored(err error, node int, how string) error {
	if err != nil {
		return fmt.Errorf("the suite cannot end the fault: %w", err)
	}
	p.broken = slices.DeleteFunc(p.broken, func(b broken) bool { return b == broken{node, how} })
	return nil
}

// restoreAll undoes the case's remaining faults, so that the next case finds working nodes.
func (p *play) restoreAll() {
	// the case's own context may have ended
	ctx, cancel := context.WithTimeout(context.Background(), patience.Scale(restoreTimeout))
	defer cancel()
	var failed error
	for _, b := range slices.Backward(p.broken) {
		switch b.how {
		case "down":
			failed = errors.Join(failed, p.world.Faults.Start(ctx, b.node, 0))
		case "wrong clock":
			failed = errors.Join(failed, p.world.Faults.Stop(ctx, b.node), p.world.Faults.Start(ctx, b.node, 0))
		case "paused":
			failed = errors.Join(failed, p.world.Faults.Resume(ctx, b.node))
		case "cut":
			failed = errors.Join(failed, p.world.Faults.Heal(ctx))
		}
	}
	if failed != nil {
		p.exchanges.add("ending the case's faults", nil, []byte(failed.Error()))
	}
}
