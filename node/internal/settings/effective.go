package settings

import (
	"context"
	"fmt"
	"net/netip"
	"time"

	"mirnode/node/internal/server"
)

// Effective derives from a validated Config what the parts of a node need. Its methods fill in the
// defaults that depend on other settings, and read the files that settings name.
//
// They are not methods of Config because package node exports that type, so every method of Config
// is a promise to other programs.
type Effective struct {
	*Config
	// MayContact is asked before each connection of a client that is made from [Effective.DiscoveryConfig],
	// and an error prevents the connection. It may be nil.
	MayContact func(context.Context) error
}

func (c *Config) effective() Effective { return Effective{Config: c} }

// Now returns the node's time, which is the machine's time shifted by clock_offset.
func (c Effective) Now() time.Time {
	now := time.Now().Add(c.ClockOffset)
	if c.Domain == "" {
		// The monotonic clock stands still while a laptop sleeps, so a mirror would think itself current.
		return now.Round(0)
	}
	return now
}

// Proxies returns the address ranges of trusted_proxies.
func (c Effective) Proxies() ([]netip.Prefix, error) {
	proxies, err := prefixes(c.TrustedProxies)
	if err != nil {
		return nil, fmt.Errorf("trusted_proxies: %w", err)
	}
	return proxies, nil
}

// Listeners returns the addresses and limits of the listeners, with the token for metrics.
func (c Effective) Listeners() (server.Options, error) {
	proxies, err := c.Proxies()
	if err != nil {
		return server.Options{}, err
	}
	token, err := c.Metrics.token()
	if err != nil {
		return server.Options{}, err
	}
	return server.Options{
		Public: c.Listen, Operator: c.OperatorListen,
		Metrics: c.Metrics.Listen, MetricsToken: c.Metrics.rotating(token),
		MetricsInClear: onLoopback(c.Metrics.Listen),
		Connections:    c.Limits.Connections, ConnectionsPerClient: c.Limits.ConnectionsPerClient, Proxies: proxies,
		ClockOffset: c.ClockOffset, LogClients: c.Log.Clients,
	}, nil
}
