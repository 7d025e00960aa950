package statusapi

import (
	"mirnode/api/internal/wire"
	"mirnode/internal/serving/moderation/budget"
)

// Routes returns the routes that describe the node. Probes count against no budget, and each
// process answers them for itself.
func (a *API) Routes() []wire.Route {
	return wire.Group(wire.Route{Pays: budget.RowOnly}, []wire.Route{
		{Pattern: "GET /node", Handle: a.describeNode, Budget: a.Limit.Read, Follower: wire.Public},
		// Only the leader answers a challenge, so that the processes on one database count as one.
		{Pattern: "GET /node/challenge", Handle: a.answerChallenge, Budget: a.Limit.Peer},
		{Pattern: "GET /peers", Handle: a.listPeers, Budget: a.Limit.Read, Compress: wire.Always, Follower: wire.Public},
		{Pattern: "GET /coverage", Handle: a.showCoverage, Budget: a.Limit.Read, Compress: wire.Always, Polled: true,
			Follower: wire.Public},
		{Pattern: "GET /log/publication", Handle: a.awaitPublication, Budget: a.Limit.Read},
		{Pattern: "GET /healthz", Handle: a.healthz, Follower: wire.Served(wire.AtOnce)},
		{Pattern: "GET /readyz", Handle: a.readyz, Deadline: a.Limit.Work.Deadline,
			Follower: wire.Served(wire.AsProbe)},
	})
}
