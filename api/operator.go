package api

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"io"
	"mime"
	"net"
	"net/http"
	"net/http/pprof"
	"net/netip"
	"os"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus/promhttp"

	"mirnode/client"
	"mirnode/gossip/peers"
	"mirnode/internal/secret"
	"mirnode/internal/strictjson"
	"mirnode/protocol"
	"mirnode/store"
)

const (
	// maxOperatorBody bounds a body on the operator's listener, in bytes.
	maxOperatorBody = 4 << 10
	// maxReason bounds the reason of an erasure, in bytes.
	maxReason = min(store.MaxReasonBytes, protocol.MaxErasureReason)
)

// commandLine is pprof.Cmdline without the password of store.url.
func commandLine(w http.ResponseWriter, _ *http.Request) {
	arguments := make([]string, len(os.Args))
	for i, argument := range os.Args {
		arguments[i] = secret.Blank(argument)
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = io.WriteString(w, strings.Join(arguments, "\x00"))
}

// operatorRoutes builds the handler of the operator's listener. It has no log-in, so web pages in
// the operator's browser must not be able to use it.
func (a *API) operatorRoutes() http.Handler {
	mux := http.NewServeMux()
	mux.Handle("GET /metrics", promhttp.HandlerFor(a.metrics.registry, promhttp.HandlerOpts{}))
	mux.HandleFunc("GET /debug/pprof/", pprof.Index)
	mux.HandleFunc("GET /debug/pprof/cmdline", commandLine)
	mux.HandleFunc("GET /debug/pprof/profile", pprof.Profile)
	mux.HandleFunc("GET /debug/pprof/symbol", pprof.Symbol)
	mux.HandleFunc("GET /debug/pprof/trace", pprof.Trace)
	mux.HandleFunc("GET /admin/status", a.operatorHandle(a.status))
	mux.HandleFunc("POST /admin/claims/{claimId}/erase", a.operatorHandle(a.erase))
	mux.HandleFunc("POST /admin/domains/{domain}/forget", a.operatorHandle(a.forget))
	mux.HandleFunc("POST /admin/peers/{domain}/retry", a.operatorHandle(a.peerOrder(a.retryPeer)))
	mux.HandleFunc("POST /admin/peers/{domain}/block", a.operatorHandle(a.peerOrder(a.blockPeer)))
	mux.HandleFunc("POST /admin/peers/{domain}/unblock", a.operatorHandle(a.peerOrder(a.unblockPeer)))
	mux.HandleFunc("GET /admin/audit/events", a.adminAuditEvents)
	mux.HandleFunc("POST /admin/audit/root", a.operatorHandle(a.adminAuditRoot))
	if a.Backup != nil {
		mux.HandleFunc("GET /admin/backup", a.adminBackup)
	}
	if a.AcknowledgeRestore != nil {
		mux.HandleFunc("POST /admin/restore/acknowledge", a.operatorHandle(a.acknowledgeRestore))
	}
	a.operatorIssuers(mux)
	a.operatorAccounts(mux)
	mux.HandleFunc("/", a.operatorHandle(func(*http.Request) (any, error) {
		return nil, refuse(http.StatusNotFound, "GET /metrics, /debug/pprof/, /admin/status, /admin/backup; POST "+
			"/admin/claims/{id}/erase, /admin/domains/{domain}/forget, /admin/peers/{domain}/retry, …/block, "+
			"…/unblock; GET and POST /admin/issuers, GET /admin/issuers/{id}, POST …/status, …/plan, …/api-keys, "+
			"…/domain/recheck, DELETE …/api-keys/{keyId}; GET "+
			"/admin/accounts, /admin/accounts/{account}, POST /admin/accounts/invite, …/logout, DELETE "+
			"/admin/accounts/{account}; GET /admin/audit/events, POST /admin/audit/root, /admin/mail/test, "+
			"/admin/restore/acknowledge", "there is no such operator route")
	}))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h := w.Header()
		h["Content-Security-Policy"] = strictCSP
		h["X-Content-Type-Options"] = noSniff
		h["Cache-Control"] = noStore
		if err := refuseBrowser(r); err != nil {
			a.operatorFail(w, r, err)
			return
		}
		mux.ServeHTTP(w, r)
	})
}

