package bench

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/base/masterkey"
	"mirnode/store/kv/postgres"
)

// The files on a shop's desk.
const (
	shopKeyFile    = "events.key"
	shopExportFile = "orders.csv"
)

// shop is a partner that sends its exports with the command, to a node that serves nobody else.
type shop struct {
	*desk
	partner    *partner
	node       cluster.Node
	operator   *client.Operator
	visibility string
	database   string // the URL of the node's schema, or "" for files
}

// openShop starts a build's node, and sets up a shop that can send events. The node has no rate limits
// unless their flags are given. The caller closes the shop.
func (w *suite) openShop(ctx context.Context, b build, store, visibility string, limits ...string) (*shop, error) {
	if len(limits) == 0 {
		limits = []string{noStorageBudget, "--limits-domain-per-second=0", "--limits-lookup-per-second=0"}
	}
	return w.openShopWith(ctx, b, store, visibility, limits, w.loneHome)
}

// startHome starts a cluster in a folder of that name. Its last node is a shop's home, and gets the flags.
type startHome func(ctx context.Context, name, program string, flags []string) (*cluster.Cluster, error)

func (w *suite) loneHome(ctx context.Context, name, program string, flags []string) (*cluster.Cluster, error) {
	return w.federationOf(ctx, name, program, 1, flags...)
}

// homeBehindPeer starts a peer with default limits, and then the home. If there is another build, the peer runs
// that, and the home is the running program.
func (w *suite) homeBehindPeer(ctx context.Context, name, program string, flags []string) (*cluster.Cluster, error) {
	o := cluster.Options{
		Dir: filepath.Join(w.dir, name), Nodes: 2, Program: program,
		Flags: func(i int) []string { return append(keysForAnHour(), [][]string{defaultLimits(), flags}[i]...) },
	}
	if w.Against != "" {
		o.Program, o.ProgramNodes = w.Against, 1
	}
	return startCluster(ctx, o)
}

func (w *suite) openShopWith(
	ctx context.Context, b build, store, visibility string, limits []string, start startHome,
) (_ *shop, err error) {
	name := b.folder + "-shop"
	s := &shop{visibility: visibility}
	if s.desk, err = w.newDesk(name, b.program); err != nil {
		return nil, err
	}
	flags := append([]string{"--discovery-refetch-age=10ms", "--discovery-refetch-every=10ms"}, limits...)
	if store == StorePostgres {
		if s.database, err = newSchema(w.Database); err != nil {
			return nil, err
		}
		keyFile := filepath.Join(s.dir, "master.key")
		if _, err := masterkey.Read(keyFile, true); err != nil {
			return nil, err
		}
		flags = append(flags, "--store-url="+s.database, "--accounts-key-file="+keyFile)
	}
	if s.cluster, err = start(ctx, name, s.program, flags); err != nil {
		return nil, err
	}
	if err := s.register(ctx); err != nil {
		return nil, errors.Join(err, s.close())
	}
	return s, nil
}

// register creates the shop's issuer, with a domain, a key that signs events, and an API key.
func (s *shop) register(ctx context.Context) (err error) {
	state := s.cluster.State()
	s.node = state.Nodes[len(state.Nodes)-1]
	if s.operator, err = client.NewOperator(s.node.Operator, client.Options{Patience: client.NoRetries}); err != nil {
		return err
	}
	home, err := client.New(s.node.URL, client.Options{Patience: client.NoRetries})
	if err != nil {
		return err
	}
	if s.partner, err = newPartner(ctx, s.operator, home, state.Dir, "shop.example.com"); err != nil {
		return err
	}
	if err := s.partner.enableEvents(ctx, s.visibility); err != nil {
		return err
	}
	apiKey, err := s.partner.keyFor(ctx, "events")
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(s.dir, shopKeyFile), []byte(apiKey), 0o600)
}

// moveTo verifies another domain, for which the node signs the shop's events from then on.
func (s *shop) moveTo(ctx context.Context, domain string) error {
	s.partner.domain = domain
	if err := s.partner.verifyDomain(ctx); err != nil {
		return err
	}
	return s.partner.enableEvents(ctx, s.visibility)
}

// close stops the node and deletes its data, so that the next shop can have the same folders.
func (s *shop) close() error {
	dir := s.cluster.State().Dir
	err := errors.Join(s.cluster.Close(), os.RemoveAll(dir), os.RemoveAll(s.dir))
	if s.database == "" {
		return err
	}
	server, openErr := postgres.Open(s.database, postgres.Options{})
	if openErr != nil {
		return errors.Join(err, openErr)
	}
	defer server.Close()
	return errors.Join(err, clearSchema(server))
}

// sendCost is what the sending of one export has cost.
type sendCost struct {
	rows    int
	logged  int           // the number of new entries in the node's log
	took    time.Duration // until the command ended
	busy    time.Duration // the node's processor time, or 0 if that is unknown
	bytes   int64         // the growth of the store
	written int64         // what the node has written to its files and sockets, or 0 if that is unknown
}

// send sends an export with the command. The cost includes the work that the node has put off.
func (s *shop) send(ctx context.Context, orders []order) (sendCost, error) {
	if err := os.WriteFile(filepath.Join(s.dir, shopExportFile), exportOf(orders), 0o600); err != nil {
		return sendCost{}, err
	}
	before, err := s.operator.Status(ctx)
	if err != nil {
		return sendCost{}, err
	}
	busyBefore, writtenBefore := processorTime(s.node.PID), bytesWritten(s.node.PID)
	_, used, err := s.run(ctx, "events", "send", shopExportFile, "--node", s.node.URL, "--api-key-file", shopKeyFile)
	if err != nil {
		return sendCost{}, err
	}
	if _, err := awaitIdle(ctx, s.node.PID); err != nil {
		return sendCost{}, err
	}
	spent := sendCost{rows: len(orders), took: used.took, written: bytesWritten(s.node.PID) - writtenBefore}
	if busy := processorTime(s.node.PID); busy > 0 {
		spent.busy = max(busy-busyBefore, tick) // a tiny export can end between two ticks
	}
	after, err := s.operator.Status(ctx)
	if err != nil {
		return sendCost{}, err
	}
	spent.logged = ownEntries(after.Logs) - ownEntries(before.Logs)
	spent.bytes = after.Store.LogBytes + after.Store.IndexBytes - before.Store.LogBytes - before.Store.IndexBytes
	return spent, nil
}

// ownEntries returns the number of entries in the logs of the node itself.
func ownEntries(logs []client.HeldLog) (entries int) {
	for _, log := range logs {
		if log.Own {
			entries += int(log.Size)
		}
	}
	return entries
}

// sendStoring sends an export, and fails unless the node's new entries fit so many new events.
func (s *shop) sendStoring(ctx context.Context, orders []order, want int) (sendCost, error) {
	const ownRecords = 5 // the node may log a few records of its own, such as the observation of a key
	least := want
	if s.visibility == privateEvents { // those of one request share an entry, except in earlier releases
		least = (want + client.MaxBatch - 1) / client.MaxBatch
	}
	spent, err := s.send(ctx, orders)
	if err == nil && (spent.logged < least || spent.logged > want+ownRecords) {
		err = fmt.Errorf("the node has logged %d entries for %d rows, of which %d were new",
			spent.logged, spent.rows, want)
	}
	return spent, err
}
