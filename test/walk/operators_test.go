package walk_test

import (
	"errors"
	"maps"
	"net/http"
	"os"
	"strings"
	"time"

	"mirnode/client"
)

const (
	lastEpoch = 3
	// onePoll is a little more than the default of peers.poll_every.
	onePoll = 12 * time.Second
)

var operatorVerbs = []verb{
	{usage: "join NEWCOMER", play: onNode((*member).start), weight: 1},
	{usage: "block NODE PERSON", play: asOperator(blockDomain), weight: 2, then: "unblock"},
	{usage: "unblock NODE PERSON", play: lifting("block")},
	{usage: "block-peer NODE NODE", play: asOperator(blockPeer), weight: 1, then: "unblock-peer"},
	{usage: "unblock-peer NODE NODE", play: lifting("peer")},
	{usage: "withhold NODE ISSUER", play: asOperator(withhold), weight: 1, then: "show"},
	{usage: "show NODE ISSUER", play: lifting("withhold")},
	{usage: "narrow LAST", play: asOperator(narrow), weight: 1, then: "widen"},
	{usage: "widen LAST", play: onNode(func(m *member) { m.unset("keep.kinds") })},
	{usage: "backup NODE", play: asOperator(backUp), weight: 2, then: "restore"},
	{usage: "restore NODE", play: asOperator(restore)},
	{usage: "rehearse NODE", play: asOperator(rehearse)},
	{usage: "lose-disk NODE", play: asOperator(loseDisk), weight: 1},
	{usage: "lose-index NODE", play: asOperator(loseIndex), weight: 1},
	{usage: "compact NODE", play: asOperator(compact), weight: 1},
	{usage: "next-log NODE", play: asOperator(beginNextLog), weight: 1},
	{usage: "node-key NODE", play: asOperator(replaceNodeKey), weight: 1},
	{usage: "close FIRST", play: asOperator(closeNode), weight: 1},
	{usage: "erase-own NODE USER", play: asOperator(eraseOwnClaim)},
	{usage: "delay-erasures HOURS", play: delayErasures},
}

var errNotCopied = errors.New("the step would lose data of which the peers have no copy")

// asOperator makes an action whose first argument is a node that has not closed.
func asOperator(play func(m *member, args []string) error) action {
	return func(w *world, args []string) error {
		m := w.member(args[0])
		if m.closed {
			return errPointless
		}
		return play(m, args[1:])
	}
}

// decide runs an operator's command, and notes the command that lifts the decision.
func (m *member) decide(name, order, undo string) error {
	if m.undo[name] != "" {
		return errPointless
	}
	_, err := m.admin("%s", order)
	if err == nil {
		m.undo[name] = undo
	}
	return err
}

func (m *member) lift(name string) error {
	if m.undo[name] == "" {
		return errPointless
	}
	_, err := m.admin("%s", m.undo[name])
	if err == nil {
		delete(m.undo, name)
	}
	return err
}

func lifting(kind string) action {
	return asOperator(func(m *member, args []string) error { return m.lift(kind + " " + args[0]) })
}

func blockDomain(m *member, args []string) error {
	domain := args[0] + ".test"
	return m.decide("block "+args[0], "block "+domain+" --reason spam", "unblock "+domain)
}

func blockPeer(m *member, args []string) error {
	domain := args[0] + ".test"
	if domain == m.domain {
		return errPointless
	}
	return m.decide("peer "+args[0], "peer block "+domain, "peer unblock "+domain)
}

func withhold(m *member, args []string) error {
	s := m.person(args[0]).lastActive()
	if s == nil {
		return errPointless
	}
	return m.decide("withhold "+args[0], "withhold "+s.id+" --record --reason order", "withheld lift "+s.id+" --reason over")
}

// narrow makes the node a partial one, which needs a quorum of peers that keep everything.
func narrow(m *member, _ []string) error {
	if len(m.founders) < len(allFounders) {
		return errNotCopied
	}
	m.set("keep.kinds", "assertions")
	return nil
}

// eraseOwnClaim erases a claim of the node's own domain, which has a separate key for its claims.
func eraseOwnClaim(m *member, args []string) error {
	shop := m.person(m.name)
	c := shop.claimOf(args[0])
	if c == nil {
		return errPointless
	}
	return shop.erase(args[0], func() error {
		_, err := m.admin("erase %s --reason asked", c.id)
		return err
	})
}

