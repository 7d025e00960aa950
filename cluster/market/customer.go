package market

import (
	"context"
	"errors"
	"net/http"
	"net/url"
	"regexp"
	"slices"

	"mirnode/client"
	"mirnode/cluster"
)

var logInToken = regexp.MustCompile(`/auth/link\?token=(?P<token>\S+)`)

// Customer is a person who is logged in at a node. It is not safe for concurrent use.
type Customer struct{ node *client.Client }

// SignUp creates an account for an address that has had no mail yet. dir is the cluster's folder.
func SignUp(ctx context.Context, dir string, node cluster.Node, email string) (*Customer, error) {
	options := client.Options{HTTP: &http.Client{Jar: new(cookies)}, Patience: client.NoRetries}
	browser, err := client.New(node.URL, options)
	if err != nil {
		return nil, err
	}
	c := &Customer{browser}
	if err := c.Send(ctx, http.MethodPost, "/auth/magic-link", map[string]string{"email": email}, nil); err != nil {
		return nil, err
	}
	var token string
	err = await(ctx, func() error {
		mails, err := cluster.ReadMails(cluster.MailDir(dir), email)
		for _, mail := range mails {
			if found := logInToken.FindStringSubmatch(mail.Text); found != nil {
				token = found[logInToken.SubexpIndex("token")]
				return nil
			}
		}
		return errors.Join(errors.New("no log-in link has arrived"), err)
	})
	if err != nil {
		return nil, err
	}
	return c, c.Send(ctx, http.MethodPost, "/auth/magic-link/consume", map[string]string{"token": token}, nil)
}

// Share has a shop invite one of its users, and accepts the invitation with sharing turned on.
func (c *Customer) Share(ctx context.Context, shop *Shop, user string) (link client.Link, _ error) {
	invitation, err := shop.Home.Invite(ctx, client.Person{User: user})
	if err != nil {
		return link, err
	}
	// The customer's node may not have confirmed the shop's domain yet.
	body := map[string]any{"code": invitation.Code}
	if err := await(ctx, func() error { return c.Send(ctx, http.MethodPost, "/links/show", body, nil) }); err != nil {
		return link, err
	}
	body["shared"] = true
	err = c.Send(ctx, http.MethodPost, "/links/accept", body, &link)
	return link, err
}

// Send sends a request in the customer's session. body and answer are JSON values, and may be nil.
func (c *Customer) Send(ctx context.Context, method, path string, body, answer any) error {
	return send(ctx, c.node, client.Request{Method: method, Path: path}, body, answer)
}

// cookies are those of one node. Like a browser on localhost, it sends secure cookies over HTTP.
type cookies []*http.Cookie

func (jar *cookies) Cookies(*url.URL) []*http.Cookie { return *jar }

func (jar *cookies) SetCookies(_ *url.URL, received []*http.Cookie) {
	for _, cookie := range received {
		*jar = append(slices.DeleteFunc(*jar, func(old *http.Cookie) bool { return old.Name == cookie.Name }), cookie)
	}
}
