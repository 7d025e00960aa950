package bench

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/node"
)

// wholeNode is a node with all its parts, as `mir node` assembles it. It runs in the benchmark's own
// process, like the systems that it is compared with, so that profiles include it.
type wholeNode struct {
	*contender
	public   *client.Client
	operator *client.Operator
	close    func() error
}

// storeDir returns the folder in which the node of that name has its store.
func (w *suite) storeDir(name string) string { return filepath.Join(w.dir, name, "store") }

// startNode starts a node, and waits until it has caught up with whatever its store holds. The node has
// the default settings, apart from rate limits and the given ones, which have the form KEY=VALUE.
func (w *suite) startNode(ctx context.Context, name string, settings ...string) (_ *wholeNode, err error) {
	config, err := w.nodeSettings(name, settings)
	if err != nil {
		return nil, err
	}
	opened, err := node.New(ctx, config, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	running, stop := context.WithCancel(ctx)
	ended := make(chan error, 1)
	go func() { ended <- opened.Run(running) }()
	n := &wholeNode{contender: contenderOf(cluster.Node{URL: opened.URL(), Operator: opened.Operator()}, name)}
	n.close = func() error {
		stop()
		return <-ended
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, n.close())
		}
	}()
	if n.public, err = client.New(opened.URL(), client.Options{Patience: client.NoRetries}); err != nil {
		return nil, err
	}
	if n.operator, err = client.NewOperator(opened.Operator(), client.Options{Patience: client.NoRetries}); err != nil {
		return nil, err
	}
	if err := ready(ctx, []*client.Client{n.public}); err != nil {
		return nil, err
	}
	if err := n.learnKeys(ctx, w.corpus); err != nil {
		return nil, err
	}
	_, err = awaitIdle(ctx, os.Getpid())
	return n, err
}

// withNode runs the node of that name while use runs.
func (w *suite) withNode(ctx context.Context, name string, use func(*wholeNode) error, settings ...string) error {
	n, err := w.startNode(ctx, name, settings...)
	if err != nil {
		return err
	}
	return errors.Join(use(n), n.close())
}

func (w *suite) nodeSettings(name string, further []string) (node.Config, error) {
	if err := w.startNames(); err != nil {
		return node.Config{}, err
	}
	settings := []string{
		"domain=" + benchOrigin().Domain,
		"data_dir=" + filepath.Join(w.dir, name),
		"node_key=" + w.nodeKeyFile(),
		"listen=127.0.0.1:0",
		"operator_listen=127.0.0.1:0",
		"discovery.resolvers=udp://" + w.names.DNS().String(),
		"discovery.allow_ranges=" + netip.PrefixFrom(w.names.WellKnown().Addr(), 32).String(),
		"discovery.extra_ca_file=" + w.names.CAFile(),
		"discovery.min_ttl=1h",
		fmt.Sprintf("discovery.well_known_port=%d", w.names.WellKnown().Port()),
		"limits.exempt_domains=example.com",
		"limits.connections_per_client=0",
	}
	for _, limit := range []string{"read", "submit", "verify", "lookup", "domain", "assertion_lookup"} {
		settings = append(settings, "limits."+limit+"_per_second=0")
	}
	flags := make(map[string][]string)
	for _, setting := range append(settings, further...) {
		key, value, _ := strings.Cut(setting, "=")
		flags[key] = []string{value}
	}
	return node.Load(node.Sources{Flags: flags})
}

func (w *suite) nodeKeyFile() string { return filepath.Join(w.dir, "node-key.pem") }

// startNames starts the DNS and HTTPS servers that publish the keys of the node and of the corpus,
// unless they are running already. Their folder is w.dir.
func (w *suite) startNames() (err error) {
	if w.names != nil {
		return nil
	}
	if w.names, err = cluster.OpenNames(cluster.NamesOptions{Dir: w.dir}); err != nil {
		return err
	}
	if err := pemfile.WriteKey(w.nodeKeyFile(), nodeKey()); err != nil {
		return err
	}
	return cluster.UpdatePublished(w.dir, func(p *cluster.Published) error {
		publishKey(p, benchOrigin().Domain, nodeKey())
		return w.corpus.publish(p)
	})
}

// learnKeys has the node find the keys of the corpus, which a node in service has long known.
func (n *wholeNode) learnKeys(ctx context.Context, c *corpus) error {
	for d := range c.keys {
		if _, err := n.public.DomainKeys(ctx, c.domain(d), ""); err != nil {
			return err
		}
	}
	return nil
}
