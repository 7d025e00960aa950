package bench

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"time"

	"mirnode/cluster"
	"mirnode/internal/base/pemfile"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
)

// rotationRounds is small, because an older build can take half a second for each request.
const rotationRounds = 2

// rotatedKeys returns how many keys the measured domains have had.
func rotatedKeys() []int { return []int{1, 20, 60} }

func rotatingDomain(keys int) string { return fmt.Sprintf("rotated-%d.test", keys) }

// benchRotations has a whole node of each build describe domains that have rotated their keys many times.
func benchRotations(ctx context.Context, w *suite) (_ []Measurement, err error) {
	if w.Against == "" {
		w.print("  left out: it needs --against")
		return nil, nil
	}
	var sides [2]*contender
	for i, b := range w.builds() {
		var c *cluster.Cluster
		if c, err = w.federationOf(ctx, b.folder+"-rotations", b.program, 1); err != nil {
			return nil, err
		}
		defer func() { err = errors.Join(err, c.Close()) }()
		if err := addRotations(ctx, c); err != nil {
			return nil, fmt.Errorf("rotating keys at %s: %w", b.name, err)
		}
		sides[i] = contenderOf(c.State().Nodes[0], b.name)
	}
	var rows []work
	for _, keys := range rotatedKeys() {
		row := work{
			name:  fmt.Sprintf("a whole node: GET /domains/{domain}/keys, with %d of them", keys),
			count: max(w.Requests/(16*keys), rotationRounds), do: describing(rotatingDomain(keys)),
		}
		for _, side := range sides { // the first request looks the domain up
			if err := row.do(ctx, side, 0, 1); err != nil {
				return nil, err
			}
		}
		rows = append(rows, row)
	}
	return contest{sides[0], sides[1], rotationRounds}.run(ctx, rows...)
}

// describing is the step that asks about a domain's keys. With more connections, an older build would time out.
func describing(domain string) step {
	request := get("/domains/" + domain + "/keys")
	return func(ctx context.Context, c *contender, from, to int) error {
		_, err := load{
			address: c.address, connections: 2, total: to - from, want: http.StatusOK,
			request: func(int) []byte { return request },
			whole:   func(_ int, answer []byte) bool { return bytes.Contains(answer, []byte(`"firstSeen"`)) },
		}.run(ctx)
		return err
	}
}

// addRotations gives a lone node the records of one rotation a day. They go straight into its store, because
// a running node would need months to log them.
func addRotations(ctx context.Context, c *cluster.Cluster) error {
	if err := c.Stop(0); err != nil {
		return err
	}
	log, err := openRotationLog(c.State().Nodes[0])
	if err != nil {
		return err
	}
	err = cluster.UpdatePublished(c.State().Dir, func(p *cluster.Published) error {
		for _, keys := range rotatedKeys() {
			if err := log.rotate(ctx, p, keys); err != nil {
				return err
			}
		}
		return nil
	})
	if err := errors.Join(err, log.store.Close()); err != nil {
		return err
	}
	return c.Start(ctx, 0)
}

// rotationLog writes in the name of a stopped node.
type rotationLog struct {
	store  *store.Store
	origin protocol.Origin
	key    ed25519.PrivateKey
}

func openRotationLog(node cluster.Node) (*rotationLog, error) {
	l := &rotationLog{origin: protocol.Origin{Domain: node.Domain, Network: protocol.Development, Epoch: 1}}
	var err error
	if l.key, err = pemfile.ReadPrivateKey(node.KeyFile); err != nil {
		return nil, err
	}
	signer, err := translog.NewSigner(l.origin.String(), l.key)
	if err != nil {
		return nil, err
	}
	log := &store.LogOptions{Origin: l.origin, Signer: signer}
	l.store, err = store.Open(filepath.Join(node.DataDir, "store"), store.Options{Log: log})
	return l, err
}

// rotate follows the runbook for one domain: each key is linked to the next, and stays published with an expiry.
func (l *rotationLog) rotate(ctx context.Context, published *cluster.Published, keys int) error {
	domain := rotatingDomain(keys)
	nameOf := func(i int) string { return fmt.Sprint(i, ".", domain) }
	began := time.Now().UTC().Truncate(time.Second).AddDate(0, 0, -keys)
	var failed error
	add := func(record protocol.Record, err error) {
		if failed = cmp.Or(failed, err); failed == nil {
			failed = l.append(ctx, record)
		}
	}
	var previous protocol.ObservationDraft
	for i := range keys {
		today := began.AddDate(0, 0, i)
		next := protocol.ObservationDraft{
			Observer: l.origin.Domain, Network: l.origin.Network, Domain: domain, Key: publishedKey(nameOf(i)),
			FirstSeen: today, LastSeen: today,
		}
		next.Key.Channels = []protocol.Channel{protocol.WellKnown}
		changed := []protocol.ObservationDraft{next}
		if i > 0 {
			link := protocol.KeySuccessionDraft{Domain: domain, Network: l.origin.Network, Issued: today}
			add(link.Sign(keyOfDomain(nameOf(i-1)), keyOfDomain(nameOf(i))))
			previous.Key.Expires, previous.LastSeen = today, today
			changed = append(changed, previous)
		}
		for _, seen := range changed {
			add(seen.Sign(l.key))
			key := cluster.Key{Public: protocol.EncodePublicKey(seen.Key.Public), Channels: seen.Key.Channels}
			if !seen.Key.Expires.IsZero() {
				key.Expires = &seen.Key.Expires
			}
			published.Domain(domain).SetKey(key)
		}
		add(protocol.ConfirmationDraft{
			Log: l.origin, Roster: began, SeenAt: today, Keys: changed, First: max(2*i-1, 0),
			Seen: slices.Repeat([]bool{true}, 2*i+1),
		}.Sign(l.key))
		previous = next
	}
	return failed
}

func (l *rotationLog) append(ctx context.Context, record protocol.Record) error {
	appended, err := l.store.AppendRecords(ctx, []store.RecordToAppend{{Record: record}})
	if err != nil {
		return err
	}
	return appended[0].Err
}
