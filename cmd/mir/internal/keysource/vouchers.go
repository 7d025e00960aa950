package keysource

import (
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"time"

	"github.com/spf13/cobra"
	sumdb "golang.org/x/mod/sumdb/note"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/discovery"
	"mirnode/internal/format/loglist"
	"mirnode/protocol"
	"mirnode/translog"
	"mirnode/verifier"
)

const (
	flagVouchedBy = "vouched-by"
	// voucherTimeout bounds reading one node's list, or comparing two checkpoints.
	voucherTimeout = 20 * time.Second
)

// AddVoucherFlag gives a command the flag that names the nodes which vouch for a retired key.
func AddVoucherFlag(cmd *cobra.Command) {
	cmd.Flags().StringArray(flagVouchedBy, nil, "domain of a node that you trust to vouch for a log whose key is no "+
		"longer published; may be repeated, and then all of them must vouch. Default: the log's own node")
	cmd.MarkFlagsMutuallyExclusive(flagVouchedBy, cli.FlagLogKey)
}

// Vouchers asks nodes about logs whose key is no longer published. It asks the nodes that the user
// named, or else the log's own node. It is safe for concurrent use.
type Vouchers struct {
	named  []string
	live   *discovery.Discoverer
	client *discovery.PeerClient

	turn  chan struct{}       // a lock that is held across requests, where a mutex would stop a test's clock
	nodes map[string]*voucher // guarded by turn; by domain
}

// voucher is a node with its verified list, or the reason why there is none.
type voucher struct {
	url  string
	logs []loglist.Log
	err  error
}

// newVouchers reads the flags. It sends nothing.
func newVouchers(cmd *cobra.Command, live *discovery.Discoverer) (*Vouchers, error) {
	v := &Vouchers{live: live, turn: make(chan struct{}, 1), nodes: make(map[string]*voucher)}
	names, _ := cmd.Flags().GetStringArray(flagVouchedBy) // a command without the flag names nobody
	for _, name := range names {
		domain, err := protocol.ParseDomain(name)
		if err != nil {
			return nil, cli.AboutFlag(flagVouchedBy, name, err)
		}
		v.named = append(v.named, domain)
	}
	config, err := cli.DiscoveryConfig(cmd)
	if err != nil {
		return nil, err
	}
	v.client, err = discovery.NewPeerClient(config, discovery.PeerOptions{})
	return v, err
}

// asked returns the nodes that must vouch for the logs of a domain.
func (v *Vouchers) asked(domain string) []string {
	if len(v.named) > 0 {
		return v.named
	}
	return []string{domain}
}

// Keys returns the keys of a domain's logs that all vouchers list. The error says that a named node
// cannot be asked.
func (v *Vouchers) Keys(ctx context.Context, domain string) (keys []ed25519.PublicKey, _ error) {
	for i, name := range v.asked(domain) {
		node := v.node(ctx, name)
		if node.err != nil && len(v.named) > 0 {
			return nil, cannotAsk(name, node.err)
		}
		var listed []ed25519.PublicKey
		for _, l := range node.logs {
			same := func(key ed25519.PublicKey) bool { return key.Equal(l.Key) }
			if l.Origin.Domain == domain && (i == 0 || slices.ContainsFunc(keys, same)) {
				listed = append(listed, l.Key)
			}
		}
		keys = listed
	}
	return keys, nil
}

// Vouchers returns the vouchers' domains if all of them hold a history that includes the checkpoint,
// under the key that signed it. Otherwise it returns none. The error says that one cannot be asked.
func (v *Vouchers) Vouchers(ctx context.Context, key ed25519.PublicKey, c translog.Checkpoint) ([]string, error) {
	origin, err := protocol.ParseOrigin(c.Origin)
	if err != nil {
		return nil, err
	}
	for _, name := range v.asked(origin.Domain) {
		node := v.node(ctx, name)
		i := slices.IndexFunc(node.logs, func(l loglist.Log) bool { return l.Origin == origin && l.Key.Equal(key) })
		if i < 0 {
			return nil, nil
		}
		tiles := loglist.Tiles{Origin: origin, Get: func(ctx context.Context, path string) ([]byte, error) {
			return v.get(ctx, node.url+path, translog.TileWidth*translog.HashSize)
		}}
		bounded, cancel := context.WithTimeout(ctx, voucherTimeout)
		included, err := node.logs[i].Includes(bounded, tiles, c)
		cancel()
		if err != nil {
			return nil, cannotAsk(name, err)
		}
		if !included {
			return nil, nil
		}
	}
	return v.asked(origin.Domain), nil
}

