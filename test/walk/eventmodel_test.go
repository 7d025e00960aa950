package walk_test

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"maps"
	"net/http"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/testtier"
)

// An order is something that has really happened, however often and however exactly it is sent.
type order struct {
	user, kind string
	at         time.Time
}

// ledger is what the home should have of a shop's orders.
type ledger struct {
	public  map[order]bool
	private map[order]int // the number of the run that stored it, or 0 for a single event
	erased  map[string]time.Time
	runs    int // that have stored anything; the last one has this number
}

func newLedger() ledger {
	return ledger{public: map[order]bool{}, private: map[order]int{}, erased: map[string]time.Time{}}
}

// send returns the status that each order should get, and stores the new ones.
func (l *ledger) send(orders []order, public, asList bool) (statuses []int) {
	run := 0
	for _, o := range orders {
		_, isPrivate := l.private[o]
		switch {
		case isPrivate || l.public[o]:
			statuses = append(statuses, http.StatusOK)
			continue
		case o.at.Before(l.erased[o.user]):
			statuses = append(statuses, http.StatusGone)
			continue
		case public:
			l.public[o] = true
		default:
			if asList && run == 0 {
				l.runs++
				run = l.runs
			}
			l.private[o] = run
		}
		statuses = append(statuses, http.StatusCreated)
	}
	return statuses
}

func (l *ledger) erase(user string, at time.Time) {
	l.erased[user] = at
	maps.DeleteFunc(l.public, func(o order, _ bool) bool { return o.user == user })
	maps.DeleteFunc(l.private, func(o order, _ int) bool { return o.user == user })
}

// undo removes the orders of a run, and returns their number.
func (l *ledger) undo(run int) int {
	before := len(l.private)
	maps.DeleteFunc(l.private, func(_ order, stored int) bool { return stored == run })
	return before - len(l.private)
}

// backUp returns what only the home has.
func (l *ledger) backUp() ledger { return ledger{private: maps.Clone(l.private), runs: l.runs} }

// restore goes back to a backup's private events. Peers return the public ones, and erasures stay.
func (l *ledger) restore(backup ledger) {
	l.private, l.runs = maps.Clone(backup.private), backup.runs
	maps.DeleteFunc(l.private, func(o order, _ int) bool { return o.at.Before(l.erased[o.user]) })
}

func (l *ledger) count(user string) uint64 {
	all := slices.AppendSeq(slices.Collect(maps.Keys(l.public)), maps.Keys(l.private))
	return uint64(len(slices.DeleteFunc(all, func(o order) bool { return o.user != user })))
}

// The rest of this file is a model of real orders, which keeps within the limits that docs/spec/http.md
// lists under "Known events". It uses only HTTP and the client, so it also runs against earlier releases.

var withEventIDs = flag.Bool("event-ids", true, "false leaves out eventExternalId, which earlier releases refuse")

// everyPrecision begins with the finest precision.
var everyPrecision = []time.Duration{time.Nanosecond, time.Microsecond, time.Millisecond, time.Second, time.Minute}

// purchase is an order, a line item, a refund or a message that has really happened.
type purchase struct {
	of *visit
	id string
	at time.Time
	fate
}

// fate is what has become of a purchase at the home. The zero value means that the home has never had it.
type fate struct {
	stored, erased bool
	public, hasID  bool
	precision      time.Duration
	claim, run     string
	domain         string
	knownToABackup bool
}

// visit has the purchases of one user and type that are close in time.
type visit struct {
	user, kind string
	purchases  []*purchase
	coarsest   time.Duration // the coarsest precision at which its times differ
	needsIDs   bool          // its times are equal
	together   bool          // without IDs, only one request can tell its purchases apart
	rounds     bool          // the shop rounds its time, instead of cutting it
	retired    bool          // a limit applies to it, so it is not sent again
}

// sent is a purchase as a row of a request.
type sent struct {
	*purchase
	precision time.Duration
	hasID     bool
	shift     time.Duration // by which the time is wrong
}

// trader plays a seller's story, and knows what each answer must be.
type trader struct {
	*seller
	apiKey      string
	secretFile  string
	visits      []*visit
	erasedUsers map[string]time.Time
	erasedAt    map[string]string // the domain that the shop had when it erased each user
	numbers     int               // of orders so far
}

