package restart_test

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/format/vindex"
	"mirnode/internal/stage/testnet"
	"mirnode/protocol"
)

// answers are all that the nodes have said, as a set of lines such as
//
//	late.test /claims/<alice at shop.test> .key.status = withdrawn
//
// Random IDs are replaced by their names in the story, and times are cut to the hour.
type answers map[string]bool

var (
	// incidental matches the members that may differ between two uninterrupted plays.
	incidental = regexp.MustCompile(`\.(?:` + strings.Join([]string{
		// The order of concurrent entries decides positions, and with them all hashes and signatures.
		`index`, `receipt`, `\w+Receipt`, `logSize`, `cursor`, `asOf`, `proof`,
		// A request that is repeated is a little later.
		`ageAtIngestSeconds`,
		// A node that has just started looks at DNS again. What it has logged is compared separately.
		`fetchedAt`, `expiresAt`, `history`, `domainSeenAt`,
	}, "|") + `)$`)
	// incidentalMail matches the subjects of digests and of log-in links.
	incidentalMail = regexp.MustCompile(`^(?:\d+ (?:security alerts|updates)|Your link to (?:log in|sign up))`)
	timeOfDay      = regexp.MustCompile(`(?P<hour>\d{4}-\d\d-\d\dT\d\d):\d\d:[\d.]+Z`)
	digestItem     = regexp.MustCompile(`\n\d+\. (?P<subject>.*)\n.* UTC\n`)
	random         = regexp.MustCompile(`[\w+/-]{22,}=*`)
)

// inquiry collects the answers.
type inquiry struct {
	*world
	answers answers
	naming  *strings.Replacer
}

// askEverybody asks the home and the peer. Then all keys leave DNS, and the latecomer joins, which
// therefore depends on what both of the others have logged.
func (w *world) askEverybody() answers {
	q := &inquiry{world: w, answers: answers{}}
	var names []string
	for name, i := range w.Issuers {
		names = append(names, i.ID, "<"+name+">")
	}
	for _, ids := range []map[string]string{w.Claims, w.Assertions, w.Keys} {
		for name, id := range ids {
			names = append(names, id, "<"+name+">")
		}
	}
	q.naming = strings.NewReplacer(names...)

	// A question can remind a node of work that it has forgotten, so the logs and the feed come first.
	q.readLog(w.home)
	q.readLog(w.peer)
	q.askAsTheHerald()
	q.askAboutLinks()
	q.askAsAReader(w.home)
	q.askAsAReader(w.peer)
	q.readMails()

	for name := range w.Domains {
		w.changeDomain(name, func(d *testnet.Domain) { d.Keys = nil })
	}
	w.latecomer.start()
	time.Sleep(joiningTakes)
	if q.answers["peer.test has logged = "+string(protocol.KindDomainSighting)] {
		// For a minute, a node may keep what it concluded from half of the evidence. The latecomer must
		// have all the evidence by now, so the others need not spend that minute polling.
		w.home.stop()
		w.peer.stop()
		time.Sleep(time.Minute)
	}
	q.askAsAReader(w.latecomer)
	return q.answers
}

func (q *inquiry) note(format string, args ...any) {
	question, answer, _ := strings.Cut(q.naming.Replace(fmt.Sprintf(format, args...)), " = ")
	answer = timeOfDay.ReplaceAllString(answer, "${hour}h")
	q.answers[question+" = "+random.ReplaceAllString(answer, "…")] = true
}

// ask notes the status and every member of an answer.
func (q *inquiry) ask(who string, node *client.Client, path string) {
	address, err := url.Parse(path)
	q.must(err)
	answer, err := node.Do(q.t.Context(), client.Request{Path: address.Path, Query: address.Query()})
	q.must(err)
	var body any
	q.must(json.Unmarshal(answer.Body, &body))
	q.note("%s %s = %d", who, path, answer.Status)
	q.flatten(who+" "+path+" ", body)
}

