// Package block has the domains and issuers whose records a node's operator does not accept.
//
// A block comes from a decision (package decision) or from a file of the operator's (file.go). The
// block of a domain covers the claims of that domain and its subdomains, and the issuers that name
// one of them. A block that covers one ID of an issuer covers all the IDs that it has had, so it
// follows a move. Submissions are refused, and mirrors skip the records but keep their entries.
// Revocations are never blocked, since they can only take something back, but their reasons are not shown.
//
// A purge (purge.go) also removes what is stored. Whatever was skipped or purged leaves an omission
// in the store, from which readers learn that the node's answer is incomplete (readers.go).
package block

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/moderation/decision"
	"mirnode/internal/serving/view"
	"mirnode/protocol"
	"mirnode/store"
)

// The topic and the actions of the decisions. They are a stored format.
const (
	topic         = "block"
	actionBlock   = "block"
	actionPurge   = "purge"
	actionUnblock = "unblock"
)

// fileEvery is how often the file is checked for changes.
const fileEvery = time.Second

// Options are the parts of a List.
type Options struct {
	Store     *store.Store
	Decisions *decision.Book
	Node      string // this node's domain in lower case, which cannot be blocked; may be ""
	File      string // the path of a list of further blocks; may be ""
	Logger    *slog.Logger
	// BeforePurge is called before records are removed, which its error prevents. It may be nil.
	BeforePurge func(context.Context) error
	// Issuers returns what the node knows about issuers, or nil while it knows nothing. It may be nil.
	Issuers func() Issuers
}

// Issuers knows issuers from memory. Its methods neither wait nor call the store.
type Issuers interface {
	// IDs returns all IDs that an issuer has had at different homes, including the given one.
	IDs(issuer string) []string
	// DomainOf returns the domain that the latest record of an ID names, or "".
	DomainOf(issuer string) (domain string, confirmed bool)
}

// List has the blocks of a node. It is safe for concurrent use. The methods that only ask also work
// on a nil List, which blocks nothing.
type List struct {
	o       Options
	current atomic.Pointer[snapshot]
	changed view.Signal // wakes the job that purges

	mu     sync.Mutex // guards the fields below, and is held while a snapshot is made
	file   file
	purged map[string]bool // targets that were ever purged
	purges purges
}

// snapshot has the blocks at one moment, by their targets. It is never changed.
type snapshot struct {
	inForce map[string]*client.Block
	lifted  map[string]*client.Block // only those that were purged
	purging map[string]time.Time     // when each purge that is in force was decided

	fileDigest string
}

var noBlocks = new(snapshot)

// Open reads the blocks. The errors are those of the store and of [ReadFile].
func Open(o Options) (*List, error) {
	l := &List{o: o, purged: make(map[string]bool)}
	if err := l.loadPurges(); err != nil {
		return nil, err
	}
	if _, err := l.file.reload(o.File, o.Node); err != nil {
		return nil, err
	}
	o.Decisions.OnChange(l.rebuild)
	l.rebuild()
	return l, nil
}

func (l *List) rebuild() {
	l.mu.Lock()
	defer l.mu.Unlock()
	s := &snapshot{
		inForce: make(map[string]*client.Block), lifted: make(map[string]*client.Block),
		purging: make(map[string]time.Time), fileDigest: l.file.digest,
	}
	for target, reason := range l.file.reasons {
		s.inForce[target] = &client.Block{Target: target, Reason: reason, Purged: l.purged[target]}
	}
	for _, d := range l.o.Decisions.All(topic) {
		if d.Action == actionPurge {
			s.purging[d.Target], l.purged[d.Target] = d.At, true
		}
		if d.Action != actionUnblock {
			s.inForce[d.Target] = &client.Block{Target: d.Target, Reason: d.Reason, At: d.At, Purged: l.purged[d.Target]}
		} else if l.purged[d.Target] {
			s.lifted[d.Target] = &client.Block{Target: d.Target, At: d.At, Purged: true, Lifted: true}
		}
	}
	l.current.Store(s)
	l.changed.Send()
}

func (l *List) now() *snapshot {
	if l == nil {
		return noBlocks
	}
	return l.current.Load()
}

// covering returns the key of targets that covers an issuer's ID, or else a domain, or "". Either
// may be empty.
func covering[T any](targets map[string]T, issuer, domain string) string {
	if len(targets) == 0 {
		return ""
	}
	if _, found := targets[issuer]; found {
		return issuer
	}
	for ; domain != ""; _, domain, _ = strings.Cut(domain, ".") {
		if _, found := targets[domain]; found {
			return domain
		}
	}
	return ""
}

// coveringIssuer is covering for all the IDs of an issuer, and for their domains.
func coveringIssuer[T any](l *List, targets map[string]T, issuer, domain string) string {
	target := covering(targets, issuer, domain)
	if target != "" || len(targets) == 0 || !protocol.IsIssuerID(issuer) || l.o.Issuers == nil {
		return target
	}
	known := l.o.Issuers()
	if known == nil {
		return ""
	}
	for _, id := range known.IDs(issuer) {
		named, _ := known.DomainOf(id)
		target = cmp.Or(target, covering(targets, id, named))
	}
	return target
}

// Silences reports whether an issuer is blocked, so that the reasons of its revocations are not shown.
// The store may call it while it reads.
func (l *List) Silences(issuer []byte) bool {
	return len(l.now().inForce) > 0 && l.Blocked(string(issuer), "") != ""
}

// Blocked returns the target of the block that covers an issuer's ID or a domain in lower case, or "".
// Either may be empty. It uses only memory.
func (l *List) Blocked(issuer, domain string) (target string) {
	return coveringIssuer(l, l.now().inForce, issuer, domain)
}

