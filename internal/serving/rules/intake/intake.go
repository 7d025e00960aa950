// Package intake accepts claims. It is the one way in which a claim enters the local log, whether it
// was submitted alone, came in a batch, or was made of a partner's event.
//
// # The steps
//
// Every claim goes through the same steps, and leaves at the first one that has an answer for it.
// The other claims of a batch go on.
//
//  1. Domain. The domain must not be blocked, and a partner may submit the claims of its own
//     domains only.
//  2. Known. A claim that the local log already has is answered with its receipt. It is not
//     verified again and costs nothing, so a client can safely repeat any request. A partner's
//     events are recognised before they are signed, by package partner.
//  3. Erased. A claim that its domain has asked to have erased is refused. So is a partner's claim
//     that states an erased event, before it uses any quota.
//  4. Verify. The domain must publish the key, and the signature must hold.
//     A claim for which the storage budgets have no room is refused without that work.
//  5. Budget. The claim counts against its domain's budgets, in claims a second and in bytes a day.
//     This comes after the verification, and leaves out claims that the node holds from other nodes,
//     so that nobody can use up another domain's budgets with forgeries or replays. An import
//     counts only in bytes.
//  6. Plan. A partner's claim counts against its plan, now that it is known to be good and new.
//  7. Append. The remaining claims are written in one transaction, and are on disk when it returns.
//     Private events are kept apart from the records, and the log gets only their commitments.
//  8. Refund. The plan and the storage budgets get back what they were charged in vain.
//
// Only the append stores claims. A crash before it leaves none of them, and after a crash behind it
// the client's next attempt ends at step 2.
//
// # Errors
//
// A claim that is not accepted has an error as its answer: a *protocol.Error if it was rejected, a
// *store.ErasedError if it was erased, or the unchanged error of the part that refused it or failed.
package intake

import (
	"context"
	"errors"
	"net/netip"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/block"
	"mirnode/internal/serving/moderation/budget"
	"mirnode/internal/serving/moderation/erasure"
	"mirnode/internal/serving/trust/keyhistory"
	"mirnode/protocol"
	"mirnode/store"
	"mirnode/translog"
	"mirnode/verifier"
)

// Store keeps claims: a *store.Store.
type Store interface {
	Claim(ctx context.Context, sigHash [32]byte) (store.Record, error)
	Receipt(ctx context.Context, record [32]byte) (translog.Receipt, error)
	AppendClaims(ctx context.Context, claims []store.ClaimToAppend) ([]store.Appended, error)
}

// Erased knows which events were erased, whatever key signs them now: a *store.Store.
type Erased interface {
	Erasures(ctx context.Context, claims ...*protocol.Claim) ([]*store.ErasedError, error)
}

// Verifier verifies claims at a client's expense: a *metered.Verifier.
type Verifier interface {
	VerifyClaim(ctx context.Context, client netip.Addr, c *protocol.Claim, p verifier.Policy) (verifier.Verdict, error)
	VerifyBatch(ctx context.Context, client netip.Addr, claims []*protocol.Claim) []verifier.Outcome
}

// Budget counts the claims of each domain.
type Budget interface {
	// Spend counts n claims, or counts none and returns why not.
	Spend(domain string, n int) error
}

// Pacer keeps one client's batch from taking the processors away from everybody else.
type Pacer interface {
	// Rest may wait for a moment before the claim with this index.
	Rest(ctx context.Context, client netip.Addr, index int)
}

// Plan is what a partner may still use. It belongs to one request.
type Plan interface {
	// Charge counts n claims, or as many as the plan allows. It returns how many it counted, and why
	// that is not all. That error is a refusal of the kind TooMany only if a quota is used up, and not
	// for a rate, which refills steadily. Charging 0 only tells the partner what is left.
	Charge(n int) (counted int, err error)
	// Refund gives back n of the claims that were counted.
	Refund(n int)
}

