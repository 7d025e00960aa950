package cluster

import (
	"context"
	"errors"
	"fmt"
	"syscall"
	"time"
)

// ErrNoPartitions reports that this machine lacks the loopback addresses by which nodes are told
// apart, as a Mac does.
var ErrNoPartitions = errors.New("links cannot be cut or slowed down on this machine, because its loopback interface " +
	"lacks the addresses from 127.0.1.1 up (Linux has them)")

// Start starts the i-th node (from 0), which must not run, and returns when it answers. The node
// keeps its data and its addresses.
func (c *Cluster) Start(ctx context.Context, i int) error {
	m, err := c.member(i)
	if err != nil {
		return err
	}
	m.starting.Lock()
	defer m.starting.Unlock()
	ctx, cancel := context.WithTimeout(ctx, startLimit(len(c.members)))
	defer cancel()
	return c.startMember(ctx, m)
}

// SetFlags replaces the flags of `mir node` that override the configuration file of the i-th node
// (from 0), from its next start on.
func (c *Cluster) SetFlags(i int, flags ...string) error {
	m, err := c.member(i)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	m.flags = flags
	return nil
}

// Kill ends the i-th node (from 0) with SIGKILL, and returns when it is gone.
func (c *Cluster) Kill(i int) error {
	m, p, err := c.running(i)
	if err != nil {
		return err
	}
	p.kill()
	_, err = c.setStatus(m, p, Killed, nil)
	return err
}

// Stop ends the i-th node (from 0) in order, and returns when it is gone.
func (c *Cluster) Stop(i int) error {
	m, _, err := c.running(i)
	if err != nil {
		return err
	}
	return c.stopMember(m)
}

// Pause suspends the i-th node (from 0) with SIGSTOP: it holds its connections, and does nothing.
func (c *Cluster) Pause(i int) error { return c.signal(i, syscall.SIGSTOP, Paused) }

// Resume continues the i-th node (from 0) after Pause.
func (c *Cluster) Resume(i int) error { return c.signal(i, syscall.SIGCONT, Running) }

// Partition cuts all links between nodes (from 0) of different groups, and heals those within one.
// Nodes in no group form one more together. It replaces earlier cuts; delays stay. How says what
// happens to connections over the cut links. Only traffic between nodes is cut: DNS, the well-known
// documents and the nodes' own listeners stay reachable.
func (c *Cluster) Partition(groups [][]int, how Break) error {
	return c.relink(func() error { return c.links.partition(groups, how) })
}

// Cut cuts the link between two nodes (from 0), and no other.
func (c *Cluster) Cut(a, b int, how Break) error {
	return c.changeLink(a, b, func(now *condition) { now.cut, now.how = true, how })
}

// Heal removes the cuts and delays of all links.
func (c *Cluster) Heal() error {
	c.links.each(func(_, _ int, pair *link) { pair.change((*condition).heal) })
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.save()
}

// HealLink removes the cut and the delay of the link between two nodes (from 0).
func (c *Cluster) HealLink(a, b int) error {
	return c.changeLink(a, b, (*condition).heal)
}

// Delay delays all traffic between nodes, in each direction. Zero ends that; ten seconds is the
// maximum.
func (c *Cluster) Delay(delay time.Duration) error {
	if err := checkDelay(delay); err != nil {
		return err
	}
	return c.relink(func() error {
		c.links.each(func(_, _ int, pair *link) { pair.change(func(now *condition) { now.delay = delay }) })
		return nil
	})
}

// DelayLink is Delay for the link between two nodes (from 0).
func (c *Cluster) DelayLink(a, b int, delay time.Duration) error {
	if err := checkDelay(delay); err != nil {
		return err
	}
	return c.changeLink(a, b, func(now *condition) { now.delay = delay })
}

func checkDelay(delay time.Duration) error {
	if delay < 0 || delay > maxDelay {
		return fmt.Errorf("a delay of %v is not possible: it must be between 0 and %v", delay, maxDelay)
	}
	return nil
}

// changeLink changes the condition of the link between two nodes.
func (c *Cluster) changeLink(a, b int, change func(*condition)) error {
	return c.relink(func() error {
		pair, err := c.links.pair(a, b)
		if err == nil {
			pair.change(change)
		}
		return err
	})
}

// relink changes links, resets connections over those that are cut with Reset, and saves the state.
func (c *Cluster) relink(change func() error) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.state.Partitions {
		if len(c.members) == 1 {
			return errors.New("there are no links in a cluster of one node")
		}
		return ErrNoPartitions
	}
	if err := change(); err != nil {
		return err
	}
	for _, m := range c.members {
		m.proxy.resetCut()
	}
	return c.save()
}