// CheckDomain returns the refusal for the claims of a blocked domain, or nil.
func (l *List) CheckDomain(domain string) error {
	inForce := l.now().inForce
	if b := inForce[covering(inForce, "", domain)]; b != nil {
		return refusal.New(refusal.Forbidden, "other nodes decide for themselves; only this node's operator can "+
			"lift the block", "%s", sentence(b))
	}
	return nil
}

// WhyIssuerBlocked returns a sentence about the block that covers an issuer, or "" if there is none.
func (l *List) WhyIssuerBlocked(id string) string {
	inForce := l.now().inForce
	if len(inForce) == 0 {
		return ""
	}
	// If the issuer's record cannot be read, the caller's own reading of it fails too.
	domain, _ := l.domainOf(context.Background(), id)
	if b := inForce[coveringIssuer(l, inForce, id, domain)]; b != nil {
		return sentence(b)
	}
	return ""
}

// domainOf returns the domain in an issuer's latest record, or "".
func (l *List) domainOf(ctx context.Context, id string) (string, error) {
	issuer, _, err := l.o.Store.Issuer(ctx, id)
	switch {
	case errors.Is(err, store.ErrNotFound), store.RecordDamaged(err):
		return "", nil
	case err != nil:
		return "", err
	}
	return strings.ToLower(issuer.Domain), nil
}

func sentence(b *client.Block) string {
	if b.Lifted {
		return "this node's operator has purged the earlier records of " + b.Target
	}
	return fmt.Sprintf("this node's operator has blocked %s (reason: %s)", b.Target, b.Reason)
}

// All returns the blocks that are in force, in the order of their targets.
func (l *List) All() []client.Block {
	inForce := l.now().inForce
	all := make([]client.Block, 0, len(inForce))
	for _, target := range slices.Sorted(maps.Keys(inForce)) {
		all = append(all, *inForce[target])
	}
	return all
}

// parseTarget returns a domain in lower case, or an issuer's ID. It refuses a domain that covers node.
func parseTarget(text, node string) (string, error) {
	if lower := strings.ToLower(text); protocol.IsIssuerID(lower) {
		return lower, nil
	}
	domain, err := protocol.ParseDomain(text)
	if err != nil {
		return "", refusal.New(refusal.Invalid, "name a domain such as spam.example, which includes its subdomains, "+
			"or an issuer's ID", "%.80q is neither a domain nor an issuer's ID", text)
	}
	if strings.HasSuffix("."+node, "."+domain) {
		return "", refusal.New(refusal.Invalid, "block one of its subdomains, or an issuer by its ID",
			"a block of %s would cover this node's own domain", domain)
	}
	return domain, nil
}

// Block blocks a target. If the order asks for a purge, Block waits for that until patience is over;
// the purge goes on regardless. A purge that is in force stays so when only the reason changes. The
// errors are a *refusal.Error, and those of the store.
func (l *List) Block(
	ctx context.Context, target string, order client.BlockOrder, patience time.Duration,
) (result client.BlockResult, err error) {
	if target, err = parseTarget(target, l.o.Node); err != nil {
		return result, err
	}
	d := decision.Decision{Topic: topic, Target: target, Action: actionBlock, Reason: order.Reason}
	if _, purging := l.now().purging[target]; order.Purge || purging {
		d.Action = actionPurge
	}
	if d, err = l.o.Decisions.Decide(ctx, d); err != nil {
		return result, err
	}
	result.Block = client.Block{Target: target, Reason: d.Reason, At: d.At, Purged: d.Action == actionPurge}
	if result.Block.Purged {
		result.Removed, result.Purging, err = l.awaitPurge(ctx, d, patience)
	}
	return result, err
}

// Unblock lifts the block of exactly this target. The errors are those of Block.
func (l *List) Unblock(ctx context.Context, target, reason string) (result client.BlockResult, err error) {
	if target, err = parseTarget(target, ""); err != nil {
		return result, err
	}
	b := l.now().inForce[target]
	switch wider := l.Blocked("", target); {
	case b == nil && wider != "":
		return result, refusal.New(refusal.NotFound, "unblock "+wider+" instead",
			"%s has no block of its own, but the block of %s covers it", target, wider)
	case b == nil:
		return result, refusal.New(refusal.NotFound, "`mir admin blocks` lists the blocks", "%s is not blocked", target)
	case b.At.IsZero():
		return result, refusal.New(refusal.Invalid, "remove its line from "+l.o.File,
			"%s is blocked by the file that blocklist names", target)
	}
	d, err := l.o.Decisions.Decide(ctx, decision.Decision{
		Topic: topic, Target: target, Action: actionUnblock, Reason: cmp.Or(reason, "The block was lifted."),
	})
	result.Block = client.Block{Target: target, At: d.At, Purged: b.Purged, Lifted: true}
	result.CoveredBy = l.Blocked(target, target)
	return result, err
}

// Part follows the file, and has the leader apply the blocks to the store.
func (l *List) Part() view.Part {
	jobs := []view.Job{{
		Failure: "the blocks cannot be applied to the store now, so the node will try again", Role: view.Leader,
		Step: view.Every(sweepEvery, l.applyToStore), Wake: &l.changed,
	}}
	if l.o.File != "" {
		jobs = append(jobs, view.Job{
			Failure: "the file of blocks cannot be used, so its earlier content stays in force", Level: slog.LevelError,
			Step: view.Every(fileEvery, l.reloadFile), Delay: fileEvery,
		})
	}
	return view.Part{Jobs: jobs}
}

func (l *List) reloadFile(context.Context) error {
	l.mu.Lock()
	changed, err := l.file.reload(l.o.File, l.o.Node)
	l.mu.Unlock()
	if err == nil && changed {
		l.rebuild()
		l.o.Logger.Info("read the file of blocks again", "file", l.o.File)
	}
	return err
}
