package settings

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/http"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/base/pemfile"
	"mirnode/internal/serving/logs/sole"
	"mirnode/protocol"
	"mirnode/translog"
)

// DiscoveryConfig returns the settings of key look-ups, with the authorities of extra_ca_file.
func (c Effective) DiscoveryConfig(logger *slog.Logger) (discovery.Config, error) {
	d := &c.Discovery
	ranges, err := prefixes(d.AllowRanges)
	if err != nil {
		return discovery.Config{}, fmt.Errorf("discovery.allow_ranges: %w", err)
	}
	authorities, err := pemfile.ReadCertificates(d.ExtraCAFile)
	if err != nil {
		return discovery.Config{}, fmt.Errorf("discovery.extra_ca_file: %w", err)
	}
	config := discovery.Config{
		Resolvers: d.Resolvers, AllowRanges: ranges, ExtraCAs: authorities, WellKnownPort: d.WellKnownPort,
		MinTTL: d.MinTTL, MaxTTL: d.MaxTTL, DefaultTTL: d.DefaultTTL, NegativeTTL: d.NegativeTTL,
		FailureTTL: d.FailureTTL, Timeout: d.Timeout,
		RefetchAge: d.RefetchAge, RefetchEvery: d.RefetchEvery, RefetchBurst: d.RefetchBurst,
		CacheDomains: d.CacheDomains, MaxLookups: d.MaxLookups, MaxWaiting: d.MaxWaiting,
		OwnDomains: append(slices.Collect(maps.Keys(c.Publish)), c.Domain),
		Now:        c.Now, Logger: logger.With("package", "discovery"),
	}
	if c.MayContact != nil || d.UseProxy {
		config.Proxy = c.chooseProxy
	}
	return config, nil
}

// DiscoveryHooks connect discovery to a node's history of keys, as in [discovery.Config]. All may be nil.
type DiscoveryHooks struct {
	Observed func(*discovery.Report)
	SeenIn   func(ctx context.Context, domain, fingerprint string) []protocol.Channel
	Memory   discovery.Memory
}

// NewDiscoverer opens discovery. All settings but the resolvers are checked already.
func (c Effective) NewDiscoverer(logger *slog.Logger, hooks DiscoveryHooks) (*discovery.Discoverer, error) {
	config, err := c.DiscoveryConfig(logger)
	if err != nil {
		return nil, err
	}
	config.Observed, config.SeenIn = hooks.Observed, hooks.SeenIn
	config.Memory = hooks.Memory
	discoverer, err := discovery.New(config)
	if err == nil {
		return discoverer, nil
	}
	if cause := errors.Unwrap(err); cause != nil {
		err = cause // without the package's name, since the setting's name is added
	}
	return nil, fmt.Errorf("discovery.resolvers: %w", err)
}

// LookUpOwn returns what the node's domain publishes now, as the node would find it.
func (c *Config) LookUpOwn(ctx context.Context) (*discovery.Report, error) {
	discoverer, err := c.effective().NewDiscoverer(slog.New(slog.DiscardHandler), DiscoveryHooks{})
	if err != nil {
		return nil, err
	}
	report, err := discoverer.Keys(ctx, c.Domain)
	return report, errors.Join(err, discoverer.Close())
}

// reachTimeout bounds ReachOwn and ChallengeOwn.
const reachTimeout = 5 * time.Second

// ReachOwn asks the node's public address whether it is alive, as a peer would. It returns that address,
// and an error in words for the operator if the node does not answer there.
func (c *Config) ReachOwn(ctx context.Context) (address string, _ error) {
	address = c.effective().OwnURL()
	outside, err := c.effective().NewOutside(slog.New(slog.DiscardHandler))
	if err != nil {
		return address, err
	}
	defer outside.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	_, status, err := outside.Document(ctx, address+"/healthz")
	switch {
	case err != nil:
		return address, errors.New(discovery.Explain(err))
	case status != http.StatusOK:
		return address, fmt.Errorf("it answers with status %d", status)
	}
	return address, nil
}

// ChallengeOwn asks the public address of a running node to sign a fresh challenge. address and logKey are
// Machine.Address and Node.Log.Key of that node's status. Unlike ReachOwn, it returns nil only if that very process
// has answered. The error is in words for the operator.
func (c *Config) ChallengeOwn(ctx context.Context, address *client.OwnAddress, logKey string) error {
	_, key, err := translog.ParseVerifierKey(logKey)
	if err != nil {
		return err
	}
	outside, err := c.effective().NewOutside(slog.New(slog.DiscardHandler))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	return sole.Reach(ctx, sole.Through(outside), address.URL, key, address.Process)
}

// NewOutside returns a client for other machines that obeys the settings of key look-ups.
func (c Effective) NewOutside(logger *slog.Logger) (*discovery.PeerClient, error) {
	config, err := c.DiscoveryConfig(logger)
	if err != nil {
		return nil, err
	}
	return discovery.NewPeerClient(config, discovery.PeerOptions{})
}
