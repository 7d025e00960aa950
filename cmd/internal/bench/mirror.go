package bench

import (
	"context"
	"errors"
	"fmt"
	"image"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/wait"
)

const (
	maxMirroredPictures = 900
	slowLinkKbit        = 256
	slowLinkDelay       = 25 * time.Millisecond // one way
)

// benchMirror has two nodes in turn catch up with pictures that have detail codes. The first has an
// unlimited link, and shows what is written and how many bytes must cross. The second has a slow link.
func benchMirror(ctx context.Context, w *suite) (_ []Measurement, err error) {
	const home, fastNode, slowNode = 0, 1, 2
	desk, err := w.openPictureDesk(ctx, "mirror", 3)
	if err != nil {
		return nil, err
	}
	c := desk.cluster
	defer func() { err = errors.Join(err, c.Close()) }()
	if err := errors.Join(c.Stop(fastNode), c.Stop(slowNode)); err != nil {
		return nil, err
	}
	count := min(max(w.Photographs, 2), maxMirroredPictures)
	if _, err := writePhotographs(ctx, filepath.Join(desk.dir, "photos"), 0, count, image.Pt(600, 400)); err != nil {
		return nil, err
	}
	if _, err := desk.sign(ctx, "photos", "signed", count, "--detail-code"); err != nil {
		return nil, err
	}
	fast, err := mirrorOnce(ctx, c, home, fastNode)
	if err != nil {
		return nil, err
	}
	err = errors.Join(c.ShapeLink(home, slowNode, cluster.Shape{Kbit: slowLinkKbit}),
		c.DelayLink(home, slowNode, slowLinkDelay))
	if err != nil {
		return nil, err
	}
	slow, err := mirrorOnce(ctx, c, home, slowNode)
	if err != nil {
		return nil, err
	}

	name := fmt.Sprintf("mirroring %d pictures with detail codes: ", count)
	took := Measurement{Name: fmt.Sprintf("%stime at %d kbit/s", name, slowLinkKbit), Value: slow.took.Seconds(), Unit: "s"}
	all := []Measurement{
		against(took, "their compressed bytes at that rate", float64(8*fast.received)/(1000*slowLinkKbit)),
		{Name: name + "commits", Value: float64(fast.store.Commits), Unit: "commits"},
	}
	if fast.written > 0 {
		all = append(all, fast.writing(name+"written"), slow.writing(name+"written on the slow link"))
	}
	return all, nil
}

// mirroring is what it has cost a node to catch up, from its start on.
type mirroring struct {
	took      time.Duration
	received  int64 // bytes of answers, without HTTP headers and TLS
	written   int64 // bytes, or 0 if that is unknown
	store     client.StoreStatus
	postponed uint64 // records; only watchPostponing sets it

	// These are 0 if they are unknown.
	used   time.Duration // of the processor
	memory int64         // the most that the node has had, in bytes
}

// costs returns the time and the memory.
func (m *mirroring) costs(name string) []Measurement {
	all := []Measurement{{Name: name + "time to catch up", Value: m.took.Seconds(), Unit: "s"}}
	if m.used == 0 {
		return all
	}
	return append(all,
		Measurement{Name: name + "processor time for that", Value: m.used.Seconds(), Unit: "s"},
		memoryUse(name+"peak memory", m.memory))
}

// writing compares what the node has written with the size of its store.
func (m *mirroring) writing(name string) Measurement {
	written := Measurement{Name: name, Value: float64(m.written) / 1e6, Unit: "MB"}
	return against(written, "the store", float64(m.store.LogBytes+m.store.IndexBytes)/1e6)
}

// mirrorOnce starts a node, waits until it has all the records of another one, and stops it again.
func mirrorOnce(ctx context.Context, c *cluster.Cluster, from, to int) (*mirroring, error) {
	m, err := catchUpWith(ctx, c, from, to)
	if err != nil {
		return nil, err
	}
	return m, c.Stop(to)
}

// catchUpWith starts a node, and waits until it has all the records of another one.
func catchUpWith(ctx context.Context, c *cluster.Cluster, from, to int) (*mirroring, error) {
	ctx, cancel := context.WithTimeout(ctx, catchUpPatience)
	defer cancel()
	log, err := ownLog(ctx, c, from)
	if err != nil {
		return nil, err
	}
	began := time.Now()
	if err := c.Start(ctx, to); err != nil {
		return nil, err
	}
	return watchCatchUp(ctx, log, began, c.State().Nodes[to].PID, c.State().Nodes[to].Operator)
}

// ownLog returns the local log of a node.
func ownLog(ctx context.Context, c *cluster.Cluster, node int) (client.HeldLog, error) {
	status, err := statusAt(ctx, c.State().Nodes[node].Operator)
	if err != nil {
		return client.HeldLog{}, err
	}
	return status.Logs[slices.IndexFunc(status.Logs, func(l client.HeldLog) bool { return l.Own })], nil
}

// watchCatchUp waits until a process has all the records of a log. operator is the URL of its listener.
func watchCatchUp(
	ctx context.Context, log client.HeldLog, began time.Time, pid int, operator string,
) (*mirroring, error) {
	var m mirroring
	for {
		m.memory = max(m.memory, ownMemory(pid))
		// The list of peers is up to a second old, so it has the final bytes only after the log is complete.
		status, err := statusAt(ctx, operator)
		if err != nil {
			return nil, err
		}
		complete := slices.ContainsFunc(status.Logs, func(l client.HeldLog) bool {
			return l.Origin == log.Origin && l.Processed >= log.Size && l.Quarantined+l.Missing+l.Refused == 0
		})
		if complete && m.took == 0 {
			m.took, m.used = time.Since(began), processorTime(pid)
			m.written, m.store = bytesWritten(pid), status.Store
		}
		for _, p := range status.Peers {
			if complete && p.Origin == log.Origin && p.ProcessedSize >= log.Size {
				m.received = p.BytesIn
				return &m, nil
			}
		}
		if !wait.For(ctx, time.Second/4) {
			return nil, fmt.Errorf("the node has not caught up: %+v: %w", status.Logs, ctx.Err())
		}
	}
}

func statusAt(ctx context.Context, url string) (*client.Status, error) {
	operator, err := client.NewOperator(url, client.Options{Patience: client.NoRetries})
	if err != nil {
		return nil, err
	}
	return operator.Status(ctx)
}

// bytesWritten returns what a process has written to its files and sockets. It is 0 except on Linux.
func bytesWritten(pid int) (bytes int64) {
	counts, _ := os.ReadFile(fmt.Sprintf("/proc/%d/io", pid))
	_, value, _ := strings.Cut(string(counts), "wchar:")
	_, _ = fmt.Sscan(value, &bytes)
	return bytes
}
