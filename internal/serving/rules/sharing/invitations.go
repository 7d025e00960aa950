package sharing

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
	"mirnode/protocol"
)

// maxReturnURL bounds a return address, in bytes.
const maxReturnURL = 2000

var linkID = lazyregexp.New(`^link_[0-9a-f]{32}$`)

// Reference returns the name of a link in feeds and access logs, which are not sealed. It reveals
// neither the link's ID nor its subject.
func Reference(id string) string {
	hash := sha256.Sum256([]byte("mir link reference 1\n" + id))
	return hex.EncodeToString(hash[:])
}

// CheckReturnURL returns a refusal unless an address is empty, or an HTTPS address at a domain or
// one of its subdomains. The development network also allows localhost, where a shop under
// construction runs.
func CheckReturnURL(address, domain string, network protocol.Network) error {
	if address == "" {
		return nil
	}
	u, err := url.Parse(address)
	if err == nil && u.User == nil && len(address) <= maxReturnURL {
		host, err := protocol.ParseDomain(u.Hostname())
		if err == nil && u.Scheme == "https" && strings.HasSuffix("."+host, "."+domain) {
			return nil
		}
		isLocal := isLocalhost(u.Hostname()) || u.Hostname() == "127.0.0.1" || u.Hostname() == "::1"
		if network == protocol.Development && isLocal && (u.Scheme == "http" || u.Scheme == "https") {
			return nil
		}
	}
	return refusal.New(refusal.Invalid, "use an address such as https://"+domain+"/checkout",
		"returnUrl must be an https address at %s or one of its subdomains, of at most %d bytes", domain, maxReturnURL)
}

// Nodes returns the other nodes at which a person may have their account, sorted by domain. They are
// those whose logs this node mirrors.
func (e *Exchange) Nodes() []string {
	if e.Mirrored == nil {
		return nil
	}
	return e.Mirrored.Nodes()
}

// homesOf returns the other nodes whose codes begin like this one. Anybody can find a domain whose
// codes begin like those of a given home, so a code is never sent to several nodes.
func (e *Exchange) homesOf(code string) []string {
	return slices.DeleteFunc(e.Nodes(), func(node string) bool { return !accounts.CodeNames(code, node) })
}

// splitCode separates a code from the home that [Exchange.PageAt] may have added to it.
func splitCode(text string) (code, home string) {
	code, home, _ = strings.Cut(text, "@")
	return code, strings.ToLower(strings.TrimSpace(home))
}

// PageAt returns the address at which a person accepts a code at one of [Exchange.Nodes]. The error
// is a refusal.
func (e *Exchange) PageAt(ctx context.Context, node, code string) (string, error) {
	if !slices.Contains(e.Nodes(), node) {
		return "", refusal.New(refusal.NotFound, "choose a node from the list",
			"this node does not share histories with that node")
	}
	code, _ = splitCode(code)
	a, err := e.call(ctx, node, request{Action: actionPages, Code: code})
	if err != nil {
		return "", unavailable(node, err)
	}
	u, err := url.Parse(a.URL)
	if err != nil || u.Host == "" || u.Scheme != "https" && (u.Scheme != "http" || !isLocalhost(u.Hostname())) {
		return "", unavailable(node, client.ErrAnswer)
	}
	if a.Ambiguous {
		code += "@" + e.Queries.Node
	}
	return u.Scheme + "://" + u.Host + "/link?code=" + url.QueryEscape(code), nil
}

func isLocalhost(host string) bool { return strings.HasSuffix("."+host, ".localhost") }

func unavailable(node string, err error) error {
	return tryLater("%s cannot be used now, because %s", node, causeOf(err))
}

func tryLater(format string, args ...any) error {
	return &refusal.Error{
		Kind: refusal.Unavailable, RetryAfter: 10 * time.Second, Hint: "try again later",
		Message: fmt.Sprintf(format, args...),
	}
}

// Offer returns the subject that a code would link, whether its shop is at this node or at one of
// [Exchange.Nodes]. It changes nothing. A code is a secret, so only the node that it names is asked.
func (e *Exchange) Offer(ctx context.Context, text string) (*accounts.Subject, error) {
	code, named := splitCode(text)
	offer, unknown := e.offerHere(code)
	if errors.Is(unknown, CauseBlocked) {
		return nil, blocked("this node", offer.Domain)
	}
	if !isUnknown(unknown) {
		return offer, unknown
	}
	homes := slices.DeleteFunc(e.homesOf(code), func(home string) bool { return named != "" && home != named })
	if len(homes) == 0 {
		return nil, unknown
	}
	if len(homes) > 1 {
		return nil, refusal.New(refusal.Invalid, "open the platform's link instead, and choose your node there",
			"this code could be from more than one node")
	}
	a, err := e.call(ctx, homes[0], request{Action: actionOffer, Code: code})
	if err != nil {
		return nil, unavailable(homes[0], err)
	}
	if a.Cause == CauseBlocked {
		return nil, blocked(homes[0], "this platform")
	}
	if a.State != stateOK {
		return nil, unknown
	}
	return e.checkOffer(ctx, homes[0], &a)
}

// offerHere returns the subject that a code of one of this node's shops would link. If the shop is
// blocked, it also returns CauseBlocked.
func (e *Exchange) offerHere(code string) (*accounts.Subject, error) {
	offer, err := e.Accounts.Offer(code)
	if err != nil {
		return nil, err
	}
	return offer, e.checkBlock(offer)
}

func blocked(node, shop string) error {
	return refusal.New(refusal.Forbidden, "ask the node's operator", "%s has blocked %s", node, shop)
}

// checkOffer makes sure that the domain which the person is going to read has made the offer.
func (e *Exchange) checkOffer(ctx context.Context, home string, a *answer) (*accounts.Subject, error) {
	link, err := protocol.ParseLink([]byte(a.Link))
	if err != nil || !linkID.MatchString(a.ID) || CheckReturnURL(a.URL, link.Domain, e.Queries.Network) != nil {
		return nil, unavailable(home, client.ErrAnswer)
	}
	if e.Blocks.Blocked(a.Issuer, link.Domain) != "" {
		return nil, blocked("this node", link.Domain)
	}
	shop, err := e.hostedShop(ctx, home, a.Issuer, link.Domain)
	if err != nil {
		return nil, tryLater("this node has not yet confirmed that %s is the home of %s", home, link.Domain)
	}
	if err := e.Queries.VerifyLink(ctx, link, home); err != nil {
		return nil, err
	}
	return &accounts.Subject{
		ID: a.ID, Domain: link.Domain, Subject: link.Subject, Issuer: a.Issuer, Name: shop.Describe().Name,
		Expires: link.Expires, Home: home, ReturnURL: a.URL, Replaces: a.Replaces,
	}, nil
}
