// Package moves decides about the records with which an issuer acts without its home: the direct
// revocation of an assertion, the revocation of a signing key, and the move to another issuer ID.
//
// Each must be signed by a key that was anchored when the record was logged. A node accepts a record on
// one of two grounds, and otherwise leaves it in quarantine, where it is checked again from time to time:
//
//   - It finds the key anchored now, or at the time that it believes the record to have been logged
//     (rules.go, with revocations.go and move.go for the kinds). A submission is logged now.
//   - A quorum of its named peers has logged the record. That is how a node without evidence about the
//     key reaches the same answers as the others.
//
// Every node appends the records that it has accepted to its own log, so that the second ground comes
// about. An accepted move or revocation of a key is final, and package issuers applies it. The revocation
// of an assertion is judged again whenever the store reads it (verdict.go, undecided.go).
package moves

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"time"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/withholding"
	"mirnode/internal/serving/services/hosted"
	"mirnode/internal/serving/services/issuers"
	"mirnode/internal/serving/trust/anchors"
	"mirnode/internal/serving/trust/declaration"
	"mirnode/internal/serving/trust/keyfacts"
	"mirnode/internal/serving/trust/logtime"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/verifier"
)

var kinds = []protocol.Kind{protocol.KindMove, protocol.KindIssuerKeyRevocation, protocol.KindDirectRevocation}

// Options are the parts that a Service needs. Only Withheld may be nil. A follower on a shared database,
// which neither checks records nor follows up on them, needs no Hosted and no Quorum.
type Options struct {
	Store        *store.Store
	Declarations *declaration.Service
	Issuers      *issuers.Directory
	Hosted       *hosted.Issuers
	Keys         verifier.KeySource
	Home         string // this node's domain
	// Quorum reports whether the nodes with these domains are a quorum of this node's named peers.
	Quorum  func(nodes []string) bool
	Anchors *anchors.Registry
	// KeyFacts dates entries, and has the timelines of the domains' keys.
	KeyFacts keyfacts.Parts
	Logger   *slog.Logger
	Now      func() time.Time
	// Withheld has what the operator withholds, and may be nil.
	Withheld *withholding.List
}

// Service checks the three kinds of records, and follows up on those that the node holds. It is safe
// for concurrent use.
type Service struct {
	o         Options
	wake      view.Signal
	undecided *undecided
}

// Open registers the rules of the three kinds, and passes the records that are held to o.Issuers.
func Open(ctx context.Context, o Options) (*Service, error) {
	s := &Service{o: o, undecided: newUndecided(o.Store)}
	for _, kind := range []protocol.Kind{protocol.KindMove, protocol.KindIssuerKeyRevocation} {
		err := o.Store.EachDeclaration(ctx, kind, func(held store.LoggedDeclaration) error {
			o.Issuers.Declared(held.Declaration)
			return nil
		})
		if err != nil {
			return nil, fmt.Errorf("loading the records of the kind %s: %w", kind, err)
		}
	}
	for _, kind := range kinds {
		o.Declarations.Register(kind, declaration.Rule{Public: true, Check: s.check, Learned: s.learned})
	}
	return s, nil
}

func (s *Service) learned(d protocol.Declaration) {
	s.o.Issuers.Declared(d)
	if r, ok := d.(*protocol.DirectRevocation); ok {
		s.undecided.remove(r.AssertionHash(), r.RecordHash())
	}
	s.wake.Send()
}

const (
	// retryPause is the wait after a failure, such as a local log that is not open yet.
	retryPause = 2 * time.Second
	pageSize   = 100
)

// Part has the leader follow up on each record that the node holds. It starts from the first record in
// each run, so that a crash loses nothing.
func (s *Service) Part() view.Part {
	done := make(map[protocol.Kind]uint64) // the Seq of the last record that is dealt with
	followUp := func(ctx context.Context) (err error) {
		for _, kind := range kinds {
			err = errors.Join(err, s.catchUp(ctx, kind, done))
		}
		return err
	}
	part := s.undecided.part()
	part.Jobs = []view.Job{{
		Failure: "cannot follow up on a revocation or a move yet", Level: slog.LevelDebug, Role: view.Leader,
		Step: view.Once(followUp), Wake: &s.wake, Retry: retryPause,
	}}
	return part
}

