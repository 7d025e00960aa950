package node

import (
	"context"
	"crypto/ed25519"

	"mirnode/internal/serving/logs/publication"
	"mirnode/internal/serving/view"
	"mirnode/translog"
)

// openPublication watches whether other nodes get this node's records.
func (p *parts) openPublication(context.Context) (view.Part, error) {
	origin := p.config.LogOrigin()
	key, err := translog.NewVerifier(origin.String(), p.key.Public().(ed25519.PublicKey))
	if err != nil {
		return view.Part{}, err
	}
	p.publication = publication.New(publication.Options{
		Origin: origin, Key: key, Store: p.store, Registry: p.federation.Registry(), Client: p.peerClient,
		Logger: p.logger.With("package", "publication"),
	})
	return view.Part{Jobs: []view.Job{{Step: view.Once(p.publication.Run)}}}, nil
}
