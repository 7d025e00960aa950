package walk_test

import (
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"runtime"
	"time"

	"mirnode/internal/stage/testnet"
)

const (
	// A federation gets this long to give the right answers after newcomers have joined, and after
	// a restart. Every idle second costs processor time, so the test goes on as soon as it does.
	afterJoining = 3 * time.Minute
	afterRestart = time.Minute
	// healingRounds bounds how often people return to their unfinished commands.
	healingRounds = 6

	// These limits for a node's idle minute are several times what an undisturbed node needs.
	maxIdleBytes      = 200_000
	maxIdleWrites     = 30
	maxIdleGoroutines = 300
)

var (
	accusation = regexp.MustCompile(`level=(?:WARN|ERROR).*(?:invalid data|wrong root|is frozen|panic).*`)
	backdating = regexp.MustCompile(`level=(?:WARN|ERROR).*(?:backdate|dated before|dated entries).*`)
)

// judge heals the federation, and questions it after a rest and after a restart.
func (w *world) judge() {
	w.wantRefusalsExplained()
	w.heal()
	w.stage = "after the rest"
	time.Sleep(*rest)
	w.within(2*time.Minute, w.wantQuiet) // it also lets all DNS caches expire
	w.member("late").start()
	w.member("fresh").start()
	w.prompt()
	w.findLimits()
	var before map[*member]answers
	w.within(afterJoining, func() { before = w.question() })
	w.within(time.Minute, w.wantProofs)

	w.stage = "after a restart"
	for _, m := range w.nodes() {
		m.restart()
		time.Sleep(time.Second)
	}
	w.prompt()
	w.within(afterRestart, func() {
		after := w.question()
		for _, m := range w.nodes() {
			m.compare("a restart changes", after[m], before[m], m)
		}
	})
	if w.hasEpilogue {
		w.playEpilogue()
	}
	w.wantNoAccusation()
}

// within waits until a check passes. It keeps only the failures that remain when the time is up.
func (w *world) within(limit time.Duration, check func()) {
	deadline := time.Now().Add(limit)
	earlier := len(w.failures)
	for pause := onePoll; ; pause *= 2 {
		check()
		if len(w.failures) == earlier || !time.Now().Before(deadline) {
			return
		}
		w.failures = w.failures[:earlier]
		time.Sleep(min(pause, time.Until(deadline)))
	}
}

// heal ends all faults, and has everybody finish what they have begun.
func (w *world) heal() {
	w.logf("HEAL")
	for _, name := range sorted(w.domains) {
		w.change(name, func(d *testnet.Domain) {
			d.Rcode = ""
			d.Document = nil
		})
	}
	if w.forgers != nil {
		w.forgers.silent.Store(false)
	}
	for _, m := range w.nodes() {
		m.lagging = false
		m.setResolverDown(false)
		m.rejoin()
		m.noteClockOffset(0)
		m.unset("clock_offset")
		m.unset("keep.kinds")
		m.start()
	}
	var err error
	for round := range healingRounds {
		time.Sleep(time.Duration(5+30*round) * time.Second)
		if err = w.finishChores(); err == nil {
			return
		}
	}
	w.failf("the federation does not recover", "%v", err)
}

func (w *world) finishChores() error {
	var errs []error
	for _, m := range w.nodes() {
		for _, name := range sorted(m.undo) {
			errs = append(errs, m.lift(name))
		}
		switch status, body := m.get("/readyz"); {
		case status != http.StatusOK:
			errs = append(errs, fmt.Errorf("%s is not ready: %s", m.name, body))
		case m.restored:
			m.admin("acknowledge-restore") // there may be nothing to acknowledge
		}
	}
	for _, name := range sorted(w.people) {
		errs = append(errs, w.people[name].follow())
	}
	return errors.Join(errs...)
}

// prompt asks all questions once, because a first question makes a node look at DNS in the background.
func (w *world) prompt() {
	time.Sleep(5 * time.Second)
	for _, m := range w.nodes() {
		m.answers()
	}
	time.Sleep(onePoll + *rest)
}

// question checks and compares all nodes' answers.
func (w *world) question() map[*member]answers {
	w.logf("QUESTIONS %s", w.stage)
	nodes := w.nodes()
	all := map[*member]answers{}
	for _, m := range nodes {
		all[m] = m.answers()
		m.compare("nodes differ in", all[m], all[nodes[0]], nodes[0])
		m.wantPromises()
		m.wantHealth()
		m.wantNoProblems()
		m.wantForgeriesSeen()
	}
	return all
}

// wantQuiet measures an idle minute.
func (w *world) wantQuiet() {
	nodes := int64(len(w.nodes()))
	sent := w.network.Sent()
	writes := w.writes.Load()
	time.Sleep(time.Minute)
	sent = (w.network.Sent() - sent) / nodes
	writes = (w.writes.Load() - writes) / nodes
	goroutines := int64(runtime.NumGoroutine()) / nodes
	if sent > maxIdleBytes || writes > maxIdleWrites || goroutines > maxIdleGoroutines {
		w.failf("the nodes do not come to rest",
			"an idle minute took %d bytes, %d writes and %d goroutines a node, want at most %d, %d and %d",
			sent, writes, goroutines, maxIdleBytes, maxIdleWrites, maxIdleGoroutines)
	}
}

func (w *world) wantNoAccusation() {
	line := accusation.FindString(w.log.String())
	if line == "" && w.skew() == 0 && w.forgers == nil {
		line = backdating.FindString(w.log.String())
	}
	if line != "" {
		w.failf("an honest node is accused", "%s", line)
	}
}