// Intake accepts claims. All fields but Blocks, Storage, KeyHistory and Requests must be set. It is
// safe for concurrent use.
type Intake struct {
	Store    Store
	Erased   Erased
	Verifier Verifier
	Domains  Budget
	Pacer    Pacer
	// Private keeps private events. It is needed only for a Sender with Private set.
	Private PrivateStore
	// Storage has the budgets in bytes; nil allows everything.
	Storage *budget.Ledger
	// Blocks has the domains whose claims the operator refuses; nil blocks none.
	Blocks *block.List
	// KeyHistory says what has become of the keys of known claims; nil leaves that out.
	KeyHistory *keyhistory.History
	// Requests knows the erasure requests of domains; nil: there are none.
	Requests *erasure.Requests
	// HasLog reports that the store has a local log, and therefore gives receipts.
	HasLog bool
	// BatchTime bounds the work on one batch. The last quarter is kept for the append, so that
	// claims which were verified in time are stored even if others are still waiting for a domain.
	BatchTime time.Duration
}

// Sender is who hands claims in.
type Sender struct {
	Client netip.Addr // whose budget pays for key look-ups
	// Owns returns why a partner may not submit the claims of a domain. nil allows every domain.
	Owns func(domain string) error
	// Plan is the partner's plan, or nil for a sender who has none.
	Plan Plan
	// EventsOf is the issuer whose events the claims are, or "" for claims that were submitted.
	EventsOf string
	// Private makes new events private ones, and Run is the run that they belong to, or nil.
	Private bool
	Run     *store.RunRequest
	// Imports marks a large list of private events, which the caller paces. It counts against no rate
	// of its domain, and leaves room in the storage budgets for live orders.
	Imports bool
	// NoReceipts says that the sender wants no receipts, so none is built for a new public claim.
	NoReceipts bool
}

// Item is a claim and the answer to it.
type Item struct {
	Claim *protocol.Claim
	// Err says why the claim was not accepted. An item that comes with an error, such as one that
	// could not be parsed, needs no claim and keeps its error. So does one that comes as a duplicate.
	Err error

	// These are set for a claim that was accepted.
	Record    store.Record
	Duplicate bool              // the claim had been stored before
	Receipt   *translog.Receipt // nil at a node without a local log; see also Sender.NoReceipts
	Salt      []byte            // of a private event's commitment; nil for a public claim
	// List comes with the Receipt of a private event that shares its entry with others.
	List *translog.ListProof
	// Key is set for a claim that was already known, since its key may have ended after it was verified,
	// and for a new one whose key has been reported as stolen.
	Key client.ClaimKey
	// Repeats is the earlier item of the batch whose answer this one gets. The caller may set it, and
	// AcceptBatch does so for the same claim.
	Repeats *Item

	provenance store.Provenance // how it was verified
	held       bool             // the node has the claim from another node
	lacksRoom  bool             // Err is from the storage budgets or a quota of the plan
	charge     budget.Charge    // what it costs on disk
	refund     func()           // gives that back; nil until it is charged
}

// Accept takes one claim through the steps. The error is the item's.
func (in *Intake) Accept(ctx context.Context, from Sender, claim *protocol.Claim) (*Item, error) {
	item := &Item{Claim: claim}
	r := request{Intake: in, from: from, open: []*Item{item}}
	r.run(ctx, ctx)
	return item, item.Err
}

// AcceptBatch takes up to store.MaxBatch claims through the steps, and gives each item its answer.
// A claim that occurs several times is handled once, and the later items are its duplicates.
func (in *Intake) AcceptBatch(ctx context.Context, from Sender, items []Item) {
	ctx, cancel := context.WithTimeout(ctx, in.BatchTime)
	defer cancel()
	verifying, cancelVerifying := context.WithTimeout(ctx, in.BatchTime-in.BatchTime/4)
	defer cancelVerifying()

	r := request{Intake: in, from: from, batch: true, open: distinct(items)}
	r.run(ctx, verifying)
	for i := range items {
		if item, first := &items[i], items[i].Repeats; first != nil {
			item.Err, item.Record, item.Receipt, item.Duplicate = first.Err, first.Record, first.Receipt, true
			item.Key, item.Salt, item.List = first.Key, first.Salt, first.List
		}
	}
}

// OutOfRoom returns the refusal of a storage budget or a plan's quota if that has refused one of the
// answered items, and none is newly stored. Otherwise it returns nil. A rate does not count, because
// the sender only has to wait for it.
func OutOfRoom(items []Item) (refused error) {
	for i := range items {
		switch item := &items[i]; {
		case item.lacksRoom:
			refused = item.Err
		case item.Err == nil && !item.Duplicate:
			return nil
		}
	}
	return refused
}

