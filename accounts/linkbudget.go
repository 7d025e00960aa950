package accounts

import (
	"sync"
	"time"

	lru "github.com/hashicorp/golang-lru/v2/simplelru"
)

const (
	linksAtOnce  = 5                // mails with links to one address within linksPeriod
	linksPeriod  = 15 * time.Minute //
	maxAddresses = 100_000          // whose mails are counted
)

// throttle counts the mails to each address. It is safe for concurrent use.
type throttle struct {
	mu   sync.Mutex
	sent *lru.LRU[string, sentMails]
}

type sentMails struct {
	since time.Time
	count int
}

func newThrottle() *throttle {
	sent, err := lru.NewLRU[string, sentMails](maxAddresses, nil)
	if err != nil {
		panic(err) // for sizes below one
	}
	return &throttle{sent: sent}
}

func (t *throttle) allow(address []byte, now time.Time) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	sent, _ := t.sent.Get(string(address))
	if now.Sub(sent.since) >= linksPeriod {
		sent = sentMails{since: now}
	}
	sent.count++
	t.sent.Add(string(address), sent)
	return sent.count <= linksAtOnce
}