// refuseBrowser refuses what a web page in the operator's browser can send: requests from another
// origin, requests for a name that somebody has pointed at the loopback address (DNS rebinding),
// and changes with a content type that pages may send anywhere.
func refuseBrowser(r *http.Request) error {
	if domain := r.Header.Get("Sec-Fetch-Site"); r.Header.Get("Origin") != "" ||
		domain != "" && domain != "none" && domain != "same-origin" {
		return refuse(http.StatusForbidden, "use curl, or a program on this machine",
			"the operator's routes do not answer web pages")
	}
	if !operatorHost(r) {
		return refuse(http.StatusForbidden, "name the address, or localhost",
			"the operator's routes do not answer to this host name")
	}
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); mustBeJSON(r) &&
		(err != nil || kind != "application/json") {
		return refuse(http.StatusUnsupportedMediaType, "send Content-Type: application/json",
			"the request is not labelled as JSON")
	}
	return nil
}

// mustBeJSON reports whether a request must be labelled as JSON, which pages of other origins
// cannot do. They cannot send DELETE either, which rarely has a body.
func mustBeJSON(r *http.Request) bool {
	switch r.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions:
		return false
	case http.MethodDelete:
		return r.ContentLength != 0
	}
	return true
}

// operatorHost reports whether the Host header is one that a foreign web page cannot have:
// localhost or a loopback address, or any address where the listener is open to other machines.
// Pages cannot reach a unix socket.
func operatorHost(r *http.Request) bool {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	if local != nil && local.Network() == "unix" {
		return true
	}
	host := r.Host
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if strings.EqualFold(host, "localhost") {
		return true
	}
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	if err != nil {
		return false
	}
	tcp, ok := local.(*net.TCPAddr)
	return address.Unmap().IsLoopback() || ok && !tcp.IP.IsLoopback()
}

// operatorHandle answers with the value or the error of a handler.
func (a *API) operatorHandle(h func(r *http.Request) (any, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		value, err := h(r)
		if err != nil {
			a.operatorFail(w, r, err)
			return
		}
		body, err := strictjson.MarshalAnswer(value)
		if err != nil {
			a.operatorFail(w, r, err)
			return
		}
		a.logOperator(r, http.StatusOK)
		w.Header()["Content-Type"] = jsonType
		_, _ = w.Write(append(body, '\n')) // an error means that the client is gone
	}
}

func operatorBody(r *http.Request) ([]byte, error) {
	body, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, maxOperatorBody))
	if err != nil {
		return nil, bodyError(err)
	}
	return body, nil
}

func (a *API) operatorFail(w http.ResponseWriter, r *http.Request, err error) {
	p := a.problemOf(r.Context(), newRequestID(), err)
	a.logOperator(r, p.status)
	w.Header()["Content-Type"] = jsonType
	w.WriteHeader(p.status)
	_, _ = w.Write(append(p.appendTo(nil), '\n'))
}

// status is GET /admin/status.
func (a *API) status(r *http.Request) (any, error) {
	ready, stored := a.checks.run(r.Context()), a.Store.Stats()
	keys := a.Keys.Stats()
	return map[string]any{
		"node":          a.describe(),
		"ready":         ready.Ready,
		"checks":        ready.Checks,
		"uptimeSeconds": int64(a.Now().Sub(a.started) / time.Second),
		"keys": map[string]any{
			"lookups": keys.Lookups, "hits": keys.Hits, "negativeHits": keys.NegativeHits,
			"refetches": keys.Refetches, "budgetRefusals": keys.BudgetRefusals,
			"busyRefusals": keys.BusyRefusals, "inFlight": keys.InFlight, "cachedDomains": keys.CachedDomains,
			"cachedNegatives": keys.CachedNegatives,
		},
		"store": map[string]any{
			"lastSeq": stored.LastSeq, "logBytes": stored.LogBytes, "indexBytes": stored.IndexBytes,
			"claimsToIndex": stored.ActiveClaims + stored.FlushingClaims,
			"commits":       stored.Commits, "committedClaims": stored.CommittedClaims,
			"queueLength":      stored.QueueLength,
			"lastMergeSeconds": stored.LastFlush.Seconds(), "slowedSeconds": stored.Slowed.Seconds(),
		},
		"logs":    a.logStatuses(),
		"peers":   a.peerStatuses(),
		"machine": a.machine(),
		"mail":    a.mailStatus(),
	}, nil
}

