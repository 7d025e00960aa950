package feed

import (
	"crypto/sha256"
	"fmt"
	"slices"
	"time"

	"mirnode/client"
	"mirnode/internal/format/lookalike"
)

const (
	// maxNamesakes bounds the namesakes that one issuer is told about. Each takes a registered domain.
	maxNamesakes = 1_000
	// maxNamesakeMails bounds the mails about namesakes that one issuer gets within a day. Further
	// namesakes are only in its feed.
	maxNamesakeMails = 3
)

// namesakes is what an issuer has been told about its namesakes. Its slices are never changed, only
// replaced.
type namesakes struct {
	Zones  []string    `json:"zones"`  // see lookalike.Zone
	Mailed []time.Time `json:"mailed"` // the latest mails
}

// Namesake alerts an issuer of this node to a namesake. It does so once for each registrable domain,
// however often it is called and however many issuers and subdomains that domain has.
func (f *Feed) Namesake(issuer string, later client.Namesake) error {
	record, _, err := f.o.Store.Issuer(f.ctx, issuer) // it may not have been followed yet
	if err != nil {
		return err
	}
	zone := lookalike.Zone(later.Domain)
	return f.change(func(c *change) error {
		c.issuer(record)
		w := c.watch(issuer)
		told := w.Namesakes
		known := slices.Contains(told.Zones, zone)
		if w.Domain == "" || !known && len(told.Zones) >= maxNamesakes {
			return nil
		}
		if err := c.raiseOnce(issuer, namesakeItem(zone, later)); err != nil || known {
			return err
		}
		told.Zones = append(slices.Clip(told.Zones), zone)
		told.Mailed = slices.DeleteFunc(slices.Clone(told.Mailed), func(at time.Time) bool {
			return c.now.Sub(at) >= 24*time.Hour
		})
		alert := namesakeAlert(w.Domain, later)
		alert.Advice += f.whereToLook(issuer)
		if len(told.Mailed) < maxNamesakeMails {
			told.Mailed = append(told.Mailed, c.now)
			c.alert(issuer, alert)
		} else {
			c.add(issuer, alert.Type, true, alert.Data)
		}
		c.edit(issuer).Namesakes = told
		return nil
	})
}

func namesakeItem(zone string, later client.Namesake) client.AttentionItem {
	sum := sha256.Sum256([]byte(zone))
	return client.AttentionItem{
		Kind: client.AttentionNamesake, ID: fmt.Sprintf("%s-%x", client.AttentionNamesake, sum[:16]),
		Domain: later.Domain, Issuer: later.IssuerID,
	}
}

// namesakeAlert leaves the namesake's name and domain out of the mail, because a stranger has chosen
// them, and a mail program would turn the domain into a link.
func namesakeAlert(own string, later client.Namesake) Alert {
	likeness := "Its name looks the same as yours, and its domain looks like yours."
	switch {
	case !later.SimilarDomain:
		likeness = "Its name looks the same as yours."
	case !later.SameName:
		likeness = "Its domain looks like yours."
	}
	return Alert{
		Type:    client.FeedNamesake,
		Data:    client.FeedData{Issuer: later.IssuerID, Domain: later.Domain},
		Subject: "Another signer could be mistaken for " + own,
		Text:    fmt.Sprintf("The signer %s\nhas verified a domain.\n%s\n", later.IssuerID, likeness),
		Advice:  namesakeAdvice,
	}
}

const namesakeAdvice = `
If that signer is yours, or has nothing to do with you, you need not do
anything. Readers see each signer's domain, and since when it has been verified.

If it pretends to be you, report it to the operator of its server and to
the registrar of its domain.
`
