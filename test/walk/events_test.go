package walk_test

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/testtier"
)

// eventSteps is the length of a shop's story.
const eventSteps = 70

var (
	customers  = []string{"4711", "4712", "4713"}
	precisions = []time.Duration{time.Second, time.Millisecond, time.Nanosecond}
)

// seller is a shop whose home signs its events.
type seller struct {
	*world
	random     *rand.Rand
	home, peer *member
	api        *client.Client
	id         string
	domains    []string // the present one is the last
	public     bool
	orders     []order

	want, backup ledger
	runIDs       map[int]string // of the runs that have been undone since the backup
	story        []string
}

// TestEventsCountOnceAndStayErased mixes everything that has ever doubled an event, published a private one
// or brought an erased customer back. After each step, both nodes must agree with a ledger.
func TestEventsCountOnceAndStayErased(t *testing.T) {
	testtier.Scenario(t)
	first := testtier.Seed(t)
	for i := range max(1, *seeds) {
		seed := first + uint64(i)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Setenv(testtier.SeedVariable, fmt.Sprint(seed))
			bubble.Run(t, bubble.Seeded(t), func(t *testing.T, n *bubble.Network) {
				s := newSeller(t, n, seed)
				defer func() {
					if t.Failed() {
						t.Logf("The steps were: %s", strings.Join(s.story, "; "))
					}
				}()
				for _, step := range s.plan() {
					s.story = append(s.story, step.name)
					s.placeOrder(time.Now().Add(-2 * time.Second))
					step.play()
					time.Sleep(2 * time.Minute) // so that no two orders share a minute
					s.compare()
				}
			})
		})
	}
}

func newSeller(t *testing.T, n *bubble.Network, seed uint64) *seller {
	s := &seller{world: newWorld(), random: rand.New(rand.NewPCG(seed, 0)), want: newLedger(), runIDs: map[int]string{}}
	s.founders = allFounders[:2]
	s.begin(t, n)
	s.home, s.peer = s.member("a"), s.member("b")
	operator, err := client.NewOperator("http://"+s.home.address.String()+":81", client.Options{HTTP: s.browser, Patience: client.NoRetries})
	s.must(err)
	issuer, firstKey, err := operator.CreateIssuer(t.Context(), "Boots")
	s.must(err)
	key, err := s.home.public.WithAPIKey(firstKey).NewAPIKey(t.Context(), issuer.ID,
		client.NewAPIKey{Label: "shop", Scopes: []string{"manage", "events", "history"}})
	s.must(err)
	s.id, s.api = issuer.ID, s.home.public.WithAPIKey(key.Secret)
	for day := range 12 {
		s.placeOrder(time.Now().AddDate(0, 0, -1-day))
	}
	s.changeDomain()
	return s
}

type sellerStep struct {
	name  string
	times int
	play  func()
}

// plan returns the steps in a random order. Each kind occurs in every story.
func (s *seller) plan() (steps []sellerStep) {
	for _, step := range []sellerStep{
		{"erase", 5, s.erase}, {"undo", 5, s.undo}, {"switch", 6, s.switchVisibility}, {"rotate", 2, s.rotate},
		{"change the domain", 2, s.changeDomain}, {"next log", 1, s.beginNextLog}, {"restart", 2, s.home.restart},
		{"back up", 2, s.backUp}, {"restore", 3, s.restore}, {"one event", 14, s.sendOne},
	} {
		steps = append(steps, slices.Repeat([]sellerStep{step}, step.times)...)
	}
	steps = append(steps, slices.Repeat([]sellerStep{{name: "list", play: s.sendList}}, eventSteps-len(steps))...)
	s.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	return steps
}

func (s *seller) placeOrder(around time.Time) {
	s.orders = append(s.orders, order{
		user: pick(s.random, customers), kind: pick(s.random, []string{"transaction.completed", ":review.written"}),
		at: around.UTC().Add(time.Duration(s.random.Int64N(int64(time.Second)))),
	})
}

func (s *seller) domain() string { return s.domains[len(s.domains)-1] }

// eventOf writes an order with a random precision.
func (s *seller) eventOf(o order) client.Event {
	kind := o.kind
	if strings.HasPrefix(kind, ":") {
		kind = s.domain() + kind
	}
	at := o.at.Truncate(pick(s.random, precisions))
	return client.Event{UserExternalID: o.user, Type: kind, OccurredAt: at.Format(time.RFC3339Nano)}
}

// post sends a value as JSON, and decodes a successful answer into another.
func (s *seller) post(path string, body, into any) (status int) {
	document, err := json.Marshal(body)
	s.must(err)
	answer, err := s.api.Do(s.t.Context(), client.Request{Method: http.MethodPost, Path: path, Body: document})
	s.must(err)
	if into != nil {
		s.must(answer.Err(), json.Unmarshal(answer.Body, into))
	}
	return answer.Status
}

func (s *seller) sendOne() {
	o := pick(s.random, s.orders)
	if got, want := s.post("/events", s.eventOf(o), nil), s.want.send([]order{o}, s.public, false)[0]; got != want {
		s.t.Fatalf("%+v got the status %d, want %d", o, got, want)
	}
}