type erasure struct {
	Reason string `json:"reason"`
}

// erase is POST /admin/claims/{id}/erase.
func (a *API) erase(r *http.Request) (any, error) {
	sigHash, err := protocol.ParseClaimID(r.PathValue("claimId"))
	if err != nil {
		return nil, badRequest("a claim ID is claim_ and 64 hex digits", "this is not a claim ID")
	}
	body, err := operatorBody(r)
	if err != nil {
		return nil, err
	}
	var order erasure
	if err := strictjson.Unmarshal(body, &order); err != nil {
		return nil, badRequest(`send {"reason":"…"}`, "%v", err)
	}
	if order.Reason == "" || len(order.Reason) > maxReason {
		return nil, badRequest("the reason stays, and everybody who asks for the claim sees it",
			"reason must have 1 to %d bytes", maxReason)
	}
	notice, err := a.erasureNotice(r.Context(), sigHash, order.Reason)
	if err != nil {
		return nil, err
	}
	if err := a.Store.EraseClaim(r.Context(), sigHash, order.Reason, notice); err != nil {
		return nil, err
	}
	id := "claim_" + hex.EncodeToString(sigHash[:])
	a.Logger.WarnContext(r.Context(), "claim erased", "claim", id, "reason", order.Reason)
	return map[string]string{"erased": id}, nil
}

// erasureNotice signs the notice of an erasure for other nodes, or returns nil for a node without a
// log.
func (a *API) erasureNotice(ctx context.Context, sigHash [32]byte, reason string) (*protocol.Erasure, error) {
	if a.SignErasure == nil || a.origin == "" {
		return nil, nil
	}
	record, err := a.Store.Claim(ctx, sigHash)
	if err != nil {
		return nil, err
	}
	claim, err := protocol.ParseClaim(record.Raw)
	if err != nil {
		return nil, err
	}
	notice, err := a.SignErasure(protocol.ErasureDraft{
		Node: a.Domain, Network: a.Origin.Network, Record: record.RecordHash, ClaimDomain: claim.Host(),
		Reason: reason, ErasedAt: a.Now(),
	})
	if refusal, ok := errors.AsType[*protocol.Error](err); ok {
		return nil, badRequest("the notice to other nodes holds the reason: plain text on one line",
			"the reason cannot be sent to other nodes: %s", refusal.Message)
	}
	return notice, err
}

// forget is POST /admin/domains/{domain}/forget. The domain's keys are looked up again the next
// time.
func (a *API) forget(r *http.Request) (any, error) {
	domain, err := domainOf(r.PathValue("domain"))
	if err != nil {
		return nil, err
	}
	a.Keys.Forget(domain)
	return map[string]string{"forgotten": domain}, nil
}

// peerOrder handles POST /admin/peers/{domain}/….
func (a *API) peerOrder(
	carryOut func(r *http.Request, domain string) (done string, err error),
) func(r *http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		domain, err := domainOf(r.PathValue("domain"))
		if err != nil {
			return nil, err
		}
		if a.Federation == nil {
			return nil, refuse(http.StatusNotFound, "give it a domain, and peers in its settings",
				"this node has no peers")
		}
		done, err := carryOut(r, domain)
		if errors.Is(err, peers.ErrUnknown) {
			return nil, refuse(http.StatusNotFound, "GET /peers lists them", "there is no such peer")
		}
		if err != nil {
			return nil, err
		}
		a.Logger.WarnContext(r.Context(), "operator request about a peer", "peer", domain, "done", done)
		return map[string]string{done: domain}, nil
	}
}

func (a *API) retryPeer(_ *http.Request, domain string) (string, error) {
	return "asked", a.Federation.Retry(domain)
}

func (a *API) blockPeer(r *http.Request, domain string) (string, error) {
	return "blocked", a.Federation.Block(r.Context(), domain)
}

func (a *API) unblockPeer(r *http.Request, domain string) (string, error) {
	return "unblocked", a.Federation.Unblock(r.Context(), domain)
}

func (a *API) logStatuses() []client.HeldLog {
	logs, _ := a.Store.LogStatuses(0, maxLogSeries)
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

func (a *API) peerStatuses() []peers.Status {
	return append([]peers.Status{}, a.peerList.now()...)
}