// TestEachOrderCountsOnce sends real orders in every form and at every precision, with and without IDs, and
// removes some. Each row must get the status that its order's fate implies, and each history must have the
// orders that were sent and not removed.
func TestEachOrderCountsOnce(t *testing.T) {
	testtier.Scenario(t)
	first := testtier.Seed(t)
	for i := range cmp.Or(*seeds, testtier.Sized(2, 100)) {
		seed := first + uint64(i)
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Setenv(testtier.SeedVariable, fmt.Sprint(seed))
			bubble.Run(t, bubble.Seeded(t), func(t *testing.T, n *bubble.Network) {
				s := newTrader(newSeller(t, n, seed))
				defer func() {
					if t.Failed() {
						t.Logf("The steps were: %s", strings.Join(s.story, "; "))
					}
				}()
				for _, step := range s.plan() {
					s.story = append(s.story, step.name)
					step.play()
					time.Sleep(5 * time.Second)
					s.compareHistories()
				}
			})
		})
	}
}

func newTrader(shop *seller) *trader {
	s := &trader{seller: shop, erasedUsers: map[string]time.Time{}, erasedAt: map[string]string{}}
	key, err := s.api.NewAPIKey(s.t.Context(), s.id, client.NewAPIKey{Label: "server", Scopes: []string{"events"}})
	s.must(err)
	s.apiKey = key.Secret
	s.exportSecret()
	s.backUp()
	for hour := range 24 {
		s.addVisit(pick(s.random, customers), time.Now().Add(-time.Duration(hour+1)*time.Hour))
	}
	return s
}

func (s *trader) plan() (steps []sellerStep) {
	thenBackedUp := func(plays ...func()) func() {
		return func() {
			for _, play := range plays {
				play()
			}
			s.noteBackup()
		}
	}
	for _, step := range []sellerStep{
		{"one row", 16, s.sendRow}, {"array", 12, s.sendArray}, {"table", 6, s.sendTable}, {"list", 6, s.sendLongList},
		{"wrong time", 4, s.sendWrongTime}, {"erase an event", 6, s.eraseOne}, {"erase a user", 1, s.eraseCustomer},
		{"undo", 3, s.undoOne}, {"switch", 3, s.switchVisibility}, {"new key", 1, thenBackedUp(s.rotate)},
		{"change the domain", 1, thenBackedUp(s.changeDomain, s.exportSecret)}, {"back up", 1, thenBackedUp(s.backUp)},
		{"lose the machine", 2, s.loseMachine},
	} {
		steps = append(steps, slices.Repeat([]sellerStep{step}, step.times)...)
	}
	s.random.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
	export := sellerStep{name: "whole export", play: func() { s.sendRows(s.rowsOf(s.visits, time.Second)) }}
	array := sellerStep{name: "array", play: s.sendArray}
	return append(steps, export, sellerStep{name: "move", play: s.move}, array, array, export)
}

// addVisit adds a visit that begins in the minute of a time, and ends in that minute or the next. Only a
// basket has round times.
func (s *trader) addVisit(user string, minute time.Time) {
	part := func(unit time.Duration, below int) time.Duration {
		return unit * time.Duration(1+s.random.IntN(below-2))
	}
	fraction := func() time.Duration {
		return part(time.Millisecond, 1000) + part(time.Microsecond, 1000) + part(time.Nanosecond, 1000)
	}
	v := &visit{user: user, kind: "transaction.completed", coarsest: time.Minute}
	second := part(time.Second, 50)
	offsets := []time.Duration{second + fraction()}
	switch s.random.IntN(6) {
	case 0: // a basket
		offsets = []time.Duration{second, second + time.Millisecond, second + 2*time.Millisecond}
		v.coarsest, v.together = time.Millisecond, true
	case 1: // line items
		if v.needsIDs = *withEventIDs; v.needsIDs {
			offsets = slices.Repeat(offsets, 3)
		}
	case 2: // a chat
		offsets = append(offsets, second+time.Second+fraction(), second+9*time.Second+fraction())
		v.kind, v.coarsest = "message.sent", time.Second
	case 3: // orders in neighbouring minutes
		offsets = append(offsets, time.Minute+part(time.Second, 60)+fraction())
		v.kind = ":review.written"
	default:
		v.rounds = s.random.IntN(2) == 0
	}
	for _, offset := range offsets {
		s.numbers++
		at := minute.UTC().Truncate(time.Minute).Add(offset)
		v.purchases = append(v.purchases, &purchase{of: v, id: fmt.Sprint("order-", s.numbers), at: at})
	}
	s.visits = append(s.visits, v)
	if v.kind == "transaction.completed" && s.random.IntN(3) == 0 { // its refund has the same ID
		refund := &visit{user: user, kind: "transaction.refunded", coarsest: time.Minute}
		refund.purchases = []*purchase{{of: refund, id: v.purchases[0].id, at: v.purchases[0].at.Add(fraction())}}
		s.visits = append(s.visits, refund)
	}
}