// sendList sends some of the orders, and some of them twice.
func (s *seller) sendList() {
	orders, events := make([]order, 1+s.random.IntN(12)), []client.Event{}
	for i := range orders {
		orders[i] = pick(s.random, s.orders)
		if first := slices.Index(orders, orders[i]); first < i { // at another precision it would be another event
			events = append(events, events[first])
		} else {
			events = append(events, s.eventOf(orders[i]))
		}
	}
	want := s.want.send(orders, s.public, true)
	options := client.SubmitOptions{NoReceipts: s.random.IntN(2) == 0}
	for result, err := range s.api.InRun(client.NewRunID(), "").SendEvents(s.t.Context(), slices.Values(events), options) {
		s.must(err)
		i := result.Index
		if wantsReceipt := result.Err() == nil && !options.NoReceipts; result.Status != want[i] ||
			wantsReceipt != (result.Receipt != "") {
			s.t.Fatalf("%+v got %+v, want the status %d, and a receipt: %t", events[i], result, want[i], wantsReceipt)
		}
	}
}

func (s *seller) erase() { s.eraseUser(pick(s.random, customers)) }

func (s *seller) eraseUser(user string) {
	s.want.erase(user, time.Now())
	status, err := s.api.EraseEvents(s.t.Context(), s.id, client.ErasureOrder{User: user})
	if err != nil || status.Kept > 0 {
		s.t.Fatalf("the erasure of %s got %+v, %v; want no claims kept", user, status, err)
	}
}

func (s *seller) undo() {
	list, err := s.api.EventRuns(s.t.Context(), s.id)
	if err != nil || len(list.Runs) != s.want.runs {
		s.t.Fatalf("the runs are %+v, %v; want %d", list, err, s.want.runs)
	}
	if s.want.runs > 0 {
		s.runIDs[s.want.runs] = list.Runs[0].ID
		s.undoRun(s.want.runs)
	}
}

func (s *seller) undoRun(run int) {
	undone, err := s.api.UndoEvents(s.t.Context(), s.id, s.runIDs[run])
	if want := s.want.undo(run); err != nil || undone.Removed != want {
		s.t.Fatalf("undoing run %d got %+v, %v; want %d events removed", run, undone, err, want)
	}
}

func (s *seller) switchVisibility() {
	s.public = !s.public
	choice := map[bool]string{true: client.EventsPublic, false: client.EventsPrivate}[s.public]
	s.post("/issuers/"+s.id+"/events/key", map[string]string{"visibility": choice}, new(client.EventKeys))
}

func (s *seller) addRecord(name, value string) {
	s.change(s.domain(), func(d *testnet.Domain) { d.Texts[name] = append(slices.Clip(d.Texts[name]), value) })
}

// publishKey publishes the key that a request creates. A backup follows, because a restore cannot bring
// back a key or a secret that is younger than its backup.
func (s *seller) publishKey(path string) {
	var answer client.EventKeys
	request := client.Request{Method: http.MethodPost, Path: "/issuers/" + s.id + path}
	created, err := s.api.Do(s.t.Context(), request)
	s.must(err)
	s.must(created.Err(), json.Unmarshal(created.Body, &answer))
	newest := answer.Keys[len(answer.Keys)-1]
	s.addRecord(newest.Name, newest.Value)
	time.Sleep(2 * ttl)
	s.backUp()
}

func (s *seller) rotate() { s.publishKey("/events/key/rotate") }

// changeDomain makes no choice, so the events are private afterwards.
func (s *seller) changeDomain() {
	s.domains, s.public = append(s.domains, s.unique("boots%d.test")), false
	task, err := s.api.StartDomain(s.t.Context(), s.id, s.domain())
	s.must(err)
	s.addRecord(task.Name, task.Value)
	if check, err := s.api.CheckDomain(s.t.Context(), s.id); err != nil || !check.Verified {
		s.t.Fatalf("the check of %s got %+v, %v; want it verified", s.domain(), check, err)
	}
	s.publishKey("/events/key")
}

func (s *seller) beginNextLog() {
	s.must(beginNextLog(s.home, nil))
	time.Sleep(2 * onePoll)
	s.backUp()
}

func (s *seller) backUp() {
	s.must(backUp(s.home, nil))
	s.backup = s.want.backUp()
	clear(s.runIDs)
}

// restore brings back no run that has been undone.
func (s *seller) restore() {
	s.must(restore(s.home, nil))
	time.Sleep(2 * onePoll)
	s.want.restore(s.backup)
	s.compareErased()
	for run := range s.runIDs {
		if run > s.want.runs {
			delete(s.runIDs, run)
		} else {
			s.want.undo(run)
		}
	}
}

// compareErased checks that a restore has brought back no order that an erasure covers.
func (s *seller) compareErased() {
	for _, o := range s.orders {
		if !o.at.Before(s.want.erased[o.user]) {
			continue
		}
		if status := s.post("/events", s.eventOf(o), nil); status != http.StatusGone {
			s.t.Fatalf("after the restore, the erased %+v got the status %d, want 410", o, status)
		}
	}
}

// compare checks each customer's history at the home, and that the peer has the public events and no others.
func (s *seller) compare() {
	for _, user := range customers {
		history, err := s.api.History(s.t.Context(), client.Person{User: user})
		if want := s.want.count(user); err != nil || history.Events != want {
			s.t.Fatalf("the history of %s is %+v, %v; want %d events", user, history, err, want)
		}
	}
	atPeer := 0
	for _, domain := range s.domains {
		page, err := s.peer.public.Claims(s.t.Context(), client.ClaimQuery{Domain: domain, Limit: 200})
		s.must(err)
		atPeer += len(page.Claims)
	}
	if atPeer != len(s.want.public) || len(s.failures) > 0 {
		s.t.Fatalf("the peer has %d events, want the %d public ones; failures: %v", atPeer, len(s.want.public), s.failures)
	}
}
