package assertions

import (
	"mirnode/client"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/services/issuers"
)

// logged says when the assertion was logged.
func (at *piece) logged() issuers.Logged {
	return issuers.Logged{Seq: at.seq, At: at.loggedAt, SeenAt: at.seenAt, Position: at.entry}
}

// domainWhenLogged returns the domain that an assertion's issuer held when the assertion was
// logged. It returns nil if the issuer is unknown, or if its present verification says the same.
func domainWhenLogged(issuer *issuers.State, at *piece, fingerprint []byte) *client.LoggedDomain {
	if issuer == nil {
		return nil
	}
	then := issuer.DomainWhenLogged(at.logged())
	if then == nil {
		return nil
	}
	then.MovedTo = issuer.MovedTo(at.logged(), string(fingerprint))
	if then.MovedTo != "" && then.Change != client.DomainSucceeded {
		then.Change = client.DomainReplaced // an earlier home's records do not show that
	}
	return then
}

// appendLoggedDomain writes the member domainWhenLogged, and nothing for nil.
func appendLoggedDomain(b []byte, d *client.LoggedDomain) []byte {
	if d == nil {
		return b
	}
	b = append(b, `,"domainWhenLogged":{`...)
	if d.Domain != "" {
		b = append(strictjson.AppendString(append(b, `"domain":`...), d.Domain), ',')
	}
	if !d.Since.IsZero() {
		b = append(strictjson.AppendTime(append(b, `"since":`...), d.Since), ',')
	}
	b = strictjson.AppendString(append(b, `"change":`...), d.Change)
	if !d.ChangedAt.IsZero() {
		b = strictjson.AppendTime(append(b, `,"changedAt":`...), d.ChangedAt)
	}
	if !d.InheritedSince.IsZero() {
		b = strictjson.AppendTime(append(b, `,"inheritedSince":`...), d.InheritedSince)
	}
	if d.MovedTo != "" {
		b = strictjson.AppendString(append(b, `,"movedTo":`...), d.MovedTo)
	}
	if d.Unconfirmed {
		b = append(b, `,"unconfirmed":true`...)
	}
	if d.FirstSight {
		b = append(b, `,"firstSight":true`...)
	}
	return append(b, '}')
}

// appendLoggedName writes the member nameWhenLogged if the issuer has changed its name since the
// assertion was logged. The issuer may be nil.
func appendLoggedName(b []byte, issuer *issuers.State, at *piece) []byte {
	if issuer == nil {
		return b
	}
	if name := issuer.NameWhenLogged(at.logged()); name != "" {
		return strictjson.AppendString(append(b, `,"nameWhenLogged":`...), name)
	}
	return b
}
