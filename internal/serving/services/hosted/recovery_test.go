package hosted_test

import (
	"context"
	"slices"
	"testing"
	"testing/synctest"

	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// homeNode has a node's store and hosted issuers. It must be in a synctest bubble.
type homeNode struct {
	store  *store.Store
	hosted *hosted.Issuers
	stop   func()
}

// startHome opens both, like a start of the node with this epoch of its log.
func startHome(t *testing.T, dir string, epoch int) *homeNode {
	t.Helper()
	dns, n := newFakes(t), new(homeNode)
	origin := protocol.Origin{Domain: home, Network: protocol.Development, Epoch: epoch}
	signer, err := translog.NewSigner(origin.String(), nodeKey)
	if err != nil {
		t.Fatal(err)
	}
	var directory *issuers.Directory
	n.store, err = store.Open(dir, store.Options{Log: &store.LogOptions{Origin: origin, Signer: signer},
		Learned: func(r protocol.Record) {
			directory.Learned(r)
			if n.hosted != nil {
				n.hosted.Learned(r)
			}
		}})
	if err != nil {
		t.Fatal(err)
	}
	if directory, err = issuers.New(issuers.Options{Store: n.store, DNS: dns, Keys: dns, Home: home}); err != nil {
		t.Fatal(err)
	}
	n.hosted, err = hosted.New(t.Context(), hosted.Options{
		Store: n.store, Directory: directory, DNS: dns, Home: home, Network: protocol.Development,
		Sign: func(d protocol.IssuerDraft) (*protocol.Issuer, error) { return d.Sign(nodeKey) },
	})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := n.hosted.Run(ctx); err != nil {
			t.Error(err)
		}
	}()
	n.stop = func() {
		cancel()
		<-done
		if err := n.store.Close(); err != nil {
			t.Error(err)
		}
	}
	return n
}

// listed returns the IDs that the operator sees.
func (n *homeNode) listed(t *testing.T) (ids []string) {
	t.Helper()
	synctest.Wait()
	page, err := n.hosted.List(t.Context(), "", hosted.MaxPage)
	if err != nil {
		t.Fatal(err)
	}
	for i := range page {
		ids = append(ids, page[i].Record.ID)
	}
	return ids
}

// Issuers whose documents were lost are found in the log, and listed after each start.
func TestIssuerWithoutDocument(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		n := startHome(t, dir, 1)
		synctest.Wait() // otherwise the first search could pass the new records, and no later one would read them
		var ids []string
		for _, name := range []string{"News", "Museum", "Archive"} {
			id, _ := create(t, n.hosted, name)
			ids = append(ids, id)
		}
		slices.Sort(ids)
		lose := func(space string) {
			all, err := n.store.State(space)
			if err != nil {
				t.Fatal(err)
			}
			for key := range all {
				if err := n.store.PutState(t.Context(), space, key, nil); err != nil {
					t.Fatal(err)
				}
			}
		}
		lose("accounts")
		n.stop()
		for start := range 2 { // at the second start there are documents
			n = startHome(t, dir, 1)
			if got := n.listed(t); !slices.Equal(got, ids) {
				t.Errorf("start %d: %v, want %v", start, got, ids)
			}
			n.stop()
		}
	})
}

// Peers return the log while the node runs. An issuer is listed as soon as its record is held.
func TestIssuerRestoredByPeers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		n := startHome(t, t.TempDir(), 1)
		synctest.Wait()
		record, err := protocol.IssuerDraft{
			Home: home, Nonce: "0123456789abcdef0123456789abcdef", Network: protocol.Development, Name: "News",
			Status:   protocol.IssuerUnverified,
			Sequence: 1, Issued: now(),
		}.Sign(nodeKey)
		if err != nil {
			t.Fatal(err)
		}
		if _, err := n.store.AppendStatement(t.Context(), record); err != nil {
			t.Fatal(err)
		}
		if got := n.listed(t); !slices.Equal(got, []string{record.ID}) {
			t.Errorf("%v, want %s", got, record.ID)
		}
		n.stop()
	})
}

// With a new epoch of the log, each issuer's latest record is appended to it once. A node that
// never sees the old log gets the issuer from the new one.
func TestNewEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		n := startHome(t, dir, 1)
		id, _ := create(t, n.hosted, "News")
		if _, err := n.hosted.SetName(t.Context(), id, "Harbour News"); err != nil {
			t.Fatal(err)
		}
		n.stop()
		for range 2 {
			n = startHome(t, dir, 2)
			n.listed(t)
			issuer, record, err := n.store.Issuer(t.Context(), id)
			if err != nil || !record.Own || issuer.Name != "Harbour News" || issuer.Sequence != 2 {
				t.Errorf("%+v, own: %v, %v", issuer, record.Own, err)
			}
			origin := protocol.Origin{Domain: home, Network: protocol.Development, Epoch: 2}.String()
			log, _ := n.store.LogStatus(origin)
			entries, err := n.store.Entries(t.Context(), origin, 0, log.Size)
			if err != nil || len(entries) != 1 || entries[0].Kind != protocol.KindIssuer ||
				entries[0].Record != issuer.RecordHash() {
				t.Errorf("the new log has %+v, %v", entries, err)
			}
			peer, err := store.Open(t.TempDir(), store.Options{})
			if err != nil {
				t.Fatal(err)
			}
			mirrorOf(t, peer, log, entries, issuer)
			if got, _, err := peer.Issuer(t.Context(), id); err != nil || got.Name != "Harbour News" {
				t.Errorf("a peer without the old log: %v", err)
			}
			if err := peer.Close(); err != nil {
				t.Error(err)
			}
			n.stop()
		}
	})
}

// mirrorOf adds a mirror of a log with these entries to a store, and the body of the first.
func mirrorOf(t *testing.T, to *store.Store, log store.LogStatus, entries []protocol.Entry, body protocol.Record) {
	t.Helper()
	origin, err := protocol.ParseOrigin(log.Origin)
	if err != nil {
		t.Fatal(err)
	}
	if err := to.OpenMirror(t.Context(), origin); err != nil {
		t.Fatal(err)
	}
	if err := to.AppendEntries(t.Context(), log.Origin, 0, entries, log.Root, &log.Checkpoint); err != nil {
		t.Fatal(err)
	}
	if err := to.Process(t.Context(), log.Origin, 0,
		[]store.Outcome{{Index: 0, State: store.Held, Record: body}}); err != nil {
		t.Fatal(err)
	}
}
