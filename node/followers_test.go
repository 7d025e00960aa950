package node_test

import (
	"crypto/ed25519"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"filippo.io/age"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/serving/rules/problems"
	"mirnode/protocol"
)

// alone lets a process open its log although none of its peers exists.
const alone = "MIR_ORIGIN_START_ALONE=true"

// status returns the status that the i-th process gives, or the zero value during a takeover.
func (s *shared) status(i int) (status client.Status) {
	out, _ := s.command("status", "--json", "--operator", s.operator(i)).Output() // a problem is no failure here
	_ = json.Unmarshal(out, &status)
	return status
}

// awaitPeers waits until the i-th process leads, and names exactly these peers.
func (s *shared) awaitPeers(i int, want ...string) {
	s.t.Helper()
	s.await(fmt.Sprintf("process %d leads with the peers %v", i, want), func() bool {
		status := s.status(i)
		return strings.HasSuffix(status.Machine.Process, fmt.Sprint("data", i)) && slices.Equal(namedIn(status), want)
	})
}

func namedIn(status client.Status) (domains []string) {
	if status.Coverage == nil {
		return nil
	}
	for _, log := range status.Coverage.Logs {
		if log.Source == client.SourceNamed {
			domains = append(domains, log.Domain)
		}
	}
	return domains
}

// changePeer runs `mir admin peer` with a file of settings that has only the operator's address. It fails
// if the command edits that file, or warns that the change will not last.
func (s *shared) changePeer(operator, action, domain string) {
	s.t.Helper()
	settings := "operator_listen: " + strings.TrimPrefix(operator, "http://") + "\n"
	file := writeFile(s.t, "node.yaml", settings)
	(&operated{t: s.t}).says(s.mir("admin", "peer", action, domain, "--config", file), "!until the node stops")
	if after, err := os.ReadFile(file); err != nil || string(after) != settings {
		s.t.Errorf("after `peer %s`, the settings are %q (%v), want them unchanged", action, after, err)
	}
}

func TestChangesToThePeersAreStoredOnce(t *testing.T) {
	s := newShared(t)
	const listed = "MIR_PEERS_DOMAINS=kept.test,removed.test,returned.test"
	leader := s.ready(s.process(0, alone, listed))
	follower := s.ready(s.process(1, alone, listed))
	s.changePeer(s.operator(0), "add", "added.test")
	s.changePeer(s.operator(1), "remove", "removed.test")
	s.changePeer(s.operator(0), "remove", "returned.test")
	s.changePeer(s.operator(1), "add", "returned.test")

	leader.end(t, os.Kill)
	s.awaitPeers(1, "added.test", "kept.test", "returned.test")
	notes, _ := s.command("status", "--verbose", "--operator", s.operator(1)).Output()
	(&operated{t: t}).says(string(notes), "peers.domains lists removed.test", "!lists returned.test")

	// A process with an empty disk has the changes too, and nothing of the earlier settings.
	follower.end(t, syscall.SIGTERM)
	s.process(2, alone, "MIR_PEERS_DOMAINS=removed.test")
	s.awaitPeers(2, "added.test")
}

func TestAChangeIsStoredIfOnlyTheLeadersSettingsHaveIt(t *testing.T) {
	s := newShared(t)
	leader := s.ready(s.process(0, alone, "MIR_PEERS_DOMAINS=added.test"))
	s.ready(s.process(1, alone, "MIR_PEERS_DOMAINS=removed.test"))
	s.await("the leader has heard its follower", func() bool { return len(s.status(0).Machine.Followers) == 1 })
	s.changePeer(s.operator(0), "add", "added.test")
	s.changePeer(s.operator(0), "remove", "removed.test")
	leader.end(t, syscall.SIGTERM)
	s.awaitPeers(1, "added.test")
}

func TestStoredPeersMoveToFilesAndOutlastARestore(t *testing.T) {
	s := newShared(t)
	only := s.ready(s.process(0))
	s.changePeer(s.operator(0), "add", "kept.test")
	s.changePeer(s.operator(0), "add", "removed.test")
	only.end(t, syscall.SIGTERM)

	files, older := t.TempDir(), t.TempDir()
	s.mir("store", "copy", "--from", s.config.Store.URL, "--to", files)
	s.config.Store.URL, s.config.DataDir, s.config.Origin.StartAlone = "", files, true
	runWith := func(want ...string) running {
		n := s.run(t)
		s.await(fmt.Sprint("the node on files has the peers ", want), func() bool {
			return slices.Equal(namedIn(n.status(t)), want)
		})
		return n
	}
	o := &operated{t: t}
	o.must(runWith("kept.test", "removed.test").stop(), os.CopyFS(older, os.DirFS(files)))
	n := runWith("kept.test", "removed.test")
	s.changePeer(n.Operator(), "remove", "removed.test")
	o.must(n.stop(), os.RemoveAll(files), os.Rename(older, files))
	if runWith("kept.test").status(t).Machine.Restore == nil {
		t.Error("the node has not noticed a restore, want the older data to be in use")
	}
}