func cannotAsk(domain string, err error) error {
	return cli.Unreachable(fmt.Errorf("the node of %s cannot be asked to vouch for the log: %s", domain, err.Error()))
}

// node returns a node's list, which it reads once.
func (v *Vouchers) node(ctx context.Context, domain string) *voucher {
	v.turn <- struct{}{}
	defer func() { <-v.turn }()
	if v.nodes[domain] == nil {
		ctx, cancel := context.WithTimeout(ctx, voucherTimeout)
		defer cancel()
		node := new(voucher)
		var urls []string
		urls, node.err = v.client.NodeURLs(ctx, domain)
		var failed error // at the best URL
		for _, url := range urls {
			if node.err = v.read(ctx, domain, url, node); node.err == nil {
				break
			}
			if failed == nil {
				failed = node.err
			}
			node.err = failed
		}
		v.nodes[domain] = node
	}
	return v.nodes[domain]
}

// read verifies the descriptor at a URL with a key that the domain publishes, and then the list of
// the node that it describes.
func (v *Vouchers) read(ctx context.Context, domain, url string, node *voucher) error {
	document, err := v.get(ctx, url, protocol.MaxStatementBytes)
	if err != nil {
		return err
	}
	d, err := protocol.ParseDescriptor(document)
	if err != nil {
		return err
	}
	if d.Domain != domain || !d.Valid(time.Now()) {
		return errors.New("its descriptor has expired, or belongs to another domain")
	}
	verdict, err := verifier.New(v.live, verifier.Options{}).VerifyStatement(ctx, d)
	if err != nil {
		return err
	}
	if !verdict.Accepted() {
		return errors.New("its descriptor is not signed by its domain: " + verdict.Reason)
	}
	signed, err := v.get(ctx, d.URL+loglist.Path, loglist.MaxBytes)
	if err != nil {
		return err
	}
	node.url = d.URL
	node.logs, err = loglist.Open(signed, d.Origin, d.LogKey)
	return err
}

func (v *Vouchers) get(ctx context.Context, url string, limit int64) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, err
	}
	answer, err := v.client.Do(request, limit)
	if err != nil {
		return nil, errors.New(discovery.Explain(err))
	}
	defer func() { _ = answer.Body.Close() }() // it was only read
	if answer.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s answered with status %d", url, answer.StatusCode)
	}
	return io.ReadAll(answer.Body)
}

// verifyRetired is Verify for a checkpoint that no published key signed. It returns refusal unless
// the vouchers vouch for the checkpoint.
func (k *LogKeys) verifyRetired(
	ctx context.Context, origin string, signed []byte, refusal error,
) (LogKey, sumdb.Verifier, translog.Checkpoint, error) {
	none := func(err error) (LogKey, sumdb.Verifier, translog.Checkpoint, error) {
		return LogKey{}, nil, translog.Checkpoint{}, err
	}
	parsed, err := protocol.ParseOrigin(origin)
	if k.Vouchers == nil || err != nil {
		return none(refusal)
	}
	keys, err := k.Vouchers.Keys(ctx, parsed.Domain)
	if err != nil {
		return none(err)
	}
	for _, key := range keys {
		v, err := translog.NewVerifier(origin, key)
		if err != nil {
			return none(err)
		}
		checkpoint, err := translog.ParseCheckpoint(signed, v)
		if err != nil {
			continue
		}
		vouchers, err := k.Vouchers.Vouchers(ctx, key, checkpoint)
		if err != nil {
			return none(err)
		}
		if len(vouchers) == 0 {
			refusal = &cli.Rejection{
				Fault:   "key",
				Message: "this key is no longer published, and nobody vouches for this part of " + origin,
				Hint:    "The entry may never have reached other nodes, or somebody else may have the key.",
			}
			continue
		}
		found := logKey(origin, key)[0]
		found.domain, found.VouchedBy = parsed.Domain, vouchers
		return found, v, checkpoint, nil
	}
	return none(refusal)
}
