package operator

import (
	"cmp"
	"context"
	"encoding/json"
	"net/http"
	"time"

	"mirnode/api/internal/statusapi"
	"mirnode/client"
	"mirnode/internal/serving/peers"
)

// status is a [client.Status] whose peers leave out what is not known, as in GET /peers.
type status struct {
	client.Status
	Peers []peers.Status `json:"peers"`
}

func (a *API) machine() (m client.Machine) {
	if a.Machine != nil {
		m = a.Machine()
	}
	m.UntrustedProxy = a.Wire.UntrustedProxy()
	m.NoMail = a.Accounts != nil && !a.Accounts.SendsMail()
	return m
}

// status is GET /admin/status.
func (a *API) status(r *http.Request) (any, error) {
	s := a.describe(r.Context())
	var lists client.Status
	if s.Machine.WriteError == "" { // a healthy node may take its time, so that the lists are whole
		lists = a.accountLists()
	} else {
		lists = a.concerns.Get(a.accountLists)
	}
	s.Objections, s.Resets, s.Bars = lists.Objections, lists.Resets, lists.Bars
	return s, nil
}

func (a *API) accountLists() client.Status {
	return client.Status{Objections: a.objections(), Resets: a.unfinishedResets(), Bars: a.bars()}
}

// describe returns the node's status with its problems. It leaves out the lists of accounts and teams, which
// take long to read and cause no problems.
func (a *API) describe(ctx context.Context) status {
	requested := time.Now()
	ready, stored := a.Status.Readiness(ctx), a.Store.Stats()
	s := status{Peers: a.Peers.List(), Status: client.Status{
		Node: a.Status.Describe(), Ready: ready.Ready, Checks: ready.Checks,
		UptimeSeconds: int64(a.Now().Sub(a.Started) / time.Second),
		Keys:          client.KeyLookupStatus(a.Keys.Stats()),
		Store: client.StoreStatus{
			LastSequence: stored.LastSeq, LogBytes: stored.LogBytes, IndexBytes: stored.IndexBytes,
			ClaimsToIndex: int64(stored.ActiveClaims + stored.FlushingClaims),
			Commits:       stored.Commits, CommittedClaims: stored.CommittedClaims, QueueLength: stored.QueueLength,
			LastFlushSeconds: stored.LastFlush.Seconds(), SlowedSeconds: stored.Slowed.Seconds(),
		},
		Logs: a.logStatuses(), Machine: a.machine(), Mail: a.mailStatus(),
		MissingLogs: a.missingLogs(), Quarantined: stored.Quarantined,
		Coverage: a.Coverage.Now().Details(a.Now()),
	}}
	s.Status.Peers = asClientsSee(s.Peers)
	s.Problems = a.watch.See(&s.Status, requested)
	return s
}

// asClientsSee converts the peers through their JSON, so that the node finds its problems in the very values that
// `mir status` gets.
func asClientsSee(list []peers.Status) (converted []client.Peer) {
	encoded, _ := json.Marshal(list) // both types have only texts, numbers and times
	_ = json.Unmarshal(encoded, &converted)
	return converted
}

// missingLogs returns the logs that the node knows of and does not hold.
func (a *API) missingLogs() (list []client.MissingLog) {
	if a.Federation != nil {
		for _, m := range a.Federation.MissingLogs() {
			list = append(list, client.MissingLog(m))
		}
	}
	return list
}

func (a *API) logStatuses() []client.HeldLog {
	logs, _ := a.Store.LogStatuses(0, statusapi.MaxLogSeries)
	list := make([]client.HeldLog, len(logs))
	for i, h := range logs {
		list[i] = client.HeldLog{
			Origin: h.Origin, Own: h.Own, Size: h.Size, CheckpointSize: h.Checkpoint.Size,
			CosignedSize: h.Cosigned.Size, Processed: h.Processed,
			Quarantined: h.Quarantined, Missing: h.Missing, Refused: h.Refused, GivenUp: h.GivenUp,
		}
		if h.Frozen {
			list[i].Frozen = cmp.Or(h.FrozenWhy, "frozen")
		}
	}
	return list
}
