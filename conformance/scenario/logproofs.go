package scenario

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"mirnode/conformance/logread"
)

// includedArgs are the members of "included".
type includedArgs struct {
	logArgs
	// The record's hash in hex.
	Record string `json:"record"`
	// The expected log position. By default, any position is accepted.
	Index text `json:"index,omitzero"`
	// The name of a checkpoint. Only the entries after it are searched.
	Since string `json:"since,omitzero"`
}

// included finds a record among a log's entries, and uses tiles to verify its inclusion. If the log
// does not have the record, the answer's count is 0.
func included(ctx context.Context, p *play, args *includedArgs) error {
	log, c, err := p.readCheckpoint(ctx, args.logArgs)
	if err != nil {
		return err
	}
	start := int64(0)
	if args.Since != "" {
		before, err := p.checkpointOf(args.Since)
		if err != nil {
			return err
		}
		start = min(before.Size, c.Size)
	}
	entries, err := log.Entries(ctx, start, c.Size)
	if err != nil {
		return err
	}
	found := map[string]any{"size": c.Size, "origin": c.Origin}
	count := 0
	for i, e := range entries {
		if fmt.Sprintf("%x", e.Record) != args.Record {
			continue
		}
		at := start + int64(i)
		if err := log.CheckIncluded(ctx, c, at, e.Line); err != nil {
			return err
		}
		if count++; count == 1 {
			found["index"], found["kind"], found["ingestedAt"], found["line"] = at, e.Kind,
				e.IngestedAt.Format("2006-01-02T15:04:05.000Z"), string(e.Line)
		}
	}
	found["count"] = count
	if args.Index != "" && fmt.Sprint(found["index"]) != string(args.Index) {
		return fmt.Errorf("the record %s is at %v instead of %s", args.Record, found["index"], args.Index)
	}
	p.answer, err = jsonAnswer(found)
	return err
}

func (p *play) checkpointOf(name string) (logread.Checkpoint, error) {
	c, ok := p.vars[name].(logread.Checkpoint)
	if !ok {
		return c, fmt.Errorf("%w: %q is not a checkpoint that a step read", errSteps, name)
	}
	return c, nil
}

// consistentArgs are the members of "consistent".
type consistentArgs struct {
	logArgs
	// The name of the older checkpoint.
	Older string `json:"older"`
	// The name of the newer checkpoint.
	Newer string `json:"newer"`
}

// consistent uses tiles to verify that one checkpoint's tree extends another's.
func consistent(ctx context.Context, p *play, args *consistentArgs) error {
	log, err := p.openLog(ctx, args.logArgs)
	if err != nil {
		return err
	}
	older, err := p.checkpointOf(args.Older)
	if err != nil {
		return err
	}
	newer, err := p.checkpointOf(args.Newer)
	if err != nil {
		return err
	}
	return log.CheckConsistent(ctx, older, newer)
}

// forkArgs are the members of "forkProven".
type forkArgs struct {
	logArgs
	// Passes if any one of the nodes has the proof.
	Any bool `json:"any,omitzero"`
}

// forkProven checks that a node has a fork proof for a log, and verifies it with the log's key
// alone.
func forkProven(ctx context.Context, p *play, args *forkArgs) error {
	if !args.Any {
		return p.forkProvenAt(ctx, args.logArgs)
	}
	var failed error
	for i := range p.world.Nodes {
		err := p.forkProvenAt(ctx, logArgs{Node: i + 1, Of: args.Of})
		if err == nil {
			return nil
		}
		failed = errors.Join(failed, err)
	}
	return failed
}

func (p *play) forkProvenAt(ctx context.Context, args logArgs) error {
	node, err := p.node(args.Node)
	if err != nil {
		return err
	}
	key, _, err := p.logKey(ctx, args)
	if err != nil {
		return err
	}
	forks, err := logread.Forks(ctx, recorder{p}, node.URL)
	if err != nil {
		return err
	}
	i := slices.IndexFunc(forks, func(f logread.Fork) bool { return f.Origin == key.Origin })
	if i < 0 {
		return fmt.Errorf(
			"%s has no proof that %s forked, although it has %d other proofs", node.URL, key.Origin, len(forks))
	}
	return forks[i].Verify(key)
}

// checkpointOf finds a log in a node's list of heads, and verifies the log's checkpoint.
func checkpointOf(ctx context.Context, p *play, args *logArgs) error {
	node, err := p.node(args.Node)
	if err != nil {
		return err
	}
	key, _, err := p.logKey(ctx, *args)
	if err != nil {
		return err
	}
	logs, err := logread.Logs(ctx, recorder{p}, node.URL)
	if err != nil {
		return err
	}
	found := map[string]any{"count": 0, "logs": len(logs)}
	for _, h := range logs {
		if h.Origin != key.Origin {
			continue
		}
		c, err := h.Check(key)
		if err != nil {
			return err
		}
		found["count"], found["origin"], found["size"], found["root"], found["frozen"], found["note"] = 1, c.Origin,
			c.Size, h.Root, h.Frozen, strings.Clone(h.Checkpoint)
	}
	p.answer, err = jsonAnswer(found)
	return err
}
