package logindex

import (
	"context"
	"crypto/rand"
	"slices"
	"strconv"
	"strings"
	"sync"

	"mirnode/client"
)

// versions remembers when each head last changed. It finds that out by comparing the heads whenever
// somebody asks, so the code that changes them does not have to report it. The zero value is ready.
type versions struct {
	mu     sync.Mutex
	run    string // begins every cursor, so that those of other processes are not misread
	latest uint64
	heads  map[string]versionedHead // by origin
}

type versionedHead struct {
	client.IndexHead
	changed uint64 // the version in which more than the time and the signature last changed
	renewed uint64 // the version in which anything last changed
}

// Changes returns what has changed since the answer that had the cursor. For any other cursor,
// including "", it returns all heads. A nil Service has none.
func (s *Service) Changes(ctx context.Context, cursor string) client.IndexHeads {
	all := s.Heads(ctx, nil)
	if s == nil {
		return all
	}
	return s.versions.since(cursor, all.Heads)
}

func (v *versions) since(cursor string, heads []client.IndexHead) client.IndexHeads {
	v.mu.Lock()
	defer v.mu.Unlock()
	if v.heads == nil {
		v.run = rand.Text()[:8]
		v.heads = make(map[string]versionedHead)
	}
	var seen uint64
	if number, ok := strings.CutPrefix(cursor, v.run); ok {
		if parsed, err := strconv.ParseUint(number, 10, 64); err == nil && parsed <= v.latest {
			seen = parsed
		}
	}
	answer := client.IndexHeads{Heads: []client.IndexHead{}, Renewed: map[string]string{}}
	for _, head := range heads {
		// A fault is repeated, because the peer may not have been able to examine it the last time.
		switch known := v.update(head); {
		case known.changed > seen || head.Fault != "":
			answer.Heads = append(answer.Heads, head)
		case known.renewed > seen:
			_, answer.Renewed[head.Origin] = cutAtTime(head.Head)
		}
	}
	answer.Next = v.run + strconv.FormatUint(v.latest, 10)
	return answer
}

// update records the present state of a head. The caller holds mu.
func (v *versions) update(head client.IndexHead) versionedHead {
	known := v.heads[head.Origin]
	sameChecks := slices.Equal(known.Checks, head.Checks)
	if sameChecks && known.Head == head.Head {
		return known
	}
	v.latest++
	before, _ := cutAtTime(known.Head)
	if now, _ := cutAtTime(head.Head); now != before || !sameChecks {
		known.changed = v.latest
	}
	known.renewed = v.latest
	known.IndexHead = head
	v.heads[head.Origin] = known
	return known
}

// cutAtTime splits a signed head before its last line of text, which has the time.
func cutAtTime(signed string) (beginning, end string) {
	text, _, _ := strings.Cut(signed, "\n\n")
	at := strings.LastIndexByte(text, '\n') + 1
	return signed[:at], signed[at:]
}

// renewed returns the latest known head of a log with another end. If the peer has renewed a
// different head, the signature does not match, and the result is refused like any invalid head.
func (l *log) renewed(end string) *client.IndexHead {
	l.mu.RLock()
	defer l.mu.RUnlock()
	head := client.IndexHead{Origin: l.name, Head: l.note}
	if len(l.offers) > 0 {
		latest := &l.offers[len(l.offers)-1]
		head.Head = string(latest.head.Note)
		head.Checks = latest.checks
	}
	beginning, _ := cutAtTime(head.Head)
	head.Head = beginning + end
	return &head
}
