package statusapi

import (
	"cmp"
	"errors"
	"net/http"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/assertionapi"
	"mirnode/api/internal/limit"
	"mirnode/api/internal/peerapi"
	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/services/assertions"
	"mirnode/internal/serving/services/hosted"
	"mirnode/protocol"
	"mirnode/store"
)

// describeNode is GET /node.
func (a *API) describeNode(c *gin.Context) error {
	return wire.WriteValue(c, http.StatusOK, a.Describe())
}

// Describe returns the node's description, as GET /node has it.
func (a *API) Describe() client.Node {
	stats := a.Store.Stats()
	answer := client.Node{
		Network:  cmp.Or(a.Network, "production"),
		Software: a.Software,
		Policy: client.Policy{
			Submission:       a.describeSubmission(),
			ProtocolVersions: []int{1}, ClockSkewSeconds: int(protocol.ClockSkew / time.Second),
			CoreTypes: protocol.CoreTypes(),
			Issuers:   describePolicy(a.Policy), PrivateFileNames: true, Runs: true,
		},
		Limits: client.Limits{
			ClaimBytes: protocol.MaxClaimBytes, MetadataBytes: protocol.MaxMetadataBytes, Depth: protocol.MaxDepth,
			BatchClaims: wire.MaxBatch, PageClaims: wire.MaxPage,
			LogEntries: peerapi.MaxEntries, FetchRecords: peerapi.MaxFetch,
			PayloadBytes: protocol.MaxPayloadBytes, LookupHashes: assertionapi.MaxHashes,
			LookupShown:       assertions.MaxShown,
			LookupShownOfHome: assertions.MaxShownOfHome,
			PageAssertions:    wire.MaxPage, IssuerKeys: protocol.MaxIssuerKeys, APIKeys: cmp.Or(a.Policy.MaxAPIKeys,
				hosted.DefaultMaxAPIKeys),
			Budgets: []client.Budget{
				describeBudget("read", "client", a.Limit.Limits.Read),
				describeBudget("submit", "client", a.Limit.Limits.Submit),
				describeBudget("verify", "client", a.Limit.Limits.Verify),
				describeBudget("log-in", "client", a.Limit.Limits.LogIn),
				describeBudget("lookup", "client", a.Limit.Limits.Lookup), describeBudget("domain", "domain",
					a.Limit.Limits.Domain),
				describeBudget("peer", "client", a.Limit.Limits.Peer),
				describeBudget("assertion-lookup", "issuer", a.Limit.Limits.AssertionLookup),
				describeBudget("assertion-write", "issuer", a.Limit.Limits.AssertionWrite),
				describeBudget("assertion-import", "domain", limit.ImportRate(a.Limit.Limits)),
				describeBudget("erasure", "issuer", limit.ErasureRate(a.Limit.Limits)),
			},
		},
		Storage:   client.Storage{Claims: stats.Claims, Erased: stats.Erased, ReadOnly: a.StoreFault() != nil},
		Publishes: append([]string{}, a.Publishes...),
		StartedAt: a.Started,
		Time:      a.Now(),
	}
	if a.Selection != nil {
		answer.Storage.Selection = a.Selection()
	}
	if a.Domain != "" {
		answer.Domain = &a.Domain
	}
	answer.Log, answer.Federation = a.describeLog(), a.describePeers()
	return answer
}

// describeSubmission begins with the value of the setting, open or partners, or with "none" at a mirror.
func (a *API) describeSubmission() string {
	if public := a.Coverage.Now().MirrorOf(); public != "" {
		return "none: this node is a mirror, so send claims to " + public
	}
	if a.PartnersOnly {
		return "partners: claims of domains that an issuer of this node has verified, with its API key"
	}
	return "open: any claim that is signed with a key which its domain publishes"
}

func (a *API) describeLog() *client.LocalLog {
	status, ok := a.LogStatus()
	if !ok {
		return nil
	}
	return &client.LocalLog{Origin: a.LogOrigin, Key: a.LogKey, Size: status.Size, State: a.logState(status)}
}

// LogStatus returns the status of the node's local log. ok is false for a node without one.
func (a *API) LogStatus() (store.LogStatus, bool) {
	if a.LogOrigin == "" {
		return store.LogStatus{}, false
	}
	return a.Store.LogStatus(a.LogOrigin)
}

func (a *API) logState(status store.LogStatus) string {
	switch {
	case status.Frozen:
		return client.LogFrozen
	case errors.Is(a.Store.Ready(), store.ErrNotConfirmed):
		return client.LogUnconfirmed
	}
	return client.LogOpen
}

func (a *API) describePeers() client.Federation {
	var answer client.Federation
	logs, _ := a.Store.LogStatuses(0, MaxLogSeries)
	for i := range logs {
		if !logs[i].Own {
			answer.Mirrors++
		}
	}
	if !a.Federated {
		return answer
	}
	for _, peer := range a.Peers.List() {
		if peer.Admitted {
			answer.Peers++
		}
	}
	if a.Witness != "" {
		answer.Witness = &a.Witness
	}
	return answer
}

func describePolicy(p hosted.Policy) client.IssuerPolicy {
	return client.IssuerPolicy{
		RequirePlan: p.RequirePlan, ActivityAssertions: p.ActivityAssertions, ActivityDays: p.ActivityDays,
		DomainRecheckSeconds: int(cmp.Or(p.Recheck, hosted.DailyRecheck) / time.Second),
		TokenLifeSeconds:     int(cmp.Or(p.TokenLife, hosted.DefaultTokenLife) / time.Second),
		AssertionSkewSeconds: int(protocol.AssertionSkew / time.Second),
	}
}

func describeBudget(name, per string, r limit.Rate) client.Budget {
	if r.PerSecond <= 0 {
		return client.Budget{Name: name, Per: per}
	}
	return client.Budget{Name: name, PerSecond: r.PerSecond, Burst: r.Burst, Per: per}
}

// healthz is GET /healthz. It succeeds while the process runs.
func (a *API) healthz(c *gin.Context) error {
	wire.WriteJSON(c, http.StatusOK, []byte(`{"status":"ok"}`))
	return nil
}

// MaxLogSeries bounds the logs with series of their own. A node holds few more logs than it has
// peers.
const MaxLogSeries = 1024
