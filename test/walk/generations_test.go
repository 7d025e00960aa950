package walk_test

import (
	"time"

	"mirnode/client"
)

// The epilogue ends by replacing all nodes twice. The domains have lapsed by then, so only the founders'
// logs can tell the later generations what those domains published.

// startSecondGeneration starts two nodes that name the founders. Two are the fewest that make a quorum.
func (w *world) startSecondGeneration() {
	var founders []string
	for _, name := range w.founders {
		if !w.member(name).closed {
			founders = append(founders, name)
		}
	}
	w.member("heir").startWith(founders...)
	w.member("coheir").startWith(founders...)
}

// startThirdGeneration closes the first generation, and lets its descriptors expire. One heir replaces its
// dead peers, and the other keeps naming them. A node and a mirror then name the two heirs.
func (w *world) startThirdGeneration() {
	w.lastHistories = map[string][]client.KeyObservation{}
	for _, domain := range sorted(w.domains) {
		if history, complete := w.keyHistory(domain); complete {
			w.lastHistories[domain] = history
		}
	}
	time.Sleep(onePoll)
	for _, m := range w.nodes() {
		if m.named == nil {
			m.close()
		}
	}
	w.member("heir").named = []string{"coheir"}
	w.skip(50 * day)
	w.member("third").startWith("heir", "coheir")
	w.member("third-mirror").startWith("heir", "coheir")
}

// closeSecondGeneration leaves the third generation with only what it has saved.
func (w *world) closeSecondGeneration() {
	w.member("heir").close()
	w.member("coheir").close()
	w.skip(50 * day)
}
