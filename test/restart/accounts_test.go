package restart_test

import (
	"context"
	"net/http"
	"net/http/cookiejar"
	"regexp"
	"strings"
	"time"

	"mirnode/client"
	"mirnode/cluster"
)

// This file has what the people of the story do with their accounts.

var logInToken = regexp.MustCompile(`/auth/link\?token=(?P<token>[\w-]+)`)

// logIn returns the browser of a person who has logged in at a node.
func (w *world) logIn(at *member, user string) *client.Client {
	jar, err := cookiejar.New(nil)
	w.must(err)
	browser, err := client.New("https://"+at.domain,
		client.Options{HTTP: &http.Client{Transport: w.browser.Transport, Jar: jar}, Patience: client.NoRetries})
	w.must(err)
	email := user + "@mail.test"
	w.insist("log in", func(ctx context.Context) error {
		if err := exchange(ctx, browser, http.MethodPost, "/auth/magic-link", object{"email": email}, nil); err != nil {
			return err
		}
		w.pass(time.Second)
		mails, err := cluster.ReadMails(at.settings["accounts.mail_dir"], email)
		w.must(err)
		token := ""
		for _, mail := range mails {
			if found := logInToken.FindStringSubmatch(mail.Text); found != nil {
				token = found[logInToken.SubexpIndex("token")]
			}
		}
		return exchange(ctx, browser, http.MethodPost, "/auth/magic-link/consume", object{"token": token}, nil)
	})
	return browser
}

// adopt gives an issuer an organisation, whose owner, the editor, then gets its alerts by email.
func (w *world) adopt(i *issuer) {
	browser := w.logIn(w.members[i.Home], "editor")
	var organisation struct{ ID string }
	w.send(browser, http.MethodPost, "/orgs", object{"name": "The publisher"}, &organisation)
	w.Team = organisation.ID
	w.send(browser.WithAPIKey(i.APIKey), http.MethodPost, "/orgs/"+organisation.ID+"/issuers", object{}, nil)
}

// release has the editor create an issuer for the team, and take it out of the team again.
func (w *world) release(name string) {
	browser := w.logIn(w.home, "editor")
	var created client.NewIssuer
	w.send(browser, http.MethodPost, "/issuers", object{"name": name, "organisation": w.Team}, &created)
	w.step("release an issuer", func(ctx context.Context) error {
		err := exchange(ctx, browser, http.MethodDelete, "/orgs/"+w.Team+"/issuers/"+created.ID, nil, nil)
		if err != nil && strings.Contains(err.Error(), "has no such issuer") {
			return nil // the first attempt has arrived after all
		}
		return err
	})
}

// customer is a user of a shop, with an account at a node. Shop is the label of an issuer.
type customer struct{ User, Node, Shop string }

// habit is what a customer does after accepting an invitation has failed.
type habit int

const (
	triesAgain       habit = iota // with the same code
	checksTheAccount              // and leaves the rest to the node if the account has a link
)

// link has a shop invite a customer once, and the customer accept.
func (w *world) link(c customer, afterFailure habit) {
	browser := w.logIn(w.members[c.Node], c.User)
	var code string
	w.step("invite a customer", func(ctx context.Context) error {
		invitation, err := w.desk(w.Issuers[c.Shop]).Invite(ctx, client.Person{User: c.User})
		if err == nil {
			code = invitation.Code
		}
		return err
	})
	w.step("accept an invitation", func(ctx context.Context) error {
		if afterFailure == checksTheAccount {
			var own client.Links
			if err := exchange(ctx, browser, http.MethodGet, "/links", nil, &own); err != nil || len(own.Links) > 0 {
				return err
			}
		}
		return exchange(ctx, browser, http.MethodPost, "/links/accept", object{"code": code, "shared": true}, nil)
	})
	w.Linked = append(w.Linked, c)
}
