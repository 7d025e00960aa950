package budget

import (
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/base/refusal"
)

const (
	// warnDays is how many days before the reserve is reached the operator is warned.
	warnDays = 7
	// sampleEvery is the time between two samples of the data's size.
	sampleEvery = time.Hour
	// listed is how many payers a status names.
	listed = 10
)

// diskFull returns the refusal of a stranger once only the reserve is free.
func diskFull(c Charge) error {
	refused := &refusal.Error{
		Kind: refusal.Unavailable, RetryAfter: time.Hour,
		Message: "this node is running out of disk space, and stores new data only for its exempt domains",
		Hint:    "try again later, or tell the node's operator; revocations and deletions still work",
	}
	switch {
	case c.isClaim:
		refused.Message = "this node is running out of disk space, and accepts new claims only from its exempt domains"
		refused.Hint = "send the claim to another node, or try again later"
	case c.class == rows:
		refused.Message = "this node is running out of disk space, so it cannot add your request to its access log"
		refused.Hint = "try again later, or tell the node's operator; public look-ups still work without an API key"
	}
	return refused
}

// Disk describes the space of the node's data, in bytes.
type Disk struct {
	Stored   int64 // what the store, the access log, the accounts and all other data take
	Free     int64
	Capacity int64 // 0 if it is not known, in which case Free means nothing
	Backups  Backups
}

// Backups describes the scheduled backups that take their space from the same [Disk]. The zero value has none.
type Backups struct {
	Newest     int64 // the size of the newest one, in bytes
	Kept, Keep int   // how many there are, and how many the node keeps
	Every      time.Duration
}

// withBackups returns how much of the disk a growth of the data takes, once every kept backup has a copy of it.
func (d Disk) withBackups(growth int64) int64 {
	packed := min(1, float64(d.Backups.Newest)/float64(max(1, d.Stored)))
	return int64(float64(growth) * (1 + packed*float64(d.Backups.Keep)))
}

// daysUntil returns how long some free bytes will last, or nil if they will last for ever. Besides the daily growth,
// each new backup takes more space until the node has as many as it keeps.
func (d Disk) daysUntil(room, growth int64) *float64 {
	b := d.Backups
	toCome := b.Newest * int64(max(0, b.Keep-b.Kept))
	var days float64
	switch {
	case toCome > room:
		days = float64(room) / (float64(growth) + float64(b.Newest)*float64(day)/float64(b.Every))
	case growth > 0:
		days = float64(room-toCome) / float64(growth)
	default:
		return nil
	}
	return &days
}

// sample is the size of the data at a time.
type sample struct {
	At     time.Time `json:"at"`
	Stored int64     `json:"stored"`
}

// reserve returns the free space that strangers cannot use. The caller of this and the next two
// methods holds mu.
func (l *Ledger) reserve() int64 { return min(l.options.Reserve, l.disk.Capacity/20) }

func (l *Ledger) isFull() bool { return l.reserve() > 0 && l.disk.Free < l.reserve() }

// DiskIsFull reports whether only the reserve is free. It is false for a nil Ledger.
func (l *Ledger) DiskIsFull() bool {
	if l == nil {
		return false
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.isFull()
}

// Shortages returns how many times the disk has had room again after the ledger had refused a record
// for lack of it. It is 0 for a nil Ledger.
func (l *Ledger) Shortages() uint64 {
	if l == nil {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.short && !l.isFull() {
		l.short = false
		l.shortages++
	}
	return l.shortages
}

// growth returns by how many bytes the data has grown during the last day. It never extrapolates from
// a shorter time, which would turn each import into an alarm.
func (l *Ledger) growth(now time.Time) int64 {
	if len(l.samples) == 0 {
		return 0
	}
	first := l.samples[0]
	days := max(1, float64(now.Sub(first.At))/float64(day))
	return int64(float64(max(0, l.disk.Stored-first.Stored)) / days)
}

// measure looks at the disk, and keeps the samples that cover the last day.
func (l *Ledger) measure() {
	disk := l.options.Disk()
	l.mu.Lock()
	defer l.mu.Unlock()
	now := l.turnDay()
	l.disk = disk
	// A compaction, or a clock that was set back, makes samples useless.
	l.samples = slices.DeleteFunc(l.samples, func(s sample) bool { return s.At.After(now) || s.Stored > disk.Stored })
	if n := len(l.samples); n == 0 || now.Sub(l.samples[n-1].At) >= sampleEvery {
		l.samples = append(l.samples, sample{now, disk.Stored})
	}
	for len(l.samples) > 1 && now.Sub(l.samples[1].At) >= day {
		l.samples = l.samples[1:]
	}
}

// summary is Status without the list of payers. The caller holds mu.
func (l *Ledger) summary() *client.StorageBudgets {
	s := &client.StorageBudgets{
		GrowthBytes: l.disk.withBackups(l.growth(l.turnDay())),
		DomainLimit: l.options.Domain, StrangersLimit: l.options.Strangers,
		ReserveBytes: l.reserve(), Full: l.isFull(), Refused: l.refused,
	}
	s.StrangersBytes = l.stored.Strangers
	s.SignedUpBytes = l.stored.SignedUp + l.stored.NoDomain + l.read.SignedUp + l.read.NoDomain
	if l.disk.Capacity == 0 {
		return s
	}
	s.FreeBytes = max(0, l.disk.Free)
	if s.Full {
		s.DaysLeft = new(0.0)
	} else {
		s.DaysLeft = l.disk.daysUntil(s.FreeBytes-s.ReserveBytes, s.GrowthBytes)
		s.Filling = s.DaysLeft != nil && *s.DaysLeft < warnDays
	}
	return s
}

// Status describes today's budgets and the disk. It returns nil for a nil Ledger.
func (l *Ledger) Status() *client.StorageBudgets {
	if l == nil {
		return nil
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	s := l.summary()
	for _, who := range l.largest(listed) {
		a := l.accounts[who]
		user := client.StorageUser{
			Domain: who.Domain, Exempt: who.Exempt, NoDomain: who.NoDomain, Bytes: a.total(), Refused: a.refused,
			Share: who.Home != 0, Reads: who.Reads,
		}
		switch {
		case user.Share:
			user.Limit = l.options.Domain / verifiedShare
		case !user.Exempt:
			user.Limit, _, _ = l.limitsOf(who)
		}
		s.Largest = append(s.Largest, user)
	}
	return s
}
