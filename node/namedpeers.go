package node

import (
	"context"
	"errors"
	"slices"

	"mirnode/client"
	"mirnode/internal/serving/view"
	"mirnode/node/internal/peerlist"
)

// openPeerList adds the stored changes to the peers in the settings. It needs the journal of revocations.
func (p *parts) openPeerList(context.Context) (view.Part, error) {
	p.peerList.Read(p.revoking.journal)
	return view.Part{Jobs: []view.Job{{
		Failure: "a stored change to the peers cannot be applied",
		Step:    view.Every(refreshEvery, p.refreshPeerList), Delay: refreshEvery,
	}}}, nil
}

// refreshPeerList takes in the changes that the leader has made, or that a follower has returned after
// a restore.
func (p *parts) refreshPeerList(context.Context) (err error) {
	for _, change := range p.peerList.Read(p.revoking.journal) {
		switch {
		case p.federation == nil: // only the leader talks to peers
		case change.Named:
			err = errors.Join(err, p.federation.Registry().Add(change.Domain))
		default:
			err = errors.Join(err, p.federation.Registry().Remove(change.Domain))
		}
	}
	return err
}

// storePeer is [api.Options.StorePeer].
func (p *parts) storePeer(ctx context.Context, domain string, named bool) (bool, error) {
	othersDiffer := slices.ContainsFunc(p.followers(), func(f client.Follower) bool {
		return slices.Contains(f.Differs, "peers.domains")
	})
	return p.peerList.Store(ctx, p.revoking.journal, peerlist.Change{Domain: domain, Named: named}, othersDiffer)
}