// someVisits returns different visits in a random order.
func (s *trader) someVisits() (visits []*visit) {
	for _, i := range s.random.Perm(len(s.visits))[:1+s.random.IntN(10)] {
		visits = append(visits, s.visits[i])
	}
	return visits
}

// rowsOf returns the rows of whole visits, at a precision or as close to it as keeps their times apart.
func (s *trader) rowsOf(visits []*visit, precision time.Duration) (rows []sent) {
	hasIDs := *withEventIDs && s.random.IntN(2) == 0
	for _, v := range visits {
		for _, p := range v.purchases {
			if !v.retired {
				rows = append(rows, sent{purchase: p, precision: min(precision, v.coarsest), hasID: hasIDs || v.needsIDs})
			}
		}
	}
	return rows
}

// sendRow sends one purchase without its neighbours, as the shop's server does when it happens.
func (s *trader) sendRow() {
	v := pick(s.random, s.visits)
	rows := s.rowsOf([]*visit{v}, pick(s.random, everyPrecision))
	isCoarse := func(p *purchase) bool { return p.precision > time.Microsecond }
	if len(rows) == 0 || v.together || (!v.needsIDs && len(rows) > 1 && slices.ContainsFunc(v.purchases, isCoarse)) {
		s.sendRows(rows)
		return
	}
	row := pick(s.random, rows)
	if len(rows) > 1 && !v.needsIDs {
		row.precision = min(row.precision, time.Microsecond)
	}
	s.sendAlone(row)
}

// sendWrongTime sends a known ID with a time that is three minutes too early.
func (s *trader) sendWrongTime() {
	if p := s.pickPurchase(func(p *purchase) bool { return p.hasID && !p.of.retired }); p != nil {
		s.sendAlone(sent{purchase: p, precision: time.Second, hasID: true, shift: -3 * time.Minute})
	}
}

func (s *trader) sendAlone(row sent) {
	var result client.BatchResult
	status := s.request(s.encode(s.eventOf(row)), "", row.precision == time.Minute, &result)
	s.judge(row, status, result.ClaimID, "")
}

func (s *trader) sendArray() { s.sendRows(s.rowsOf(s.someVisits(), pick(s.random, everyPrecision))) }

// sendRows sends rows in a random order as a JSON array, and one of them twice.
func (s *trader) sendRows(rows []sent) {
	if len(rows) == 0 {
		return
	}
	rows = append(rows, pick(s.random, rows))
	s.random.Shuffle(len(rows), func(i, j int) { rows[i], rows[j] = rows[j], rows[i] })
	var events []map[string]string
	for _, row := range rows {
		events = append(events, s.eventOf(row))
	}
	s.sendBody(rows, s.encode(events))
}

func (s *trader) sendTable() {
	rows := s.rowsOf(s.someVisits(), pick(s.random, everyPrecision))
	columns := []string{"userExternalId", "eventType", "occurredAt"}
	if *withEventIDs {
		columns = append(columns, "eventExternalId")
	}
	table := strings.Join(columns, ",") + "\n"
	for _, row := range rows {
		var cells []string
		for _, column := range columns {
			cells = append(cells, s.eventOf(row)[column])
		}
		table += strings.Join(cells, ",") + "\n"
	}
	if len(rows) > 0 {
		s.sendBody(rows, []byte(table))
	}
}

// sendBody sends a list in one request. It names its precision only if the list is no evidence of that.
func (s *trader) sendBody(rows []sent, body []byte) {
	minutes, others := map[string]bool{}, 0
	for _, row := range rows {
		if row.precision == time.Minute {
			minutes[s.eventOf(row)["occurredAt"]] = true
		} else {
			others++
		}
	}
	isEvident := len(minutes) >= 3 && 3*len(minutes) >= others
	run := client.NewRunID()
	var answer struct{ Results []client.BatchResult }
	if status := s.request(body, run, len(minutes) > 0 && !isEvident, &answer); len(answer.Results) != len(rows) {
		s.t.Fatalf("%s\ngot the status %d and %d results, want %d results", body, status, len(answer.Results), len(rows))
	}
	for i, result := range answer.Results {
		s.judge(rows[i], result.Status, result.ClaimID, run)
	}
}