func (q *inquiry) flatten(path string, value any) {
	switch value := value.(type) {
	case object:
		for name, member := range value {
			if !incidental.MatchString("." + name) {
				q.flatten(path+"."+name, member)
			}
		}
	case []any:
		for i, element := range value {
			// A node lists claims in the order in which it got them, so they go by their IDs.
			members, _ := element.(object)
			q.flatten(fmt.Sprint(path, ".", cmp.Or(members["claimId"], any(i))), element)
		}
	default:
		q.note("%s = %v", path, value)
	}
}

func (q *inquiry) askAsAReader(m *member) {
	ask := func(path string) { q.ask(m.domain, m.public, path) }
	for _, i := range q.Issuers {
		ask("/issuers/" + i.ID)
	}
	for file := range q.Files {
		ask(fmt.Sprintf("/assertions?hash=%x", sha256.Sum256([]byte(file))))
	}
	found, err := m.public.LookUpSimilar(q.t.Context(), looksOf("fake").String())
	q.must(err)
	for _, match := range found.Matches {
		q.note("%s has a picture like the fake, and its detail code = %t", m.domain, match.Detail != "")
	}
	// The first reader of a domain's claims makes a node look the domain up in the background.
	for _, id := range q.Claims {
		_, _ = m.public.Claim(q.t.Context(), id) // some are erased
	}
	time.Sleep(stepTakes)
	for _, id := range q.Claims {
		ask("/claims/" + id)
	}
	for domain := range q.Domains {
		ask("/claims?domain=" + domain)
	}
	for _, id := range q.Erasures {
		ask("/erasures/" + id)
	}
	ask("/log/index/faults")
	forks, err := m.public.Forks(q.t.Context())
	q.must(err)
	q.note("%s forks = %d", m.domain, len(forks))
	heads, err := m.public.IndexHeads(q.t.Context())
	q.must(err)
	for _, signed := range heads.Heads {
		head, _, err := vindex.ReadHead([]byte(signed.Head))
		q.note("%s has a recent head of %s = %t", m.domain, signed.Origin, err == nil && head.Time.After(q.began.Add(-time.Minute)))
	}
}

// askAsTheHerald asks for what only an issuer can see.
func (q *inquiry) askAsTheHerald() {
	herald := q.Issuers["herald"]
	if herald == nil {
		return
	}
	desk := q.desk(herald)
	var page client.FeedPage
	answer, err := desk.Do(q.t.Context(), client.Request{Path: "/feed/events", Query: url.Values{"cursor": {"0"}}})
	q.must(err)
	q.must(json.Unmarshal(answer.Body, &page))
	q.receiving.Lock()
	ofLink := make(map[string]string)
	counts := make(map[string]int)
	for _, event := range page.Events {
		name := fmt.Sprintf("%s (alert %t, delivered %t)", event.Type, event.Alert, q.Delivered[event.ID])
		if event.Data.Reference == "" {
			counts[name]++
		} else {
			ofLink[event.Data.Reference] += name
		}
	}
	q.receiving.Unlock()
	for _, events := range ofLink {
		counts["about a link: "+events]++
	}
	for event, count := range counts {
		q.note("the Herald's events %s = %d", event, count)
	}
	q.ask("the Herald", desk, "/issuers/"+herald.ID+"/attention")
}

// askAboutLinks asks both the shop and the customer about each link.
func (q *inquiry) askAboutLinks() {
	asked := make(map[string]bool)
	for _, c := range q.Linked {
		desk := q.desk(q.Issuers[c.Shop])
		q.ask(c.Shop, desk, "/links/status?userExternalId="+c.User)
		q.ask(c.Shop, desk, "/history?userExternalId="+c.User)
		if !asked[c.User] {
			asked[c.User] = true
			q.ask(c.User, q.logIn(q.members[c.Node], c.User), "/links")
		}
	}
}

