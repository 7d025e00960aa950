package peerapi

import (
	"net/http"
	"slices"
	"strings"

	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
)

// Routes returns the logs, which anybody can read, and what nodes ask each other.
func (a *API) Routes() []wire.Route {
	deadline := a.Limit.Work.Deadline
	return slices.Concat(wire.Group(wire.Route{
		Pays: budget.RowOnly, Budget: a.Limit.Peer, Follower: wire.Public,
	}, []wire.Route{
		{Pattern: "GET /log/checkpoint", Handle: a.checkpoint},
		{Pattern: "GET /log/tile/*tile", Handle: a.tile, Deadline: deadline, Compress: hasEntries},
		{Pattern: "GET /log/entries", Handle: a.entries, Deadline: deadline, Compress: wire.Always},
		{Pattern: "GET /mirror/:origin/checkpoint", Handle: a.checkpoint},
		{Pattern: "GET /mirror/:origin/tile/*tile", Handle: a.tile, Deadline: deadline, Compress: hasEntries},
		{Pattern: "GET /mirror/:origin/entries", Handle: a.entries, Deadline: deadline, Compress: wire.Always},
		{Pattern: "GET /mirror/:origin/tail", Handle: a.tail, Deadline: deadline},
		{Pattern: "GET /log/heads", Handle: a.listLogs, Compress: wire.Always, Polled: true},
		{Pattern: "GET /log/list", Handle: a.logList, Signs: true, Deadline: deadline, Compress: wire.Always,
			Polled: true},
		{Pattern: "GET /log/forks", Handle: a.forks, Deadline: deadline, Polled: true},
		{Pattern: "GET /log/index", Handle: a.indexHeads, Deadline: deadline, Compress: wire.Always, Polled: true},
		{Pattern: "GET /log/index/faults", Handle: a.indexFaults, Deadline: deadline},
		{Pattern: "GET /log/index/selection", Handle: a.indexSelection, Signs: true, Deadline: deadline},
		{Pattern: "GET /peers/descriptors", Handle: a.descriptors, Signs: true, Compress: wire.Always},
		{Pattern: "GET /.well-known/mir-node.json", Handle: a.nodeDescriptor, Signs: true},
		{Pattern: "POST /records/fetch", Handle: a.fetchRecords, Deadline: fetchTime, Body: maxFetchBody,
			Compress: wire.Always},
	}), wire.Group(wire.Route{Budget: a.Limit.Peer}, []wire.Route{
		{Pattern: "GET /log/index/keys", Pays: budget.RowOnly, Handle: a.indexKeys, Deadline: deadline},
		{Pattern: "POST /hint", Pays: budget.ByRecord, Handle: a.hint, Deadline: deadline, Body: maxHintBody},
		// A witness keeps one checkpoint of each log that it follows, and replaces it.
		{Pattern: "POST /witness/add-checkpoint", Pays: budget.RowOnly, Handle: a.addCheckpoint, Deadline: deadline,
			Body: maxWitnessBody},
	}), []wire.Route{
		{Pattern: "GET /log/proof", Pays: budget.RowOnly, Handle: a.proof, Budget: a.Limit.Read, Deadline: deadline,
			Follower: wire.Public},
	})
}

// hasEntries reports whether a request for a tile asks for a bundle of entries. The other tiles
// have hashes, which do not compress.
func hasEntries(r *http.Request) bool { return strings.Contains(r.URL.Path, "/tile/entries/") }