// sendLongList has the client send a list whose first 1,000 rows end anywhere among the real ones. The rows
// before those are invalid, which is cheap.
func (s *trader) sendLongList() {
	rows := s.rowsOf(s.someVisits(), pick(s.random, everyPrecision[:4]))
	padding := 1000 - s.random.IntN(len(rows)+1)
	events := make([]client.Event, padding+len(rows))
	for i, row := range rows {
		s.must(json.Unmarshal(s.encode(s.eventOf(row)), &events[padding+i]))
	}
	run := client.NewRunID()
	for result, err := range s.api.InRun(run, "").SendEvents(s.t.Context(), slices.Values(events), client.SubmitOptions{}) {
		s.must(err)
		if result.Index >= padding {
			s.judge(rows[result.Index-padding], result.Status, result.ClaimID, run)
		}
	}
}

func (s *trader) eventOf(row sent) map[string]string {
	at := row.at.Add(row.shift).Truncate(row.precision)
	if row.of.rounds {
		at = row.at.Add(row.shift).Round(row.precision)
	}
	event := map[string]string{
		"userExternalId": row.of.user, "eventType": row.of.kind, "occurredAt": at.Format(time.RFC3339Nano),
	}
	if strings.HasPrefix(row.of.kind, ":") {
		event["eventType"] = s.domain() + row.of.kind
	}
	if row.hasID {
		event["eventExternalId"] = row.id
	}
	return event
}

func (s *trader) encode(value any) []byte {
	document, err := json.Marshal(value)
	s.must(err)
	return document
}

// request posts events as the shop's server, and decodes the answer.
func (s *trader) request(body []byte, run string, lacksSeconds bool, answer any) (status int) {
	request, err := http.NewRequestWithContext(s.t.Context(), http.MethodPost, s.home.url+"/events", bytes.NewReader(body))
	s.must(err)
	request.Header.Set("X-Api-Key", s.apiKey)
	request.Header.Set(client.RunHeader, run)
	if lacksSeconds {
		request.Header.Set("Mir-Precision", "minute")
	}
	response, err := s.browser.Do(request)
	s.must(err)
	defer response.Body.Close()
	s.must(json.NewDecoder(response.Body).Decode(answer))
	return response.StatusCode
}

// judge checks the answer to a row, and notes a new claim.
func (s *trader) judge(row sent, status int, claim, run string) {
	want := http.StatusCreated
	switch {
	case row.erased, row.at.Before(s.erasedUsers[row.of.user]):
		want = http.StatusGone
	case row.shift != 0:
		want = http.StatusConflict
	case row.stored:
		want = http.StatusOK
	}
	if status != want || (want == http.StatusOK && claim != row.claim) {
		s.t.Fatalf("%v got the status %d and the claim %q, want %d. It happened at %s, and its fate is %+v",
			s.eventOf(row), status, claim, want, row.at, row.fate)
	}
	if want == http.StatusCreated {
		row.fate = fate{
			stored: true, public: s.public, hasID: row.hasID, precision: row.precision, claim: claim, run: run,
			domain: s.domain(),
		}
	}
}

func (s *trader) purchases() (all []*purchase) {
	for _, v := range s.visits {
		all = append(all, v.purchases...)
	}
	return all
}

// pickPurchase returns a random one of the purchases that qualify, or nil.
func (s *trader) pickPurchase(qualifies func(*purchase) bool) *purchase {
	all := slices.DeleteFunc(s.purchases(), func(p *purchase) bool { return !qualifies(p) })
	if len(all) == 0 {
		return nil
	}
	return pick(s.random, all)
}

// eraseOne leaves the public claims of earlier domains alone, which only the erasure of a user reaches.
func (s *trader) eraseOne() {
	if p := s.pickPurchase(func(p *purchase) bool { return p.stored && (!p.public || p.domain == s.domain()) }); p != nil {
		_, err := s.api.EraseEvents(s.t.Context(), s.id, client.ErasureOrder{Claims: []string{p.claim}})
		s.must(err)
		p.stored, p.erased = false, true
	}
}

// eraseCustomer erases a user, who comes back a few minutes later.
func (s *trader) eraseCustomer() {
	user := pick(s.random, customers)
	s.erasedUsers[user] = time.Now()
	s.erasedAt[user] = s.domain()
	s.eraseUser(user)
	for _, p := range s.purchases() {
		if p.of.user == user {
			p.stored = false
		}
	}
	time.Sleep(5 * time.Minute)
	s.addVisit(user, time.Now().Add(-3*time.Minute))
}

