package clusterpage

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"

	"mirnode/client"
	"mirnode/cluster"
)

// The people as whom the visitor can enter the first node.
const (
	asEditor   = "editor"
	asCustomer = "customer"
	asStranger = "stranger"
)

const maxAnswerBytes = 1 << 20

// sessions keeps each person's last session, because a node sends an address only a few links.
type sessions struct {
	mu      sync.Mutex
	byEmail map[string]*browser
}

// enter is GET /enter/{person}. It logs in by email as the visitor's browser would, hands the node's
// cookies on, and redirects to the node. That works because the request comes under the node's own
// host name, and cookies belong to a host whatever the port.
func (p *Page) enter(w http.ResponseWriter, r *http.Request) {
	node := p.cluster.State().Nodes[0]
	var email, destination string
	switch r.PathValue("person") {
	case asEditor:
		email, destination = p.options.Newsroom.Editor, "/portal"
	case asCustomer:
		email, destination = p.options.Customer, "/account"
	}
	if email == "" || r.Host != p.accountsHost {
		http.NotFound(w, r)
		return
	}
	ctx, cancel := context.WithTimeout(r.Context(), actTimeout)
	defer cancel()
	cookies, err := p.cookiesOf(ctx, node, email, r.UserAgent())
	if err != nil {
		http.Error(w, fmt.Sprintf("The log-in at %s has failed: %v.", node.Domain, err), http.StatusBadGateway)
		return
	}
	for _, cookie := range cookies {
		http.SetCookie(w, cookie)
	}
	http.Redirect(w, r, node.AccountsURL+destination, http.StatusSeeOther)
}

// enterAsStranger is GET /enter/stranger. It removes the first node's cookies, with which its log-in
// page would lead straight to the last person's account.
func (p *Page) enterAsStranger(w http.ResponseWriter, r *http.Request) {
	if r.Host != p.accountsHost {
		http.NotFound(w, r)
		return
	}
	for _, cookie := range r.Cookies() {
		//nolint:gosec // it only removes a cookie, and Safari ignores secure ones on localhost
		http.SetCookie(w, &http.Cookie{
			Name: cookie.Name, Path: "/", MaxAge: -1, Secure: strings.HasPrefix(cookie.Name, "__Host-"),
		})
	}
	http.Redirect(w, r, p.cluster.State().Nodes[0].AccountsURL+"/login", http.StatusSeeOther)
}

// cookiesOf returns the cookies of a person's session, and logs in unless the last one still works.
func (p *Page) cookiesOf(ctx context.Context, node cluster.Node, email, userAgent string) ([]*http.Cookie, error) {
	if node.Status != cluster.Running {
		return nil, errors.New("the node is not running, so restore it in step 3 first")
	}
	p.sessions.mu.Lock()
	defer p.sessions.mu.Unlock()
	b := p.sessions.byEmail[email]
	if b != nil && b.userAgent == userAgent && b.send(ctx, "/auth/session", nil, nil) == nil {
		return slices.Clone(b.cookies), nil
	}
	b = &browser{sender: p.sender, node: node.URL, userAgent: userAgent}
	if err := p.logIn(ctx, b, email); err != nil {
		return nil, err
	}
	if email == p.options.Newsroom.Editor {
		if err := b.adopt(ctx, p.options.Newsroom); err != nil {
			return nil, err
		}
	}
	p.sessions.byEmail[email] = b
	return slices.Clone(b.cookies), nil
}

func (p *Page) logIn(ctx context.Context, b *browser, email string) error {
	link, err := p.mailbox.takeLink(ctx, email, func() error {
		return b.send(ctx, "/auth/magic-link", map[string]string{"email": email}, nil)
	})
	if err != nil {
		return err
	}
	address, err := url.Parse(link)
	if err != nil {
		return err
	}
	return b.send(ctx, "/auth/magic-link/consume", map[string]string{"token": address.Query().Get("token")}, nil)
}

// browser stands in for the visitor's browser at a node, whose cookies depend on the user agent. It
// is not safe for concurrent use.
type browser struct {
	sender    *http.Client
	node      string // its URL
	userAgent string
	apiKey    string // is sent as well, unless it is ""
	cookies   []*http.Cookie
}

// adopt makes the newsroom's issuer belong to the person's team, and creates the team if necessary.
func (b *browser) adopt(ctx context.Context, newsroom Newsroom) error {
	var teams client.Organisations
	if err := b.send(ctx, "/orgs", nil, &teams); err != nil {
		return err
	}
	var team client.Organisation
	if len(teams.Organisations) > 0 {
		team = teams.Organisations[0]
	} else if err := b.send(ctx, "/orgs", map[string]string{"name": newsroom.Name}, &team); err != nil {
		return err
	}
	withKey := *b
	withKey.apiKey = newsroom.APIKey
	return withKey.send(ctx, "/orgs/"+team.ID+"/issuers", map[string]string{}, nil)
}

// send posts a body as JSON, or gets the path if the body is nil. The result may be nil too.
func (b *browser) send(ctx context.Context, path string, body map[string]string, result any) error {
	method, content := http.MethodGet, []byte(nil)
	if body != nil {
		method = http.MethodPost
		content, _ = json.Marshal(body) // strings always encode
	}
	request, err := http.NewRequestWithContext(ctx, method, b.node+path, bytes.NewReader(content))
	if err != nil {
		return err
	}
	request.Header.Set("User-Agent", b.userAgent)
	request.Header.Set("Content-Type", "application/json")
	if b.apiKey != "" {
		request.Header.Set("X-API-Key", b.apiKey)
	}
	for _, cookie := range b.cookies {
		request.AddCookie(cookie)
	}
	response, err := b.sender.Do(request)
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }() // it is only read
	for _, cookie := range response.Cookies() {
		isReplaced := func(old *http.Cookie) bool { return old.Name == cookie.Name }
		b.cookies = append(slices.DeleteFunc(b.cookies, isReplaced), cookie)
	}
	decoder := json.NewDecoder(io.LimitReader(response.Body, maxAnswerBytes))
	if response.StatusCode >= http.StatusMultipleChoices {
		refusal := &client.Error{Message: response.Status}
		_ = decoder.Decode(refusal) // otherwise the status is all that is known
		return refusal
	}
	if result == nil {
		return nil
	}
	return decoder.Decode(result)
}
