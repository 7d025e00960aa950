package budget

import (
	"cmp"
	"slices"
	"time"
)

// This file has today's accounts. The callers of its methods hold the ledger's mu.

// totals are the bytes that each group of payers has used today.
type totals struct {
	Strangers int64 `json:"strangers"`
	SignedUp  int64 `json:"signedUp,omitzero"` // the partners that signed themselves up
	NoDomain  int64 `json:"noDomain,omitzero"` // the senders without a verified domain
}

// payer names an account: a stranger's registrable domain, an exempt domain, or a sender without one.
type payer struct {
	Domain   string `json:"domain"`
	Exempt   bool   `json:"exempt,omitzero"`
	SignedUp bool   `json:"signedUp,omitzero"`
	NoDomain bool   `json:"noDomain,omitzero"` // Domain has the ID of an issuer or an account instead
	Reads    bool   `json:"reads,omitzero"`    // the account has the rows of reads and of failed requests
	// Home is set for a verified domain's share, so that no home can use up the share at another. It is a
	// hash of the home's domain, which keeps the saved accounts small.
	Home uint64 `json:"home,omitzero"`
}

// account is what one payer has stored today.
type account struct {
	bytes   [classes]int64
	refused uint64
}

func (a *account) total() (bytes int64) {
	for _, ofClass := range a.bytes {
		bytes += ofClass
	}
	return bytes
}

// turnDay empties the accounts if the date has changed, and returns the time.
func (l *Ledger) turnDay() time.Time {
	now := l.options.Now()
	if today := now.UTC().Truncate(day); !today.Equal(l.today) {
		l.today, l.accounts, l.warned = today, make(map[payer]*account), false
		l.stored, l.read = totals{}, totals{}
		l.fromReserve = 0
		l.allowances.Purge()
		clear(l.noticed)
	}
	return now
}

// add counts bytes, or gives them back if they are negative.
func (l *Ledger) add(who payer, class class, bytes int64) {
	l.addCharge(who, Charge{class: class}, bytes)
}

// addCharge is add for a charge that may be outside its payer's budget, or that of the payer's group.
func (l *Ledger) addCharge(who payer, c Charge, bytes int64) {
	if !c.outsideOwn {
		a := l.account(who)
		a.bytes[c.class] = max(0, a.bytes[c.class]+bytes)
	}
	if c.class == reserveChange || c.class == reserveOther {
		l.fromReserve += bytes
	}
	// No budget bounds an overdraft, so it must not displace others.
	if !who.Exempt && !c.outsideGroup && c.class != overdraft {
		_, _, used := l.limitsOf(who)
		*used = max(0, *used+bytes)
	}
	l.disk.Free -= bytes // until the disk is measured again
	l.changed = true
}

// account finds or opens a payer's account.
func (l *Ledger) account(who payer) *account {
	if a := l.accounts[who]; a != nil {
		return a
	}
	if len(l.accounts) >= maxAccounts {
		for _, small := range l.largest(maxAccounts)[maxAccounts/2:] {
			delete(l.accounts, small)
		}
	}
	l.accounts[who] = &account{}
	return l.accounts[who]
}

// largest returns up to n payers, beginning with the one that has stored the most.
func (l *Ledger) largest(n int) []payer {
	type ranked struct {
		payer
		bytes int64
	}
	all := make([]ranked, 0, len(l.accounts))
	for who, a := range l.accounts {
		all = append(all, ranked{who, a.total()})
	}
	slices.SortFunc(all, func(a, b ranked) int { return cmp.Compare(b.bytes, a.bytes) })
	payers := make([]payer, min(n, len(all)))
	for i := range payers {
		payers[i] = all[i].payer
	}
	return payers
}