func (s *Service) catchUp(ctx context.Context, kind protocol.Kind, done map[protocol.Kind]uint64) error {
	for {
		page, err := s.o.Store.Declarations(ctx, kind, "", done[kind], pageSize)
		if err != nil || len(page) == 0 {
			return err
		}
		for _, held := range page {
			if err := s.followUp(ctx, held); err != nil {
				return err
			}
			done[kind] = held.Seq
		}
	}
}

// followUp vouches for a record in the local log, unless it is void. The issuer's home also repeats a
// revocation in the form that nodes of older versions understand.
func (s *Service) followUp(ctx context.Context, held store.LoggedDeclaration) error {
	if !slices.Contains(loggersOf(held.Positions), s.o.Home) {
		if void, err := s.isVoid(ctx, held); void || err != nil {
			return err
		}
		if _, err := s.o.Declarations.Submit(ctx, held.Declaration); err != nil {
			return err
		}
	}
	switch r := held.Declaration.(type) {
	case *protocol.IssuerKeyRevocation:
		return s.repeatKeyRevocation(ctx, r)
	case *protocol.DirectRevocation:
		return s.repeatRevocation(ctx, r)
	}
	return nil
}

func (s *Service) repeatKeyRevocation(ctx context.Context, r *protocol.IssuerKeyRevocation) error {
	issuer, err := s.o.Issuers.Issuer(ctx, r.IssuerID)
	if err != nil || issuer.Present().Record.Home != s.o.Home {
		return ignoreNotFound(err)
	}
	_, err = s.o.Hosted.RevokeKey(ctx, issuer.Party(), r.Fingerprint, r.CompromisedAt)
	if _, refused := errors.AsType[*refusal.Error](err); refused { // the present ID never had that key
		return nil
	}
	return err
}

// repeatRevocation logs a direct revocation in the usual form too, if its timestamp is still recent
// enough for mirrors to accept that.
func (s *Service) repeatRevocation(ctx context.Context, direct *protocol.DirectRevocation) error {
	if direct.AssertedBy != direct.IssuerID || s.o.Now().Sub(direct.Time).Abs() > protocol.AssertionSkew {
		return nil
	}
	issuer, err := s.o.Issuers.Issuer(ctx, direct.IssuerID)
	if err != nil || issuer.Record.Home != s.o.Home || issuer.Left() != nil {
		return ignoreNotFound(err)
	}
	release, err := s.o.Hosted.LockRecord(ctx, direct.IssuerID)
	if err != nil {
		return err
	}
	defer release()
	record, _, err := s.o.Store.Issuer(ctx, direct.IssuerID)
	if err != nil {
		return err
	}
	assertion, err := s.o.Store.Assertion(ctx, direct.AssertionHash())
	if err != nil || len(assertion.Revocations) > 0 { // older mirrors refuse a second one
		return ignoreNotFound(err)
	}
	usual, err := protocol.NewRevocation(direct.Signed, direct.KeyFingerprint, direct.Signature())
	if err == nil && verifier.Revocation(usual, record, s.o.Now()) == nil {
		_, err = s.o.Store.AppendRecords(ctx, []store.RecordToAppend{{Record: usual}})
	}
	return err
}

func ignoreNotFound(err error) error {
	if errors.Is(err, store.ErrNotFound) {
		return nil
	}
	return err
}

// loggersOf returns the domains of the nodes in whose logs the positions are.
func loggersOf(positions []store.LogPosition) (nodes []string) {
	for _, p := range positions {
		nodes = append(nodes, logtime.NodeOf(p))
	}
	return nodes
}
