package node

import (
	"context"
	"crypto/ed25519"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/serving/logs/witnessing"
	"mirnode/internal/serving/view"
	"mirnode/translog"
)

// witnesses are the parts that deal with independent witnesses. They are nil without a policy.
type witnesses struct {
	policy    *translog.Policy
	client    *discovery.PeerClient
	collector *witnessing.Collector
}

// openWitnesses reads the witness policy, and collects cosignatures of the local log and of the mirrors.
func (p *parts) openWitnesses(context.Context) (_ view.Part, err error) {
	w, c := &p.witnesses, p.config
	if w.policy, err = c.WitnessPolicy(); err != nil || w.policy == nil {
		return view.Part{}, err
	}
	lookups, err := c.DiscoveryConfig(p.logger)
	if err != nil {
		return view.Part{}, err
	}
	source, err := c.PeerSource()
	if err != nil {
		return view.Part{}, err
	}
	if w.client, err = discovery.NewPeerClient(lookups, discovery.PeerOptions{Source: source}); err != nil {
		return view.Part{}, err
	}
	log, err := translog.NewVerifier(c.LogOrigin().String(), p.key.Public().(ed25519.PublicKey))
	if err != nil {
		return view.Part{}, err
	}
	w.collector, err = witnessing.New(witnessing.Options{
		Store: p.store, Log: log, Policy: w.policy, Every: c.Witnesses.Every, HTTP: w.client, Now: p.now,
		Logger: p.logger.With("package", "witnessing"),
	})
	if err != nil {
		return view.Part{}, err
	}
	fetch := func(ctx context.Context) { p.observers.mirror.FetchWitnessed(ctx, w.policy) }
	every := min(c.Witnesses.Every, fetchWitnessedEvery)
	return view.Part{
		Jobs: []view.Job{
			w.collector.Job(p.federation.Confirmed()),
			{Step: view.Every(every, view.Infallible(fetch)), Delay: every},
		},
		Close: func() error {
			w.client.CloseIdleConnections()
			return nil
		},
	}, nil
}

// fetchWitnessedEvery is the longest time between two requests for a peer's witnessed checkpoint.
const fetchWitnessedEvery = time.Minute

// addCheck has /readyz report an alarm. The node stays ready, because an alarm proves nothing.
func (w *witnesses) addCheck(o *api.Options) {
	if w.collector != nil {
		o.Checks = append(o.Checks, api.Check{
			Name: "witnesses", Ready: func(context.Context) error { return nil }, Doubt: w.collector.Alarm,
		})
	}
}

func (w *witnesses) status() []client.WitnessStatus {
	if w.collector == nil {
		return nil
	}
	return w.collector.Status()
}
