package node

import (
	"cmp"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/amount"
	"mirnode/internal/serving/trust/quorum"
)

// maxBriefPeers is how many lines the peers get without --verbose.
const maxBriefPeers = 2

func (s *screen) ownLog() {
	cosigners := 0
	for _, p := range s.Peers {
		cosigners += int(min(p.CosignedUpTo, 1))
	}
	for _, log := range s.Logs {
		if log.Own {
			s.Addf("log", "%s, size %d; %s, cosigned size %d", log.Origin, log.Size,
				amount.Count(cosigners, "cosigner"), log.CosignedSize)
		}
	}
}

// fewPeers gives each of a few peers a line. Of more, it counts those that are in sync, and shows one that is not.
func (s *screen) fewPeers() {
	if len(s.Peers) <= maxBriefPeers {
		s.allPeers()
		return
	}
	others := slices.DeleteFunc(slices.Clone(s.Peers), func(p client.Peer) bool { return s.peerHealth(&p) == inSync })
	s.Addf("peers", "%d of %d in sync", len(s.Peers)-len(others), len(s.Peers))
	if len(others) > 0 {
		s.peer(&others[0])
	}
}

func (s *screen) allPeers() {
	if len(s.Peers) == 0 {
		s.Add("peers", "0")
	}
	for i := range s.Peers {
		s.peer(&s.Peers[i])
	}
}

func (s *screen) peer(p *client.Peer) {
	state := s.peerHealth(p)
	switch {
	case p.Closed:
	case !p.Admitted && p.Origin == "":
		state = p.State
	case !p.Admitted && state != p.State:
		state += " Its status is: " + p.State
	case state != inSync:
	case p.MissingLogs > 0:
		state += ", but this node lacks " + amount.Count(p.MissingLogs, "log") + " that the peer knows of"
	case p.CosignedUpTo == 0 && !s.isMirror():
		state += ", and has not cosigned yet"
	}
	s.Addf("peer", "%s: %s", cmp.Or(p.Domain, p.Address), state)
}

// observers lists the nodes whose word about the past counts.
func (s *screen) observers() {
	if len(s.Peers) == 0 && len(s.Machine.Observers) <= 1 {
		return
	}
	for _, role := range []quorum.Role{quorum.Named, quorum.Past, quorum.Inherited} {
		var domains []string
		for _, observer := range s.Machine.Observers {
			if observer.Role == string(role) {
				domains = append(domains, observer.Domain)
			}
		}
		if len(domains) > 0 {
			s.Addf("observers", "%s: %s", role, strings.Join(domains, ", "))
		}
	}
}

// witnesses shows the independent witnesses.
func (s *screen) witnesses() {
	for _, w := range s.Machine.Witnesses {
		switch {
		case w.Alarm != "":
			s.Addf("witness", "%s contradicts this log", w.Name)
		case w.Error != "":
			s.Addf("witness", "%s is not cosigning", w.Name)
		case w.CosignedSize == 0:
			s.Addf("witness", "%s has not been asked yet", w.Name)
		default:
			s.Addf("witness", "%s cosigned size %d, %s", w.Name, w.CosignedSize, s.ago(w.CosignedAt))
		}
	}
}

// missing shows what the node knows of and does not serve: whole logs, and quarantined records.
func (s *screen) missing() {
	for _, log := range s.MissingLogs {
		switch {
		case !log.Wanted:
			s.Addf("left out", "the log %s, whose node is not a peer", log.Origin)
		case log.Size == 0:
			s.Add("missing", "the log "+log.Origin)
		default:
			s.Addf("missing", "the log %s: this node holds %d of its %d entries", log.Origin, log.Held, log.Size)
		}
	}
	switch {
	case s.Quarantined > 0:
		s.Addf("waiting", "%s in quarantine, which the node cannot verify yet and does not serve",
			amount.Count(int(s.Quarantined), "record"))
	case len(s.Peers) > 0:
		s.Add("waiting", "the quarantine is empty")
	}
}