// readMails notes the alerts that the home has mailed. They are not counted, because one may arrive twice.
func (q *inquiry) readMails() {
	if q.Issuers["herald"] == nil {
		return
	}
	// Alerts wait for up to ten minutes to form a digest, but a start sends them at once.
	q.home.stop()
	q.home.start()
	q.pass(stepTakes)
	mails, err := cluster.ReadMails(q.home.settings["accounts.mail_dir"], "")
	q.must(err)
	for _, mail := range mails {
		subjects := []string{mail.Subject}
		for _, item := range digestItem.FindAllStringSubmatch(mail.Text, -1) {
			subjects = append(subjects, item[digestItem.SubexpIndex("subject")])
		}
		for _, subject := range slices.DeleteFunc(subjects, incidentalMail.MatchString) {
			q.note("%s was told = %s", mail.To, subject)
		}
	}
}

func (m *member) entries() (all []protocol.Entry) {
	m.world.insist("read a log", func(ctx context.Context) (err error) {
		all, err = m.public.Log().Entries(ctx, 0, 0) // the story fits one page
		return err
	})
	return all
}

// readLog notes the kinds in a node's log, and what the node has testified to there.
func (q *inquiry) readLog(m *member) {
	var hashes []string
	for _, e := range m.entries() {
		q.note("%s has logged = %s", m.domain, e.Kind)
		switch e.Kind {
		case protocol.KindObservation, protocol.KindDomainSighting, protocol.KindErasure, protocol.KindDecision:
			hashes = append(hashes, hex.EncodeToString(e.Record[:]))
		}
	}
	records, err := m.public.Records(q.t.Context(), hashes)
	q.must(err)
	for _, held := range records {
		record, err := protocol.ParseRecord(held.Kind, []byte(held.Body))
		q.must(err)
		switch r := record.(type) {
		case *protocol.Observation:
			q.note("%s has observed at %s = %s, gone %t", m.domain, r.Domain, r.Key.Fingerprint, r.Gone)
		case *protocol.DomainSighting:
			q.note("%s has sighted %s at %s = %s to %s", m.domain, r.IssuerID, r.Domain,
				r.Since.Format(time.RFC3339), r.Until.Format(time.RFC3339))
		case *protocol.Erasure:
			q.note("%s has erased %x = true", m.domain, r.Record)
		case *protocol.Decision:
			q.note("%s has decided about %s = %s", m.domain, r.Target, r.Action)
		}
	}
}

// wantSame reports the lines in which two plays differ.
func (w *world) wantSame(got, want answers) {
	both := maps.Clone(got)
	maps.Copy(both, want)
	var differences strings.Builder
	for _, line := range slices.Sorted(maps.Keys(both)) {
		if !want[line] {
			differences.WriteString("\n got: " + line)
		} else if !got[line] {
			differences.WriteString("\nwant: " + line)
		}
	}
	if differences.Len() > 0 {
		w.t.Errorf("the answers differ from those of the uninterrupted story:%s", &differences)
	}
}

// wantFacts checks the uninterrupted story, since its own restarts could lose something too.
func (w *world) wantFacts(got answers) {
	if line := "home.test has logged = late-entries"; got[line] {
		w.t.Errorf("the answers have the line %q, want no such finding about the honest peer", line)
	}
	for name := range w.Claims {
		want := http.StatusOK
		if name == "bob at herald.test" {
			want = http.StatusNotFound // it was erased before the latecomer could get it
		}
		if line := fmt.Sprintf("late.test /claims/<%s> = %d", name, want); !got[line] {
			w.t.Errorf("the answers lack the line %q", line)
		}
	}
	if *showAnswers {
		w.t.Log(strings.Join(slices.Sorted(maps.Keys(got)), "\n"))
	}
}

func wantEveryKind(t *testing.T, got answers) {
	kinds := append(protocol.DeclaredKinds(),
		protocol.KindClaim, protocol.KindObservation, protocol.KindErasure, protocol.KindDescriptor,
		protocol.KindAssertion, protocol.KindRevocation, protocol.KindIssuer, protocol.KindMetadata,
		protocol.KindContentCode, protocol.KindFurtherCodes, protocol.KindAuditRoot, protocol.KindIndexRoot)
	for _, kind := range kinds {
		if !got["home.test has logged = "+string(kind)] && !got["peer.test has logged = "+string(kind)] {
			t.Errorf("the story has no record of the kind %s: add one", kind)
		}
	}
}
