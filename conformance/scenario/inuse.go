package scenario

import (
	"context"
	"fmt"
	"net/http"

	"mirnode/conformance/cases"
	"mirnode/internal/base/lazyregexp"
)

// This file keeps the suite from writing in the name of an issuer that somebody really uses.

// IssuerInUseError reports that the issuer which the suite was given has a verified domain. The keys and
// statements that the cases add are permanent, and readers would see them under that domain.
type IssuerInUseError struct {
	Domain string // as the node has sent it
}

// Error names the domain.
func (e *IssuerInUseError) Error() string {
	return fmt.Sprintf("the issuer has verified the domain %.253q, and the suite would add keys and permanent "+
		"test statements in its name", e.Domain)
}

// caseDomain matches the domains that play.domain makes, in this run or an earlier one. Some cases verify
// such a domain for the given issuer.
var caseDomain = lazyregexp.New(`-[0-9a-f]{12}\.`)

// CheckIssuer returns an [*IssuerInUseError] if the cases would use w.Issuer, and the first node shows a
// verified domain for it that no case has made. It writes nothing. Any other error means that the node has
// not shown the issuer. Each case that uses the issuer repeats the check.
func (w *World) CheckIssuer(ctx context.Context) error {
	if w.Issuer == nil || len(w.Nodes) == 0 || w.Nodes[0].Operator != "" {
		return nil
	}
	w.prepare()
	p := newPlay(w, &cases.Case{})
	defer p.end()
	_, err := p.readGivenIssuer(ctx, 1)
	return err
}

// readGivenIssuer returns the name of the given issuer at a node, or an error if that issuer is in use.
func (p *play) readGivenIssuer(ctx context.Context, node int) (name string, err error) {
	shown, err := p.mustRequest(ctx, apiRequest{
		node: node, method: http.MethodGet, path: "/issuers/" + p.world.Issuer.ID, want: http.StatusOK,
	})
	if err != nil {
		return "", err
	}
	if domain := shown.text("issuer.verification.domain"); domain != "" && !caseDomain.MatchString(domain) {
		return "", &IssuerInUseError{Domain: domain}
	}
	return shown.text("issuer.name"), nil
}
