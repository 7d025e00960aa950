package api

import (
	"cmp"
	"errors"
	"maps"
	"net/http"
	"runtime/debug"
	"slices"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/assertions"
	"mirnode/client"
	"mirnode/hosted"
	"mirnode/internal/version"
	"mirnode/protocol"
	"mirnode/store"
)

// Version is the version of the node's program.
type Version struct {
	Version  string // as the module system has it; "devel" for a build from a work tree
	Revision string // the commit; "" if the build does not know it
	Go       string
}

// BuildVersion returns the version of the running program.
func BuildVersion() Version {
	v := Version{Version: "devel"}
	info, ok := debug.ReadBuildInfo()
	if !ok {
		return v
	}
	v.Go = info.GoVersion
	if m := version.Or(info.Main.Version); m != "" && m != "(devel)" {
		v.Version = m
	}
	for _, s := range info.Settings {
		if s.Key == "vcs.revision" {
			v.Revision = s.Value
		}
	}
	return v
}

// describeNode is GET /node.
func (a *API) describeNode(c *gin.Context) error {
	return writeValue(c, http.StatusOK, a.describe())
}

func (a *API) describe() client.Node {
	stats := a.Store.Stats()
	answer := client.Node{
		Network: cmp.Or(a.Network, "production"),
		Software: client.Software{
			Name: "mirnode", Version: a.Version.Version, Revision: a.Version.Revision, Go: a.Version.Go,
		},
		Policy: client.Policy{
			Submission:       a.describeSubmission(),
			ProtocolVersions: []int{1}, ClockSkewSeconds: int(protocol.ClockSkew / time.Second),
			CoreTypes: protocol.CoreTypes(),
			Issuers:   describePolicy(a.Policy),
		},
		Limits: client.Limits{
			ClaimBytes: protocol.MaxClaimBytes, MetadataBytes: protocol.MaxMetadataBytes, Depth: protocol.MaxDepth,
			BatchClaims: maxBatch, PageClaims: maxPage,
			LogEntries: maxEntries, FetchRecords: maxFetch,
			PayloadBytes: protocol.MaxPayloadBytes, LookupHashes: maxHashes, LookupShown: assertions.MaxShown,
			LookupShownOfHome: assertions.MaxShownOfHome,
			PageAssertions:    maxPage, IssuerKeys: protocol.MaxIssuerKeys, APIKeys: cmp.Or(a.Policy.MaxAPIKeys,
				hosted.DefaultMaxAPIKeys),
			Budgets: []client.Budget{
				describeBudget("read", "client", a.Limits.Read), describeBudget("submit", "client", a.Limits.Submit),
				describeBudget("verify", "client", a.Limits.Verify), describeBudget("log-in", "client", a.Limits.LogIn),
				describeBudget("lookup", "client", a.Limits.Lookup), describeBudget("domain", "domain",
					a.Limits.Domain),
				describeBudget("peer", "client", a.Limits.Peer),
				describeBudget("assertion-lookup", "issuer", a.Limits.AssertionLookup),
				describeBudget("assertion-write", "issuer", a.Limits.AssertionWrite),
			},
		},
		Storage:   client.Storage{Claims: stats.Claims, Erased: stats.Erased, ReadOnly: a.storeFault() != nil},
		Publishes: append([]string{}, slices.Sorted(maps.Keys(a.Published))...),
		StartedAt: a.started,
		Time:      a.Now(),
	}
	if a.Domain != "" {
		answer.Domain = &a.Domain
	}
	answer.Log, answer.Federation = a.describeLog(), a.describePeers()
	return answer
}

// describeSubmission begins with the value of the setting: open or partners.
func (a *API) describeSubmission() string {
	if a.PartnersOnly {
		return "partners: claims of domains that an issuer of this node has verified, with its API key"
	}
	return "open: any claim that is signed with a key which its domain publishes"
}

func (a *API) describeLog() *client.LocalLog {
	status, ok := a.localLog()
	if !ok {
		return nil
	}
	return &client.LocalLog{Origin: a.origin, Key: a.LogKey, Size: status.Size, State: a.logState(status)}
}

// localLog returns the status of the node's local log. ok is false for a node without one.
func (a *API) localLog() (store.LogStatus, bool) {
	if a.origin == "" {
		return store.LogStatus{}, false
	}
	return a.Store.LogStatus(a.origin)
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
	logs, _ := a.Store.LogStatuses(0, maxLogSeries)
	for i := range logs {
		if !logs[i].Own {
			answer.Mirrors++
		}
	}
	if a.Federation == nil {
		return answer
	}
	for _, peer := range a.peerList.now() {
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
		DomainRecheckSeconds: int(cmp.Or(p.Recheck, hosted.DefaultRecheck) / time.Second),
		TokenLifeSeconds:     int(cmp.Or(p.TokenLife, hosted.DefaultTokenLife) / time.Second),
		AssertionSkewSeconds: int(protocol.AssertionSkew / time.Second),
	}
}

func describeBudget(name, per string, r Rate) client.Budget {
	if r.PerSecond <= 0 {
		return client.Budget{Name: name, Per: per}
	}
	return client.Budget{Name: name, PerSecond: r.PerSecond, Burst: r.Burst, Per: per}
}

// healthz is GET /healthz. It succeeds while the process runs.
func (a *API) healthz(c *gin.Context) error {
	writeJSON(c, http.StatusOK, []byte(`{"status":"ok"}`))
	return nil
}
