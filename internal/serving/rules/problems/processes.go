package problems

import (
	"slices"
	"strings"

	"mirnode/client"
)

// These rules are about settings that count whenever their process leads. Each finding gets a note at
// first, and becomes a problem if it lasts.

// startingAlone returns a sentence about each process that has origin.start_alone set.
func (f *finder) startingAlone() (found []string) {
	says := func(where string) string {
		return "origin.start_alone is set" + where + ", so the node does not ask its peers where its log ends"
	}
	switch m := &f.Machine; {
	case m.StartAlone && m.Database:
		found = append(found, says(" at the process "+m.Process))
	case m.StartAlone:
		found = append(found, says(""))
	}
	for _, follower := range f.Machine.Followers {
		if follower.StartAlone {
			found = append(found, says(" at the process "+follower.Process)+" once that process leads")
		}
	}
	return found
}

// startAlone finds origin.start_alone set although a named peer answers. Until then, the setting gets a note.
func (f *finder) startAlone() {
	canConfirm := func(p client.Peer) bool {
		_, isNamed := f.namedLog(p.Domain)
		return isNamed && answers(p)
	}
	if !slices.ContainsFunc(f.Peers, canConfirm) {
		return
	}
	for _, message := range f.startingAlone() {
		f.addAbout(message, StartAlone, message, "Remove that setting, or its flag or variable, and restart the node. "+
			"With it, a restore does not fetch the records that the peers have, and can fork the log.")
	}
}

const sameSettingsRemedy = "Give all processes the same values, and restart those that you have changed."

func (f *finder) saysDiffers(follower client.Follower) string {
	return "the process " + follower.Process + " differs from the leader " + f.Machine.Process + " in " +
		strings.Join(follower.Differs, ", ") + ", so a takeover would change what the node does"
}

// followers finds the processes whose settings differ from the leader's.
func (f *finder) followers() {
	for _, follower := range f.Machine.Followers {
		if len(follower.Differs) > 0 {
			f.addAbout(follower.Process, ProcessDiffers, f.saysDiffers(follower), sameSettingsRemedy)
		}
	}
}

// processes names the settings that are not yet a problem, and those that a command has overruled.
func (n *noter) processes() {
	if !n.isListed(StartAlone) {
		for _, text := range n.startingAlone() {
			n.tell(text, "Remove that setting, or its flag or variable, before the next start. With it, a restore "+
				"can fork the log.")
		}
	}
	for _, follower := range n.Machine.Followers {
		if len(follower.Differs) > 0 && !n.isListed(ProcessDiffers) {
			n.tell(n.saysDiffers(follower), sameSettingsRemedy)
		}
	}
	for _, domain := range n.Machine.RemovedPeers {
		n.tell("peers.domains lists "+domain+", but that peer has been removed",
			"Delete it from the settings. To follow it again instead, run: mir admin peer add "+domain)
	}
}