// undoOne undoes any run that still has a private event.
func (s *trader) undoOne() {
	chosen := s.pickPurchase(func(p *purchase) bool { return p.stored && !p.public && p.run != "" })
	if chosen == nil {
		return
	}
	run := chosen.run
	_, err := s.api.UndoEvents(s.t.Context(), s.id, run)
	s.must(err)
	for _, p := range s.purchases() {
		if p.stored && p.run == run {
			p.fate = fate{}
		}
	}
}

func (s *trader) noteBackup() {
	for _, p := range s.purchases() {
		p.knownToABackup = true
	}
}

// loseMachine restores the latest backup without the journal. The peer returns the log, which has the public
// events and all removals. The private events since the backup are lost until the shop sends them again.
func (s *trader) loseMachine() {
	time.Sleep(2 * onePoll)
	s.home.stop()
	s.must(os.RemoveAll(s.home.dir+"/data"), os.RemoveAll(s.home.dir+"/data.signed.revocations"))
	_, err := s.mir(s.home.dir, "restore %s --config %s", s.home.backup, s.home.configFile())
	s.must(err)
	s.home.start()
	time.Sleep(2 * onePoll)
	// If the backup is older than the domain's first event, the node asks whether it has the right secret.
	_, err = s.api.History(s.t.Context(), client.Person{User: customers[0]})
	if refused, is := errors.AsType[*client.Error](err); is && refused.Status == http.StatusConflict {
		s.useSecretFile("import-secret")
	}
	s.public = false
	for _, p := range s.purchases() {
		switch {
		case p.knownToABackup:
		case p.erased: // it is now refused only by its ID or its exact time
			p.of.retired = true
		case !p.public:
			p.fate = fate{}
		}
	}
}

// exportSecret saves the shop's own copy of its secret.
func (s *trader) exportSecret() {
	s.secretFile = s.unique("secret%d.txt")
	s.useSecretFile("export-secret")
}

func (s *trader) useSecretFile(command string) {
	key, err := s.api.NewAPIKey(s.t.Context(), s.id, client.NewAPIKey{Label: "secret", Scopes: []string{"manage"}})
	s.must(err)
	s.must(os.WriteFile(s.dir+"/manage.key", []byte(key.Secret), 0o600))
	_, err = s.mir(s.dir, "issuer events %s %s --issuer %s --node %s --api-key-file manage.key",
		command, s.secretFile, s.id, s.home.url)
	s.must(err)
}

// move makes the peer the shop's home, and imports the subject secret there. The new home has the public events
// of the present domain, and gets the private ones when the shop sends them again.
func (s *trader) move() {
	s.exportSecret()
	time.Sleep(2 * onePoll)
	s.home, s.public = s.peer, false
	operator, err := client.NewOperator("http://"+s.home.address.String()+":81", client.Options{HTTP: s.browser, Patience: client.NoRetries})
	s.must(err)
	issuer, firstKey, err := operator.CreateIssuer(s.t.Context(), "Boots")
	s.must(err)
	key, err := s.home.public.WithAPIKey(firstKey).NewAPIKey(s.t.Context(), issuer.ID,
		client.NewAPIKey{Label: "shop", Scopes: []string{"manage", "events", "history"}})
	s.must(err)
	s.id, s.apiKey, s.api = issuer.ID, key.Secret, s.home.public.WithAPIKey(key.Secret)
	task, err := s.api.StartDomain(s.t.Context(), s.id, s.domain())
	s.must(err)
	s.addRecord(task.Name, task.Value)
	time.Sleep(2 * ttl)
	_, err = s.api.CheckDomain(s.t.Context(), s.id)
	s.must(err)
	s.publishKey("/events/key")
	s.useSecretFile("import-secret")
	for _, p := range s.purchases() {
		moves := p.public && p.domain == s.domain()
		erasedEarlier := p.at.Before(s.erasedUsers[p.of.user]) && s.erasedAt[p.of.user] != s.domain()
		if (p.erased && !moves) || erasedEarlier { // these erasures stay behind
			p.of.retired = true
		}
		if !moves {
			p.fate = fate{}
		}
	}
}

func (s *trader) compareHistories() {
	want := map[string]uint64{}
	for _, p := range s.purchases() {
		if p.stored {
			want[p.of.user]++
		}
	}
	for _, user := range customers {
		history, err := s.api.History(s.t.Context(), client.Person{User: user})
		if err != nil || history.Events != want[user] {
			s.t.Fatalf("the history of %s is %+v, %v; want %d events", user, history, err, want[user])
		}
	}
}