// distinct returns the first item of each claim, and points the later ones to it.
func distinct(items []Item) []*Item {
	firsts := make([]*Item, 0, len(items))
	seen := make(map[[32]byte]*Item, len(items))
	for i := range items {
		item := &items[i]
		if item.Err != nil || item.Duplicate || item.Repeats != nil {
			continue
		}
		hash := item.Claim.RecordHash()
		if item.Repeats = seen[hash]; item.Repeats == nil {
			seen[hash] = item
			firsts = append(firsts, item)
		}
	}
	return firsts
}

// request is one call on its way through the steps.
type request struct {
	*Intake
	from  Sender
	batch bool
	open  []*Item // see waiting
}

// run is the list of steps in the package comment. Verifications end with their own context.
func (r *request) run(ctx, verifying context.Context) {
	r.checkDomains()
	r.findKnown(ctx)
	r.findRequested()
	r.findErased(ctx)
	r.checkRoom()
	r.verify(verifying)
	paid := r.spendBudgets()
	charged := r.chargePlan()
	stored := r.append(ctx)
	r.refund(paid, charged-stored)
}

// waiting returns the items that no step has answered yet.
func (r *request) waiting() []*Item {
	r.open = slices.DeleteFunc(r.open, func(item *Item) bool { return item.Err != nil || item.Duplicate })
	return r.open
}

func (r *request) checkDomains() {
	for _, item := range r.waiting() {
		if item.Err = r.Blocks.CheckDomain(item.Claim.Host()); item.Err == nil && r.from.Owns != nil {
			item.Err = r.from.Owns(item.Claim.Host())
		}
	}
}

func (r *request) findKnown(ctx context.Context) {
	for i, item := range r.waiting() {
		if !r.from.Imports { // other shops wait for its turn to end
			r.Pacer.Rest(ctx, r.from.Client, i)
		}
		item.Err = r.recognise(ctx, item)
		if answered := item.Err != nil || item.Duplicate; answered && !r.batch && r.from.Plan != nil {
			_, _ = r.from.Plan.Charge(0) // a single claim ends here, and its sender still learns what is left
		}
	}
}

// recognise marks an item as a duplicate if this very claim was submitted here before.
func (r *request) recognise(ctx context.Context, item *Item) error {
	record, err := r.Store.Claim(ctx, item.Claim.SigHash())
	if _, erased := errors.AsType[*store.ErasedError](err); erased {
		// The store may know this erasure only by the claim's hashes, and now learns its event.
		_, _ = r.Erased.Erasures(ctx, item.Claim)
	}
	switch {
	case errors.Is(err, store.ErrNotFound):
		return nil
	case store.RecordDamaged(err):
		return nil // appending the claim repairs the record
	case err != nil:
		return err
	case record.RecordHash != item.Claim.RecordHash():
		return nil // another claim with the same signature, which will fail the verification
	case r.HasLog && !record.Own:
		item.held = true
		return nil // it came from other nodes only, and now gets an entry in the local log
	case r.HasLog:
		receipt, err := r.Store.Receipt(ctx, record.RecordHash)
		if err != nil {
			return err
		}
		item.Receipt = &receipt
	}
	facts, err := r.KeyHistory.Claim(ctx, &record)
	if err != nil {
		return err
	}
	item.Record, item.Duplicate, item.Key = record, true, facts.Key
	return nil
}

func (r *request) findRequested() {
	for _, item := range r.waiting() {
		if erased := r.Requests.Erased(item.Claim); erased != nil {
			item.Err = erased
		}
	}
}

// findErased only matters to a plan, because the append refuses erased events too. In a list that a
// partner sends every night, they would otherwise take the last of the quota from the new events.
func (r *request) findErased(ctx context.Context) {
	items := r.waiting()
	if r.from.Plan == nil || len(items) == 0 {
		return
	}
	erasures, err := r.Erased.Erasures(ctx, claimsOf(items)...)
	for i, item := range items {
		if err != nil {
			item.Err = err
		} else if erasures[i] != nil {
			item.Err = erasures[i]
		}
	}
}

// checkRoom spends nothing, so it is safe before the verification.
func (r *request) checkRoom() {
	for _, item := range r.waiting() {
		if r.Storage != nil && !item.held {
			item.charge = r.Storage.Submitted(item.Claim)
			if r.from.Imports {
				item.charge = item.charge.InImport()
			}
			item.Err = r.Storage.Check(item.charge)
			item.lacksRoom = item.Err != nil
		}
	}
}

