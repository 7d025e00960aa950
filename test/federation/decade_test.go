package federation_test

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// These tests are the twins of TestNobodyChangesANewsroomsSentence in package assertions. They play
// ten years on real nodes, whose clocks start in the past, as in TestTenYears. decadeacts_test.go has
// the acts, and decadechecks_test.go says what must hold after each of them.

var decadeActs = flag.String("decade-acts", "", "a regular expression that selects the acts of ten ordinary years by name")

// act is something that happens to the newsroom or to its federation. It must work after any other
// acts, and leave the newsroom verified and able to sign.
type act struct {
	name string
	play func(*decade)
}

// honestActs are those in which everybody does only what the product tells them.
func honestActs() []act { return slices.Concat(domainActs, nodeActs, keyActs) }

// The seed chooses the order of the acts.
func TestTenOrdinaryYears(t *testing.T) { playDecades(t, honestActs()) }

// Only the soak mixes the villains' acts with the honest ones, which TestTenOrdinaryYears plays.
func TestTenOrdinaryYearsWithVillains(t *testing.T) {
	playDecades(t, slices.Concat(testtier.Sized(nil, honestActs()), villainActs, keyVillainActs))
}

// The peers last saw the key before the change, and a domain that does not answer withdraws nothing.
func TestALateNodeFollowsAChangeFromASilentDomain(t *testing.T) {
	bubble.Test(t, testALateNodeFollowsAChangeFromASilentDomain)
}

func testALateNodeFollowsAChangeFromASilentDomain(t *testing.T) {
	d := newDecade(t, 0)
	d.changeDomain()
	d.Must(cluster.UpdatePublished(d.State().Dir, func(p *cluster.Published) error {
		p.Domain(firstDomain).Rcode = "SERVFAIL"
		return nil
	}))
	d.deny()
	d.check(d.nodes...)
	d.pass(2 * day)
	aNodeJoins(d)
	d.check(lateMember)
}

// The closed home's log does not have the move, so its records seem to be those of an issuer with one domain.
func TestAStatementAtAClosedHomeStaysProvedUnderANewDomain(t *testing.T) {
	bubble.Test(t, testAStatementAtAClosedHomeStaysProvedUnderANewDomain)
}

func testAStatementAtAClosedHomeStaysProvedUnderANewDomain(t *testing.T) {
	d := newDecade(t, 0)
	d.replaceKey(time.Time{})
	d.deny()
	d.replaceKey(time.Time{})
	theFirstHomeCloses(d)
	d.changeDomain()
	d.checkProofs(0)
}

// The first domain does not know the key of the last move, so its proof ends at the second home. Only that home has
// revoked the first key, which nodes no longer mention.
func TestANeglectedFormerDomainAccusesNoHonestNode(t *testing.T) {
	bubble.Test(t, testANeglectedFormerDomainAccusesNoHonestNode)
}

func testANeglectedFormerDomainAccusesNoHonestNode(t *testing.T) {
	d := newDecade(t, 0)
	d.changeDomain()
	d.deny() // once this is proved, the home's last index also shows when the change was logged
	theFirstHomeCloses(d)
	d.keptDomains = []string{d.herald.domain}
	d.replaceKey(time.Time{})
	d.moveHome()
	d.check(d.nodes...)
	d.checkProofs(0)
}

func TestASecondDeskDoesNotKeepAGapOpen(t *testing.T) {
	bubble.Test(t, testASecondDeskDoesNotKeepAGapOpen)
}

func testASecondDeskDoesNotKeepAGapOpen(t *testing.T) {
	d := newDecade(t, 0)
	d.Must(cluster.UpdatePublished(d.State().Dir, func(p *cluster.Published) error {
		p.Domain(firstDomain).Keys = nil
		return nil
	}))
	d.interrupt(10*day, func() {
		second := d.newPublisher(0, "The Herald's picture desk", firstDomain, newIssuerKey("second desk"))
		d.pass(15 * day)
		d.Publish(firstDomain, d.herald.key.public())
		d.desk.changeTokens(firstDomain, func([]string) []string { return []string{second.token, d.herald.token} })
		d.pass(time.Hour)
	})
	d.check(d.nodes...)
	d.checkProofs(1)
	d.pass(2 * day)
	aNodeJoins(d)
	d.check(lateMember)
}

