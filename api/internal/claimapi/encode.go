package claimapi

import (
	"cmp"
	"encoding/hex"
	"strconv"
	"time"

	"mirnode/api/internal/wire"
	"mirnode/gossip/mirror"
	"mirnode/internal/intake"
	"mirnode/internal/strictjson"
	"mirnode/store"
)

// Answers with claims are encoded by hand, since a claim must leave as it came, byte for byte. JSON
// encoders compact and escape what they are given.

// formText is the signed form of a record whose provenance has none.
const formText = "text"

// appendStored appends a record with its claim.
func appendStored(b []byte, r *store.Record, fresh *mirror.Fresh) []byte {
	b = append(b, '{')
	b = appendIdentity(b, r)
	b = append(b, `,"ageAtIngestSeconds":`...)
	b = strconv.AppendInt(b, secondsBetween(r.ClaimedAt, r.IngestedAt), 10)
	b = append(b, ',')
	b = appendVerified(b, &r.Provenance)
	b = appendPositions(b, r.Positions)
	b = appendFresh(b, fresh)
	b = append(b, `,"claim":`...)
	b = append(b, r.Raw...)
	return append(b, '}')
}

// secondsBetween returns the time from a to b in whole seconds, rounded toward zero. A
// time.Duration is too short for it: claims may be more than 292 years old.
func secondsBetween(a, b time.Time) int64 {
	seconds, rest := b.Unix()-a.Unix(), b.Nanosecond()-a.Nanosecond()
	switch {
	case seconds > 0 && rest < 0:
		seconds--
	case seconds < 0 && rest > 0:
		seconds++
	}
	return seconds
}

// appendPositions appends the logs that have a record, and its positions there.
func appendPositions(b []byte, positions []store.LogPosition) []byte {
	b = append(b, `,"places":[`...)
	for i := range positions {
		if i > 0 {
			b = append(b, ',')
		}
		b = strictjson.AppendString(append(b, `{"log":`...), positions[i].Origin)
		b = strconv.AppendUint(append(b, `,"index":`...), positions[i].Index, 10)
		b = strictjson.AppendTime(append(b, `,"ingestedAt":`...), positions[i].IngestedAt)
		b = append(b, '}')
	}
	return append(b, ']')
}

// appendSubmitted appends the members of an answer to a submission. index is the name of the member
// for the position in the log.
func appendSubmitted(b []byte, item *intake.Item, index string, withReceipt bool) []byte {
	b = appendIdentity(b, &item.Record)
	b = append(b, `,"duplicate":`...)
	b = strconv.AppendBool(b, item.Duplicate)
	b = append(b, ',')
	b = appendVerified(b, &item.Record.Provenance)
	if item.Receipt == nil {
		return b
	}
	b = strictjson.AppendString(append(b, `,"origin":`...), wire.OriginOf(item.Receipt))
	b = append(append(append(b, `,"`...), index...), `":`...)
	b = strconv.AppendUint(b, item.Receipt.Index, 10)
	if withReceipt {
		b = wire.AppendDocument(append(b, `,"receipt":`...), item.Receipt.Marshal())
	}
	return b
}

func appendIdentity(b []byte, r *store.Record) []byte {
	b = append(b, `"claimId":"claim_`...)
	hash := len(b)
	b = hex.AppendEncode(b, r.IDHash[:])
	b = append(b, `","sigHash":"`...)
	b = append(b, b[hash:hash+2*len(r.IDHash)]...)
	b = append(b, `","ingestedAt":`...)
	return strictjson.AppendTime(b, r.IngestedAt)
}

func appendVerified(b []byte, p *store.Provenance) []byte {
	if len(p.Quorum) == 0 {
		b = append(b, `"verified":{"by":"discovery","channels":[`...)
	} else {
		b = append(b, `"verified":{"by":"quorum","observers":[`...)
		b = wire.AppendStrings(b, p.Quorum)
		b = append(b, `],"channels":[`...)
	}
	b = wire.AppendStrings(b, p.Channels)
	b = append(b, `],"dnssec":`...)
	b = strconv.AppendBool(b, p.DNSSEC)
	b = append(b, `,"form":`...)
	b = strictjson.AppendString(b, cmp.Or(p.Form, formText))
	b = append(b, `,"flags":[`...)
	b = wire.AppendStrings(b, p.Flags)
	return append(b, "]}"...)
}