// Only the follower's file knows of the removal after the restore, and that process returns last.
func TestARemovedPeerStaysRemovedInARestoredDatabase(t *testing.T) {
	s := newShared(t)
	leader := s.ready(s.process(0))
	follower := s.ready(s.process(1))
	s.changePeer(s.operator(0), "add", "kept.test")
	s.changePeer(s.operator(0), "add", "removed.test")
	restore := s.pg.Dump("mirnode")
	s.changePeer(s.operator(0), "remove", "removed.test")
	file, err := s.config.RevocationsFile()
	(&operated{t: t}).must(err)
	s.await("the follower's file has the removal", func() bool {
		text, _ := os.ReadFile(file)
		return regexp.MustCompile(`"kind":"peer".*"state":"ended"`).Match(text)
	})
	follower.end(t, os.Kill)
	leader.end(t, os.Kill)
	s.pg.Exec("DROP SCHEMA mirnode CASCADE")
	restore()

	s.process(2, alone)
	s.awaitPeers(2, "kept.test", "removed.test")
	s.process(1, alone)
	s.awaitPeers(2, "kept.test")
}

func TestTheStatusNamesAProcessWhoseSettingsDiffer(t *testing.T) {
	s := newShared(t)
	leader := s.ready(s.process(0, "MIR_PEERS_BLOCK=a.test,b.test"))
	s.ready(s.process(1, "MIR_PEERS_BLOCK=b.test,a.test"))
	identity, err := age.GenerateHybridIdentity()
	o := &operated{t: t}
	o.must(err)
	odd := s.ready(s.process(2, alone, "MIR_PEERS_BLOCK=a.test,b.test MIR_PEERS_DOMAINS=peer.test",
		"MIR_BACKUP_RECIPIENTS="+identity.Recipient().String()))
	s.await("the leader has heard both followers", func() bool { return len(s.status(0).Machine.Followers) == 2 })

	// A client cannot pose as a follower, however it spells the path.
	get(t, http.DefaultClient, odd.url+"/%68ealthz?process=forged&start-alone=true")
	for i := range 3 {
		out := strings.Join(strings.Fields(s.mir("status", "--verbose", "--operator", s.operator(i))), " ")
		o.says(out, "data2 differs from the leader", "in backup.recipients, peers.domains, so",
			"data2, so the node does not ask its peers", "!data1 differs", "!forged")
		for _, p := range s.status(i).Problems {
			if p.Name == problems.ProcessDiffers || p.Name == problems.StartAlone {
				t.Errorf("process %d lists %v, want only a note while the settings may still be changing", i, p)
			}
		}
	}

	odd.end(t, syscall.SIGTERM)
	s.ready(s.process(2, "MIR_PEERS_BLOCK=a.test,b.test"))
	leader.end(t, syscall.SIGTERM)
	s.await("a new leader has heard that its follower agrees", func() bool {
		followers := s.status(1).Machine.Followers
		return len(followers) == 1 && followers[0].Differs == nil && !followers[0].StartAlone
	})
}

func TestEveryProcessForgetsADomainsKeys(t *testing.T) {
	s := newShared(t)
	const longCache = "MIR_DISCOVERY_MIN_TTL=1h MIR_DISCOVERY_MAX_TTL=1h MIR_DISCOVERY_REFETCH_AGE=1h"
	var processes []*child
	for i := range 3 {
		processes = append(processes, s.ready(s.process(i, longCache)))
		submit(t, processes[i], claim(t, "shop.test", i))
	}
	next := keyOf("its next key")
	s.change(t, func(p *cluster.Published) {
		p.Domains["shop.test"].Keys[0].Public = protocol.EncodePublicKey(next.Public().(ed25519.PublicKey))
	})
	accepts := func(i int) bool {
		draft, _ := protocol.ParseDraft(fmt.Appendf(nil,
			`{"mir":1,"type":"mir.account.created","domain":"shop.test","subject":"%064x","timestamp":%q}`,
			i, time.Now().UTC().Format(time.RFC3339)))
		signed, _ := draft.Sign(next)
		status, _, _ := post(t, processes[i].url+"/claims", signed.Raw())
		return status < http.StatusMultipleChoices
	}
	for _, i := range []int{1, 2} { // the leader also looks keys up for its observations
		if accepts(i) {
			t.Fatalf("process %d accepts the new key at once, want it to have cached the old one", i)
		}
	}
	s.mir("admin", "forget", "shop.test", "--operator", s.operator(1))
	for i := range processes {
		s.await(fmt.Sprintf("process %d accepts the new key", i), func() bool { return accepts(i) })
	}
}
