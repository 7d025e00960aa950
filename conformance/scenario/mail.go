package scenario

import (
	"context"
	"fmt"
	"net/url"

	"mirnode/internal/base/lazyregexp"
)

// Mail is a mail that a node wrote to a person.
type Mail struct{ Subject, Text string }

// mailsArgs are the members of "mails".
type mailsArgs struct {
	// The recipient's address.
	To string `json:"to"`
}

var mailedLink = lazyregexp.New(`https?://\S+`)

// readMails reads the emails that the nodes have sent to an address. The answer has the list mails,
// oldest first. Each email has subject and text. If it contains a link, it also has the link's path
// (including the query) and token.
func readMails(_ context.Context, p *play, args *mailsArgs) error {
	if p.world.Mails == nil {
		return fmt.Errorf("%w: the case lacks \"accounts\" under needs", errSteps)
	}
	found, err := p.world.Mails(args.To)
	if err != nil {
		return err
	}
	mails := make([]map[string]string, len(found))
	for i, m := range found {
		mails[i] = map[string]string{"subject": m.Subject, "text": m.Text}
		link, err := url.Parse(mailedLink.FindString(m.Text))
		if err != nil {
			return fmt.Errorf("the link in the email %q: %w", shorten(m.Subject), err)
		}
		if link.Host != "" {
			mails[i]["path"], mails[i]["token"] = link.RequestURI(), link.Query().Get("token")
			p.world.secrets.add(mails[i]["token"])
		}
	}
	p.answer, err = jsonAnswer(map[string]any{"mails": mails})
	return err
}