func playDecades(t *testing.T, acts []act) {
	selected := regexp.MustCompile(*decadeActs)
	acts = slices.DeleteFunc(acts, func(a act) bool { return !selected.MatchString(a.name) })
	bubble.Test(t, func(t *testing.T) {
		d := newDecade(t, testtier.Seed(t)-1)
		seldomUsed := d.newMirror(0, 1)
		for done, n := range d.random.Perm(len(acts)) {
			d.play(acts[n])
			if done%8 == 0 {
				d.checkMirror(seldomUsed)
			}
			d.pass(max(day, (-year-d.offset)/time.Duration(len(acts)-done)))
		}
		d.check(d.nodes...)
		d.checkMirror(seldomUsed)
		aNodeWithOnePeerStarts(d)
		d.wantNoForks()
		for _, i := range d.nodes {
			d.checkProofs(i)
			d.wantNoComplaints(i)
		}
	})
}

// The nodes of a decade, besides the first two, which run throughout.
const (
	firstHome  = 2        // the newsroom's home at the start, which may close
	lateMember = 3        // joins later, and names all the others
	loneNode   = newcomer // runs only now and then, and names one peer
)

const firstDomain = "herald.test"

const day = 24 * time.Hour

// decade is one run. The newsroom is story.herald, with its present ID, domain and key.
type decade struct {
	*story
	desk   *moving // acts for issuers
	random *rand.Rand

	home     int        // the newsroom's
	since    time.Time  // when it first verified its domain
	denials  []denial   // all that it has signed
	impostor *publisher // uses the same name, and claims every file that the newsroom denies
	misused  []string   // the files about which somebody else has signed in the newsroom's name

	// keptDomains are those in which the newsroom replaces its key. The guide says to do so in the first one too.
	keptDomains []string
	// The node with one peer saw the impostor's domain before the newsroom had its present one.
	impostorSeenFirst bool
	// That node saw the impostor's domain before the newsroom moved to another home.
	impostorSeenBeforeMove bool
}

// denial is a statement that must keep its sentence and its place.
type denial struct{ id, file, domain string }

// newDecade starts when herald.test has been verified for 400 days, and its impostor for 200.
func newDecade(t *testing.T, seed uint64) *decade {
	s := &story{offset: -12 * year, epochs: []int{1, 1, 1, 1, 1}, nodes: []int{0, 1, firstHome}}
	s.world = startWorld(t, cluster.Options{Nodes: loneNode + 1, Idle: []int{lateMember, loneNode}, Flags: s.flags})
	d := &decade{story: s, desk: &moving{Cluster: s.Cluster, t: t}, random: rand.New(rand.NewPCG(seed, 0)), home: firstHome}
	d.keptDomains = []string{firstDomain}
	d.herald = d.newPublisher(firstHome, "The Daily Herald", firstDomain, newIssuerKey("herald"))
	record, err := d.herald.home.Issuer(t.Context(), d.herald.id)
	d.Must(err)
	d.since = record.Issuer.Verification.Since
	d.pass(200 * day)
	d.impostor = d.newPublisher(1, "The Daily Herald", "heraid.test", newIssuerKey("impostor"))
	d.pass(200 * day)
	d.deny()
	return d
}

// play plays an act, has the newsroom sign once more, and checks all nodes.
func (d *decade) play(a act) {
	d.t.Logf("%s: %s", d.now().Format(time.DateOnly), a.name)
	a.play(d)
	d.deny()
	d.check(d.nodes...)
	d.checkProofs(0)
}

// deny has the impostor claim a new file, which the newsroom then denies.
func (d *decade) deny() {
	d.t.Helper()
	file := fmt.Sprint("fake ", len(d.denials))
	d.assert(d.impostor, file, protocol.IssuedBy)
	d.denials = append(d.denials, denial{d.assert(d.herald, file, protocol.NotIssuedBy), file, d.herald.domain})
}
