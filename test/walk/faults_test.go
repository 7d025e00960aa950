package walk_test

import (
	"net/http"
	"time"

	"mirnode/internal/stage/testnet"
)

var faultVerbs = []verb{
	{usage: "wait SECONDS", play: wait, weight: 2},
	{usage: "night HOURS", play: passNight, weight: 1},
	{usage: "stop NODE", play: onNode((*member).stop), weight: 2, then: "start"},
	{usage: "kill NODE", play: onNode((*member).kill), weight: 2, then: "start"},
	{usage: "start NODE", play: onNode((*member).start)},
	{usage: "isolate NODE", play: onNode((*member).isolate), weight: 2, then: "rejoin"},
	{usage: "rejoin NODE", play: onNode((*member).rejoin)},
	{usage: "cut NODE NODE", play: cutLink, weight: 2, then: "mend"},
	{usage: "mend NODE NODE", play: mendLink},
	{usage: "resolver-down NODE", play: onNode(func(m *member) { m.setResolverDown(true) }), weight: 1, then: "resolver-up"},
	{usage: "resolver-up NODE", play: onNode(func(m *member) { m.setResolverDown(false) })},
	{usage: "resolver-lags NODE", play: onNode(func(m *member) { m.lagging = true }), weight: 2},
	{usage: "dns-down PERSON", play: onDomain(func(d *testnet.Domain) { d.Rcode = "SERVFAIL" }), weight: 1, then: "dns-up"},
	{usage: "dns-up PERSON", play: onDomain(func(d *testnet.Domain) { d.Rcode = "" })},
	{usage: "web-down SHOP", play: onDomain(breakWebsite), weight: 1, then: "web-up"},
	{usage: "web-up SHOP", play: onDomain(func(d *testnet.Domain) { d.Document = nil })},
	{usage: "skew NODE OFFSET", play: skewClock, weight: 1},
	{usage: "heal", play: healNow},
}

// onNode makes an action that cannot fail, and whose only argument is a node.
func onNode(play func(*member)) action {
	return func(w *world, args []string) error {
		play(w.member(args[0]))
		return nil
	}
}

// onDomain makes an action that changes the domain of the person in its only argument.
func onDomain(change func(*testnet.Domain)) action {
	return func(w *world, args []string) error {
		w.change(args[0]+".test", change)
		return nil
	}
}

func wait(_ *world, args []string) error {
	length, err := time.ParseDuration(args[0])
	time.Sleep(length)
	return err
}

// passNight lets time pass cheaply, with all nodes stopped. They get a while to work before and
// after it, so a night of more than a day includes their daily checks.
func passNight(w *world, args []string) error {
	length, err := time.ParseDuration(args[0])
	time.Sleep(30 * time.Second)
	w.skip(length)
	time.Sleep(time.Minute)
	return err
}

// skip stops all nodes for a time.
func (w *world) skip(length time.Duration) {
	var paused []func()
	for _, m := range w.nodes() {
		paused = append(paused, m.pause())
	}
	time.Sleep(length)
	if w.forgers != nil {
		w.forgers.renewDescriptors()
	}
	for _, resume := range paused {
		resume()
	}
}

// isolate cuts the node off from the other nodes. People and DNS can still reach it.
func (m *member) isolate() {
	for _, other := range m.members {
		m.cutFrom(other)
	}
}

func (m *member) cutFrom(other *member) {
	if other != m {
		m.network.Cut(m.address, other.address)
	}
}

func (m *member) rejoin() {
	for _, other := range m.members {
		m.network.Mend(m.address, other.address)
	}
}

func cutLink(w *world, args []string) error {
	w.member(args[0]).cutFrom(w.member(args[1]))
	return nil
}

func mendLink(w *world, args []string) error {
	w.network.Mend(w.member(args[0]).address, w.member(args[1]).address)
	return nil
}

func (m *member) setResolverDown(down bool) {
	m.naming.Lock()
	m.resolverDown = down
	m.resolverBroke = m.resolverBroke || down
	m.naming.Unlock()
	m.view.Distort(nil)
	m.refresh()
}

func breakWebsite(d *testnet.Domain) {
	d.Document = &testnet.Document{Status: http.StatusServiceUnavailable}
}

func skewClock(w *world, args []string) error {
	offset, err := time.ParseDuration(args[1])
	if err != nil {
		return err
	}
	w.ahead = max(w.ahead, offset)
	w.behind = max(w.behind, -offset)
	m := w.member(args[0])
	m.noteClockOffset(offset)
	m.set("clock_offset", args[1])
	return nil
}

func (m *member) noteClockOffset(offset time.Duration) {
	if setBack := m.clockOffset - offset; setBack > 0 {
		stillBehind := max(time.Until(m.clockCaughtUp), 0)
		m.clockCaughtUp = time.Now().Add(stillBehind + setBack)
	}
	m.clockOffset = offset
}

// skew returns the most by which two clocks can have differed so far.
func (w *world) skew() time.Duration { return w.ahead + w.behind }

func healNow(w *world, _ []string) error {
	w.heal()
	return nil
}
