package operator

import (
	"errors"
	"net/http"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/peers"
	"mirnode/protocol"
)

type erasureOrder struct {
	Reason string `json:"reason"`
}

// erase is POST /admin/claims/{id}/erase.
func (a *API) erase(r *http.Request) (any, error) {
	sigHash, err := protocol.ParseClaimID(r.PathValue("claimId"))
	if err != nil {
		return nil, wire.BadRequest("a claim ID is claim_ and 64 hex digits", "this is not a claim ID")
	}
	body, err := operatorBody(r)
	if err != nil {
		return nil, err
	}
	var order erasureOrder
	if err := strictjson.Unmarshal(body, &order); err != nil {
		return nil, wire.BadRequest(`send {"reason":"…"}`, "%v", err)
	}
	id, err := a.Eraser.Erase(r.Context(), sigHash, order.Reason)
	return client.Erased{ID: id}, err
}

// forget is POST /admin/domains/{domain}/forget. The domain's keys are looked up again the next
// time.
func (a *API) forget(r *http.Request) (any, error) {
	domain, err := wire.DomainOf(r.PathValue("domain"))
	if err != nil {
		return nil, err
	}
	a.Keys.Forget(domain)
	if a.ForgetAtFollowers != nil {
		err = a.ForgetAtFollowers(r.Context(), domain)
	}
	return client.Forgotten{Domain: domain}, err
}

// peerOrder handles POST /admin/peers/{domain}/…. what names the order in the log.
func (a *API) peerOrder(
	what string, carryOut func(r *http.Request, domain string) (client.PeerOrder, error),
) orderHandler {
	return func(r *http.Request) (any, error) {
		domain, err := wire.DomainOf(r.PathValue("domain"))
		if err != nil {
			return nil, err
		}
		if a.Federation == nil {
			return nil, wire.Refuse(http.StatusNotFound, "give the node a domain and peers in its settings; to "+
				"refuse the claims of a domain, use `mir admin block`",
				"this node has no peers")
		}
		done, err := carryOut(r, domain)
		a.Peers.Forget() // the operator may ask for the status next
		if errors.Is(err, peers.ErrUnknown) {
			return nil, wire.Refuse(http.StatusNotFound, "GET /peers lists them", "there is no such peer")
		}
		if err != nil {
			return nil, err
		}
		a.Logger.WarnContext(r.Context(), "operator request about a peer", "peer", domain, "done", what)
		return done, nil
	}
}

func (a *API) retryPeer(_ *http.Request, domain string) (client.PeerOrder, error) {
	return client.PeerOrder{Asked: domain}, a.Federation.Retry(domain)
}

func (a *API) blockPeer(r *http.Request, domain string) (client.PeerOrder, error) {
	note := a.unlessPeer(domain)
	return client.PeerOrder{Blocked: domain, Note: note}, a.Federation.Block(r.Context(), domain)
}

func (a *API) unblockPeer(r *http.Request, domain string) (client.PeerOrder, error) {
	return client.PeerOrder{Unblocked: domain}, a.Federation.Unblock(r.Context(), domain)
}

func (a *API) addPeer(r *http.Request, domain string) (client.PeerOrder, error) {
	if err := a.AddPeer(domain); err != nil {
		return client.PeerOrder{}, wire.Refuse(http.StatusConflict, "check peers.block and peers.max, and `mir admin "+
			"peer unblock`", "%s cannot be a peer: %v", domain, err)
	}
	stored, err := a.StorePeer(r.Context(), domain, true)
	return client.PeerOrder{Added: domain, Stored: stored}, err
}

func (a *API) removePeer(r *http.Request, domain string) (client.PeerOrder, error) {
	if err := a.RemovePeer(domain); err != nil {
		return client.PeerOrder{}, wire.Refuse(http.StatusConflict, "delete its address from peers.addresses, and "+
			"restart the node", "%s cannot be removed: %v", domain, err)
	}
	stored, err := a.StorePeer(r.Context(), domain, false)
	return client.PeerOrder{Removed: domain, Stored: stored}, err
}
