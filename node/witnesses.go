package node

import (
	"context"
	"crypto/ed25519"
	"sync"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/base/wait"
	"mirnode/internal/logs/witnessing"
	"mirnode/translog"
)

// witnesses are the parts that deal with independent witnesses. They are nil without a policy.
type witnesses struct {
	policy    *translog.Policy
	client    *discovery.PeerClient
	collector *witnessing.Collector
}

// openWitnesses reads the witness policy. Nothing is sent yet.
func (p *parts) openWitnesses() (err error) {
	w, c := &p.witnesses, p.config
	if w.policy, err = c.WitnessPolicy(); err != nil || w.policy == nil {
		return err
	}
	lookups, err := c.DiscoveryConfig(p.logger)
	if err != nil {
		return err
	}
	source, err := c.PeerSource()
	if err != nil {
		return err
	}
	if w.client, err = discovery.NewPeerClient(lookups, discovery.PeerOptions{Source: source}); err != nil {
		return err
	}
	log, err := translog.NewVerifier(c.LogOrigin().String(), p.key.Public().(ed25519.PublicKey))
	if err != nil {
		return err
	}
	w.collector, err = witnessing.New(witnessing.Options{
		Store: p.store, Log: log, Policy: w.policy, Every: c.Witnesses.Every, HTTP: w.client, Now: p.now,
		Logger: p.logger.With("package", "witnessing"),
	})
	return err
}

// fetchWitnessedEvery is the longest time between two requests for a peer's witnessed checkpoint.
const fetchWitnessedEvery = time.Minute

// askWitnesses collects cosignatures of the local log and of the mirrors until ctx ends.
func (p *parts) askWitnesses(ctx context.Context) {
	w := &p.witnesses
	if w.collector == nil {
		return
	}
	defer w.client.CloseIdleConnections()
	var fetching sync.WaitGroup
	defer fetching.Wait()
	fetching.Go(func() {
		for wait.For(ctx, min(p.config.Witnesses.Every, fetchWitnessedEvery)) {
			p.observers.mirror.FetchWitnessed(ctx, w.policy)
		}
	})
	select {
	case <-ctx.Done():
	case <-p.federation.Confirmed(): // until then, the peers may still return the end of the log
		w.collector.Run(ctx)
	}
}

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