// awaitCopies fails if losing a node's data could lose something that it has acknowledged.
func (w *world) awaitCopies() error {
	if len(w.founders) == 1 {
		return errNotCopied
	}
	for _, name := range w.founders {
		m := w.member(name)
		publication, err := m.public.Publication(w.t.Context())
		published := err == nil && publication.State == client.PublicationDone
		if status, _ := m.get("/readyz"); status != http.StatusOK || !published || len(m.undo) > 0 {
			return errNotCopied
		}
	}
	time.Sleep(onePoll)
	return nil
}

// logsAtStake returns how many closed nodes' logs would be left without a quorum if a founder lost its copy
// ("When a node is gone" in docs/reference/federation.md).
func (w *world) logsAtStake() (count int) {
	for _, m := range w.members {
		if m.closed && !m.isMirror() && len(w.founders) < len(allFounders) {
			count++
		}
	}
	return count
}

func backUp(m *member, _ []string) error {
	output, err := m.mir(m.dir, "backup %s --config %s", m.dir, m.configFile())
	if err == nil {
		m.backup = strings.TrimSpace(output)
		m.undoAtBackup = maps.Clone(m.undo)
		m.logsAtBackup = m.logsAtStake()
	}
	return err
}

func restore(m *member, _ []string) error {
	if m.backup == "" {
		return errPointless
	}
	if m.logsAtStake() > m.logsAtBackup {
		return errNotCopied
	}
	if err := m.awaitCopies(); err != nil {
		return err
	}
	defer m.pause()()
	m.restored = true
	if _, err := m.mir(m.dir, "restore %s --config %s", m.backup, m.configFile()); err != nil {
		m.wrongf("a restore fails", "%v", err)
	}
	// The node repeats the other decisions by itself, but leaves those about peers to the operator's review.
	for name, command := range m.undoAtBackup {
		if strings.HasPrefix(name, "peer ") {
			m.undo[name] = command
		}
	}
	return nil
}

func loseDisk(m *member, _ []string) error {
	if m.logsAtStake() > 0 {
		return errNotCopied
	}
	if err := m.awaitCopies(); err != nil {
		return err
	}
	defer m.pause()()
	m.restored = true
	return os.RemoveAll(m.dir + "/data")
}

func loseIndex(m *member, _ []string) error {
	defer m.pause()()
	return os.Remove(m.dir + "/data/store/index.db")
}

func compact(m *member, _ []string) error {
	defer m.pause()()
	_, err := m.mir(m.dir, "store compact --config %s", m.configFile())
	return err
}

func beginNextLog(m *member, _ []string) error {
	if m.epoch >= lastEpoch {
		return errPointless
	}
	m.epoch++
	m.restart()
	return nil
}

func replaceNodeKey(m *member, _ []string) error {
	if m.epoch >= lastEpoch || m.process == nil {
		return errPointless
	}
	old := m.key
	m.key = m.newKey(m.dir)
	m.publish(m.domain, m.key)
	time.Sleep(ttl)
	m.epoch++
	m.backup = ""
	m.restart()
	time.Sleep(onePoll)
	operator := m.person(m.name)
	return operator.follow(operator.link(m, old, m.key))
}

// closeNode ends a node permanently, and has the others stop naming it.
func closeNode(m *member, _ []string) error {
	if len(m.founders) < len(allFounders) {
		return errNotCopied // no quorum would be left to vouch for its log
	}
	for _, p := range m.people {
		if len(p.chores) > 0 {
			return errors.New("somebody is in the middle of a runbook, which may need the node")
		}
	}
	if err := m.awaitCopies(); err != nil {
		return err
	}
	time.Sleep(30 * time.Second)
	if !m.quorumHasLog() {
		return errNotCopied
	}
	m.close()
	for _, other := range m.nodes() {
		other.restart()
	}
	return nil
}

// delayErasures sets erasure.delay at all nodes. The story must let the delay pass before it ends.
func delayErasures(w *world, args []string) (err error) {
	if w.erasureDelay, err = time.ParseDuration(args[0]); err != nil {
		return err
	}
	for _, m := range w.nodes() {
		m.restart()
	}
	time.Sleep(onePoll)
	return nil
}
