package budget

import (
	"crypto/sha256"
	"strings"
	"time"

	"mirnode/internal/format/lookalike"
	"mirnode/protocol"
)

// class tells apart what may use only a part of a budget, or may exceed it. The order is a stored format.
type class int

const (
	ordinary       class = iota
	old                  // a claim that was sent more than oldAfter after its own time
	padded               // a claim that is much longer than what its domain signed
	rows                 // a row of the access log, for a request that changes nothing else
	margin               // a change that was accepted although the budget was used up
	overdraft            // the row of a protected request, which was kept although it did not fit
	personalMargin       // a person's own change that was accepted although the budget was used up
	reserveChange        // an invited sender's single change, while the disk was at its reserve
	reserveOther         // anything else of such a sender
	classes
)

const (
	// Old claims can use one in oldShare of a budget, and padded claims one in paddedShare.
	oldShare, paddedShare = 2, 10
	oldAfter              = 2 * day
	// unsignedBytes leaves room for the signature and for the usual indentation.
	unsignedBytes = 320
)

// The layout of the store, as far as it decides what a record costs. The packages under
// store/internal specify it.
const (
	pageBytes, pageHeader = 4096, 16
	envelopeBytes         = 176 // the record's header, its key and its slot in the page
	indexBytes            = 512 // its log entry, its tiles and its index keys, in partly filled pages
)

// Cost estimates how many bytes a record takes on disk at most. It counts the document as it was
// received, the unused rest of its page, its log entry and its index keys. It ignores what packing
// saves, because a sender can write a claim so that it cannot be packed.
func Cost(record protocol.Record) int64 { return costOf(len(record.Raw())) }

func costOf(documentBytes int) int64 {
	stored := int64(documentBytes) + envelopeBytes
	if perPage := (pageBytes - pageHeader) / stored; perPage >= 2 {
		return pageBytes/perPage + indexBytes
	}
	pages := (2*stored + pageHeader + pageBytes - 1) / pageBytes // a leaf has at least two records
	// Each commit also copies the last leaf, which is large here, and leaves its pages free for a while.
	return pages*(pageBytes+pageBytes/16)/2 + indexBytes
}

// Charge is what one record costs, and who pays for it.
type Charge struct {
	record              [32]byte
	domain, registrable string
	issuer              string // whose verified domain pays first, if it has one
	bytes               int64
	class               class
	sender              string // who pays if there is no domain
	from                Sender // the zero value for a claim or a mirrored record
	invited             bool   // the disk is at its reserve, which the sender may use
	essential           bool   // it is counted, but never refused
	isChange            bool   // it is a single change, which may use the margin
	isClaim             bool
	isImport            bool // see InImport
	// outsideOwn and outsideGroup leave out the budget of the payer, and that of its group.
	outsideOwn, outsideGroup bool
}

// Submitted returns the charge for a claim that is submitted now. The Ledger must not be nil.
func (l *Ledger) Submitted(claim *protocol.Claim) Charge { return ofClaim(claim, l.options.Now()) }

// ofClaim returns the charge for a claim that was submitted, or logged by another node, at a time.
func ofClaim(claim *protocol.Claim, sent time.Time) Charge {
	c := newCharge(claim, claim.Host())
	c.isClaim = true
	switch {
	case len(claim.Raw()) > len(claim.Canonical())+unsignedBytes:
		c.class = padded
	case sent.Sub(claim.Time()) > oldAfter:
		c.class = old
	}
	return c
}

// OfMirrored returns the charge for a record in the log of the node with the domain home. It returns
// false for a declaration other than a detail code, an attachment or a confirmation: anybody can bring
// one to that node, and the rule of its kind bounds them.
func OfMirrored(record protocol.Record, home string, logged time.Time) (Charge, bool) {
	if claim, ok := record.(*protocol.Claim); ok {
		return ofClaim(claim, logged), true
	}
	kind := record.Kind()
	onlyByHome := kind == protocol.KindDetailCode || kind == protocol.KindAttachment || kind == protocol.KindConfirmation
	if kind.Declared() && !onlyByHome {
		return Charge{}, false
	}
	c := newCharge(record, home)
	switch r := record.(type) {
	case *protocol.Assertion:
		c.issuer = r.Payload.IssuerID
	case *protocol.ContentCode:
		c.issuer = r.IssuerID
	case *protocol.DetailCode:
		c.issuer = r.IssuerID
	case *protocol.Attachment:
		c.issuer = r.IssuerID
	case *protocol.MetadataEdit:
		c.issuer = r.IssuerID
	}
	switch record.Kind() {
	// Each of these can say that something must no longer be trusted or shown.
	case protocol.KindRevocation, protocol.KindIssuer, protocol.KindErasure, protocol.KindObservation,
		protocol.KindConfirmation, protocol.KindDescriptor:
		c.essential = true
	}
	return c, true
}

// OfImported returns the charge for a signed write that an issuer sends to its home in a batch. isSingle
// makes it a single change, which may exceed the budget a little.
func OfImported(document []byte, from Sender, isSingle bool) Charge {
	c := from.charge(costOf(len(document)))
	c.isChange = isSingle
	c.record = sha256.Sum256(document)
	return c
}

// Declared returns the charge for a verified declaration that somebody submits. The domain that it is
// about pays. The Ledger must not be nil.
func (l *Ledger) Declared(d protocol.Declaration) Charge {
	var from Sender
	switch about := d.Terms()[0]; {
	case protocol.IsIssuerID(about) && l.options.Verified != nil:
		from = Sender{Domain: l.options.Verified(about), Issuer: about}
	case d.Kind() != protocol.KindDirectRevocation: // it names only an assertion
		from.Domain = about
	}
	c := from.charge(Cost(d))
	c.record = d.RecordHash()
	c.essential = TakesBack(d.Kind())
	c.isChange = true
	return c
}

// TakesBack reports whether a declaration that anybody can submit is a revocation or asks for a deletion.
// Neither a budget nor a block refuses it, and the rule of its kind bounds how many there are.
func TakesBack(kind protocol.Kind) bool {
	switch kind {
	case protocol.KindKeyRevocation, protocol.KindKeyCompromise, protocol.KindIssuerKeyRevocation,
		protocol.KindDirectRevocation, protocol.KindErasureRequest:
		return true
	}
	return false
}

func newCharge(record protocol.Record, domain string) Charge {
	return Charge{
		record: record.RecordHash(), domain: domain, registrable: lookalike.Registrable(domain), bytes: Cost(record),
	}
}

// isWithin reports whether a domain is the parent or one of its subdomains.
func isWithin(domain, parent string) bool {
	rest, found := strings.CutSuffix(domain, parent)
	return found && (rest == "" || strings.HasSuffix(rest, "."))
}
