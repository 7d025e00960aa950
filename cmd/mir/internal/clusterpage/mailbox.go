package clusterpage

import (
	"context"
	"errors"
	"os"
	"slices"
	"sync"
	"time"

	"mirnode/cluster"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/wait"
)

const (
	maxMails = 20 // that the page lists
	linkPoll = 20 * time.Millisecond
)

var logInLink = lazyregexp.New(`http://\S+\.localhost:\d+/auth/link\?\S+`)

// Mail is an email that a node has written since the page started.
type Mail struct {
	cluster.Mail
	Number int    `json:"number"`        // counts the emails, from 1
	Link   string `json:"link,omitzero"` // logs in, or confirms a session; "" if it has no such link
}

// mailbox follows the folder into which the nodes write their emails. It is safe for concurrent use.
type mailbox struct {
	dir string

	mu      sync.Mutex
	names   []string        // of the folder's files when they were last read
	seen    map[string]bool // the emails in them, by identity
	count   int             // of the emails that have been listed
	arrived []Mail          // the newest of those, oldest first
}

// openMailbox leaves out the emails that are there already, whose links the demo has used.
func openMailbox(dir string) (*mailbox, error) {
	m := &mailbox{dir: dir}
	_, err := m.unseen()
	return m, err
}

// unseen returns the emails that are new since its last call. The caller holds mu.
func (m *mailbox) unseen() (fresh []Mail, _ error) {
	files, _ := os.ReadDir(m.dir) // ReadMails reports what is wrong with the folder
	names := make([]string, len(files))
	for i, file := range files {
		names[i] = file.Name()
	}
	if m.seen != nil && slices.Equal(names, m.names) {
		return nil, nil
	}
	mails, err := cluster.ReadMails(m.dir, "")
	if err != nil {
		return nil, err
	}
	seen := make(map[string]bool, len(mails))
	for _, mail := range mails {
		identity := mail.To + mail.Time.String() + mail.Text
		seen[identity] = true
		if !m.seen[identity] {
			fresh = append(fresh, Mail{Mail: mail, Link: logInLink.FindString(mail.Text)})
		}
	}
	m.names, m.seen = names, seen
	return fresh, nil
}

// list adds emails to those that the page shows. The caller holds mu.
func (m *mailbox) list(mails ...Mail) {
	for _, mail := range mails {
		m.count++
		mail.Number = m.count
		m.arrived = append(m.arrived, mail)
	}
	m.arrived = m.arrived[max(0, len(m.arrived)-maxMails):]
}

// Mails returns the newest twenty emails since the page started, oldest first. It leaves out those
// whose links the page has used itself.
func (p *Page) Mails() ([]Mail, error) {
	m := p.mailbox
	m.mu.Lock()
	defer m.mu.Unlock()
	fresh, err := m.unseen()
	m.list(fresh...)
	return slices.Clone(m.arrived), err
}

// takeLink calls request, and returns the link that then arrives for an address. Nobody else sees it.
func (m *mailbox) takeLink(ctx context.Context, to string, request func() error) (link string, _ error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	earlier, err := m.unseen()
	if err != nil {
		return "", err
	}
	m.list(earlier...)
	if err := request(); err != nil {
		return "", err
	}
	for link == "" {
		if !wait.For(ctx, linkPoll) {
			return "", errors.New("no log-in link has arrived")
		}
		fresh, err := m.unseen()
		if err != nil {
			return "", err
		}
		for _, mail := range fresh {
			if link == "" && mail.To == to && mail.Link != "" {
				link = mail.Link
			} else {
				m.list(mail)
			}
		}
	}
	return link, nil
}