func (r *request) verify(ctx context.Context) {
	items := r.waiting()
	switch {
	case len(items) == 0:
	case r.batch:
		for i, outcome := range r.Verifier.VerifyBatch(ctx, r.from.Client, claimsOf(items)) {
			items[i].judge(outcome.Verdict, outcome.Err)
		}
	default:
		items[0].judge(r.Verifier.VerifyClaim(ctx, r.from.Client, items[0].Claim, verifier.Policy{}))
	}
}

// judge refuses an item unless the verdict accepts it, and otherwise notes how it was verified.
func (item *Item) judge(verdict verifier.Verdict, err error) {
	switch {
	case err != nil:
		item.Err = err
	case !verdict.Accepted():
		item.Err = &protocol.Error{Code: verdict.Code, Message: verdict.Reason, Hint: verdict.Hint}
	default:
		item.provenance = store.Provenance{Form: string(verdict.Form), Flags: verdict.Flags}
		if key := verdict.Key; key != nil {
			item.provenance.Channels, item.provenance.DNSSEC = key.Key.Channels, key.DNSSEC
		}
	}
}

// spendBudgets returns the items that the storage budgets have counted.
func (r *request) spendBudgets() (paid []*Item) {
	for _, item := range r.waiting() {
		if item.held {
			continue
		}
		if !r.from.Imports {
			if item.Err = r.Domains.Spend(item.Claim.Host(), 1); item.Err != nil {
				continue
			}
		}
		if item.refund, item.Err = r.Storage.Spend(item.charge); item.Err == nil {
			paid = append(paid, item)
		}
		item.lacksRoom = item.Err != nil
	}
	return paid
}

// chargePlan returns how many claims it counted. Those beyond the plan are refused.
func (r *request) chargePlan() (charged int) {
	items := r.waiting()
	if r.from.Plan == nil || !r.batch && len(items) == 0 {
		return 0
	}
	charged, err := r.from.Plan.Charge(len(items))
	for _, item := range items[charged:] {
		item.Err = err
		item.lacksRoom = refusal.Is(err, refusal.TooMany)
	}
	return charged
}

// append returns how many claims are newly stored. Another request may have stored a claim since
// step 2, or the operator may have erased it.
func (r *request) append(ctx context.Context) (stored int) {
	items := r.waiting()
	if len(items) == 0 {
		return 0
	}
	claims := make([]store.ClaimToAppend, len(items))
	for i, item := range items {
		claims[i] = store.ClaimToAppend{Claim: item.Claim, Provenance: item.provenance, NoReceipt: r.from.NoReceipts}
	}
	if r.from.Private {
		return r.appendPrivate(ctx, items, claims)
	}
	results, err := r.Store.AppendClaims(ctx, claims)
	for i, item := range items {
		if err != nil {
			item.Err = err
			continue
		}
		result := &results[i]
		item.Err, item.Duplicate = result.Err, result.Duplicate
		item.Record, item.Receipt = result.Record, result.Receipt
		if result.Err == nil && !result.Duplicate {
			stored++
			r.noteTheft(ctx, item)
		}
	}
	return stored
}

// noteTheft lets the answer to a new claim show that it will not count, if its key has been reported as stolen. The
// claim is stored by now, so facts that cannot be read are only left out.
func (r *request) noteTheft(ctx context.Context, item *Item) {
	if !r.KeyHistory.IsReported(item.Claim.Host(), item.Claim.KeyFingerprint) {
		return
	}
	if facts, err := r.KeyHistory.Claim(ctx, &item.Record); err == nil {
		item.Key = facts.Key
	}
}

// refund leaves duplicates charged: the request that stored the claim first may not have paid for it.
func (r *request) refund(paid []*Item, unused int) {
	for _, item := range paid {
		if item.Err != nil {
			item.refund()
		}
	}
	if r.from.Plan != nil && unused > 0 {
		r.from.Plan.Refund(unused)
	}
}

func claimsOf(items []*Item) []*protocol.Claim {
	claims := make([]*protocol.Claim, len(items))
	for i, item := range items {
		claims[i] = item.Claim
	}
	return claims
}
