// Package problems decides what is wrong with a node. `mir status`, the gauge mir_problem and the node's log
// all show its list.
//
// A problem is something that the operator can and should act on. The operator's own choices, and whatever a
// stranger can cause at will, are only [Notes]. The list is made in three steps:
//
//  1. The rules find every trouble in a [client.Status]. They are in readiness.go, results.go, machine.go,
//     room.go, bugs.go, processes.go, federation.go and restore.go, and read nothing but the status.
//  2. A trouble that may pass, such as a peer's restart, becomes a problem only once it has lasted.
//  3. A problem that follows from another one stays hidden until its cause has ended.
//
// kinds.go has the waiting times and the causes. A running node has a [Watch], which remembers since when it has
// seen each trouble. [Of] needs no memory, and estimates those times from the status.
package problems

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/base/untrusted"
)

// trouble is what a rule has found. It may not have lasted yet, or may follow from another.
type trouble struct {
	client.Problem
	subject string    // tells apart the troubles of one name, such as two peers
	blocks  bool      // it keeps the node from being ready
	since   time.Time // when it began by the node's clock; zero if the status does not say
	overdue bool      // the node itself has seen it last for long enough
}

// key identifies a trouble from one status to the next.
type key struct{ name, subject string }

func (t trouble) key() key { return key{t.Name, t.subject} }

// finder applies the rules to one status.
type finder struct {
	*client.Status
	found []trouble
}

// find returns all troubles in a status, in the order of their kinds.
func find(status *client.Status) []trouble {
	f := &finder{Status: status}
	f.checks()
	f.bugs()
	f.results()
	f.machine()
	f.room()
	f.revocationsFile()
	if isFollower := status.Machine.Database && !status.Machine.Leads; !isFollower {
		f.startAlone()
		f.followers()
		f.restore()
		f.federation()
	}
	slices.SortStableFunc(f.found, func(a, b trouble) int { return rank(a.Name) - rank(b.Name) })
	return f.found
}

// add notes a trouble. Each further argument is a line of the remedy.
func (f *finder) add(name, message string, remedy ...string) {
	f.note(trouble{Problem: New(name, message, remedy...)})
}

// addAbout is add for a kind of trouble that a node can have several times.
func (f *finder) addAbout(subject, name, message string, remedy ...string) {
	f.note(trouble{Problem: New(name, message, remedy...), subject: subject})
}

// note keeps a trouble, unless another rule has found it already.
func (f *finder) note(t trouble) {
	if !slices.ContainsFunc(f.found, func(other trouble) bool { return other.key() == t.key() }) {
		f.found = append(f.found, t)
	}
}

// maxLineBytes bounds a message, and each line of a remedy.
const maxLineBytes = 2000

// New returns a problem with one of this package's names. Each further argument is a line of the remedy. The texts
// may quote other servers, so New replaces whatever cannot be printed on one line.
func New(name, message string, remedy ...string) client.Problem {
	lines := make([]string, len(remedy))
	for i, line := range remedy {
		lines[i] = oneLine(line)
	}
	return client.Problem{Name: name, Message: oneLine(message), Remedy: strings.Join(lines, "\n")}
}

func oneLine(text string) string {
	return untrusted.Printable(strings.ReplaceAll(text, "\n", " "), maxLineBytes)
}

// Of returns the problems in a status, and never nil. If the status does not say when a trouble began, Of assumes
// that the node has had it since its start.
func Of(status *client.Status) []client.Problem {
	uptime := time.Duration(status.UptimeSeconds) * time.Second
	lasting := slices.DeleteFunc(find(status), func(t trouble) bool {
		lasted := uptime
		if !t.since.IsZero() {
			lasted = min(uptime, max(0, status.Node.Time.Sub(t.since)))
		}
		return lasted < Patience(t.Name) && !t.overdue
	})
	return problemsOf(withoutEffects(lasting))
}

// Into returns the JSON of a status with another list of problems. It keeps all other members, including those that
// this release does not know. If the status is not a JSON object, it is returned unchanged.
func Into(status []byte, list []client.Problem) []byte {
	var members map[string]json.RawMessage
	if json.Unmarshal(status, &members) != nil || members == nil {
		return status
	}
	members["problems"], _ = json.Marshal(list) // neither call can fail for these values
	changed, _ := json.Marshal(members)
	return append(changed, '\n')
}

// Pending returns the troubles that are not among the status's problems, but will be if they last.
func Pending(status *client.Status) []client.Problem {
	return slices.DeleteFunc(problemsOf(withoutEffects(find(status))), func(p client.Problem) bool {
		return slices.ContainsFunc(status.Problems, func(listed client.Problem) bool {
			return listed.Name == p.Name && listed.Message == p.Message
		})
	})
}

// Add appends a problem that the node cannot see to those of its status, unless it follows from a trouble there.
func Add(status *client.Status, p client.Problem) {
	if !followsFrom(p.Name, find(status)) {
		status.Problems = append(status.Problems, p)
	}
}

// AddFollower appends the problems of a process that does not lead to those in its leader's status. It leaves out
// those that the leader has too, or that follow from the leader's not being ready.
func AddFollower(leader, follower *client.Status) {
	ofLeader := leader.Problems
	for _, p := range follower.Problems {
		isShared := slices.ContainsFunc(ofLeader, func(other client.Problem) bool { return other.Name == p.Name })
		if isShared || (p.Name == NotReady && !leader.Ready) {
			continue
		}
		p.Message = "at the process " + follower.Machine.Process + ", " + p.Message
		leader.Problems = append(leader.Problems, p)
	}
}

// withoutEffects returns the troubles that follow from none of the others.
func withoutEffects(troubles []trouble) []trouble {
	return slices.DeleteFunc(slices.Clone(troubles), func(t trouble) bool { return followsFrom(t.Name, troubles) })
}

// followsFrom reports whether one of the troubles is a known cause of the named problem.
func followsFrom(name string, troubles []trouble) bool {
	causes := kindOf(name).causes
	return slices.ContainsFunc(troubles, func(t trouble) bool { return slices.Contains(causes, t.Name) })
}

func problemsOf(troubles []trouble) []client.Problem {
	list := make([]client.Problem, len(troubles))
	for i, t := range troubles {
		list[i] = t.Problem
	}
	return list
}
