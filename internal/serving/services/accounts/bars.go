package accounts

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"mirnode/store/kv"
)

// Bar says that emailed links no longer admit some members to their team, because the domain of their
// addresses may have a new owner.
type Bar struct {
	Organisation string // its ID
	Domain       string
	Since        time.Time // when the node stopped counting the domain's record

	told bool
}

// Bars returns the bars of the organisation with an ID, or of all organisations for "", the oldest first.
// The errors are those of the file.
func (a *Accounts) Bars(organisation string) (all []Bar, _ error) {
	err := a.db.View(func(tx kv.Tx) error {
		for _, id := range keysOf(tx.Bucket([]byte(organisationsTable)), readOrganisationID(organisation)) {
			bars, err := a.barsOf(tx, id)
			if err != nil {
				return err
			}
			all = append(all, bars...)
		}
		return nil
	})
	slices.SortFunc(all, func(x, y Bar) int { return x.Since.Compare(y.Since) })
	return all, err
}

// barsOf leaves out the sold domains at which no member has an address.
func (a *Accounts) barsOf(tx kv.Tx, id []byte) (bars []Bar, _ error) {
	team := organisationID(id)
	for domain, since := range a.soldDomains(team) {
		o, err := organisationsTable.get(a.keys, tx, id)
		if o == nil || err != nil {
			return nil, err
		}
		for _, m := range o.Members {
			person, err := accountsTable.get(a.keys, tx, m.Account)
			if err != nil {
				return nil, err
			}
			if person != nil && isAtDomain(person.Email, domain) {
				bars = append(bars, Bar{team, domain, since, o.Bars[domain].Equal(since)})
				break
			}
		}
	}
	return bars, nil
}

const barText = `The DNS records of %s suggest that it may have a new owner, who
could read its email. A log-in link to an address there therefore no longer
gives access to your team.

%s

If the domain is still yours, somebody may have removed or replaced one of
your records. This page shows the records, and how to get back in:

%s/account/domain
`

// AnnounceBars tells the members of each team about its bars, once for each. The errors are those of the file.
func (a *Accounts) AnnounceBars() error {
	bars, err := a.Bars("")
	for _, bar := range bars {
		if !bar.told {
			err = errors.Join(err, a.db.Update(func(tx kv.Tx) error { return a.announceBar(tx, bar) }))
		}
	}
	return err
}

func (a *Accounts) announceBar(tx kv.Tx, bar Bar) error {
	id := readOrganisationID(bar.Organisation)
	o, err := organisationsTable.get(a.keys, tx, id)
	if o == nil || err != nil {
		return err
	}
	if o.Bars == nil {
		o.Bars = map[string]time.Time{}
	}
	o.Bars[bar.Domain] = bar.Since
	mail := Mail{
		Subject: "Addresses at " + bar.Domain + " no longer give access to your team",
		Text:    fmt.Sprintf(barText, bar.Domain, teamDetail(id, o), a.o.URL),
	}
	return errors.Join(organisationsTable.put(a.keys, tx, id, o), a.alertRoles(tx, o, urgent, mail, roles...))
}
