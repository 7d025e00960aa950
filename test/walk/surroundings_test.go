package walk_test

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/reading/position"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/dnstest"
	"mirnode/internal/testkit/testtier"
	"mirnode/reader"
)

// These verbs are about faults that look like a domain's answer. resolver-up and web-up end them.
var surroundingVerbs = []verb{
	{usage: "resolver-invents NODE FAULT", play: asOperator(inventNothing), weight: 1},
	{usage: "filter NODE PERSON", play: asOperator(filterDomain)},
	{usage: "empty-replies NODE PERSON", play: asOperator(emptyReplies)},
	{usage: "break-document SHOP", play: onDomain(breakDocument)},
	{usage: "expect-blame NODE", play: asOperator(expectBlame)},
	{usage: "expect-no-verdict NODE FILE", play: asOperator(expectNoVerdict)},
	{usage: "expect-nothing-gone PERSON", play: expectNothingGone},
	{usage: "expect-refusal NODE STATUS", play: asOperator(expectRefusal)},
	{usage: "expect-lead NODE FILE ISSUER RESULT", play: asOperator(expectLead)},
}

// TestBadResolvers crosses the bad resolvers with a home, a mirror, the command and the Go library. Each
// night makes the daily checks due, and one federation goes through all of them.
func TestBadResolvers(t *testing.T) {
	testtier.Scenario(t)
	story := "assert herald a f1; claim herald a u1; join mirror; wait 20s"
	story += "; resolver-invents mirror portal; night 1h; expect-blame mirror" // no check is due yet
	for _, fault := range sorted(dnstest.BadResolvers) {
		story += strings.ReplaceAll("; resolver-invents a X; resolver-invents mirror X; night 28h", "X", fault)
		story += "; expect-blame a; expect-blame mirror; expect-no-verdict a f1; expect-refusal a 503"
		story += "; expect-promises a; expect-lead mirror f1 herald verified; resolver-up a; resolver-up mirror"
	}
	check(t, story+"; wait 70s; expect-nothing-gone herald")
}

func TestAFilterWithEmptyRepliesHidesNothingFromAMirror(t *testing.T) {
	testtier.Scenario(t)
	check(t, "assert herald a f1; wait 20s; assert bakery b f1; empty-replies mirror herald; join mirror; wait 20s"+
		"; expect-lead mirror f1 bakery incomplete; night 28h; expect-lead mirror f1 herald hearsay; heal; night 28h")
}

// A desktop's resolver says NXDOMAIN without an SOA when a domain's servers fail, just as a filter does.
func TestRepliesWithoutAnSOAEndNothingAtOnce(t *testing.T) {
	testtier.Scenario(t)
	check(t, "founders 2; assert herald a f1; claim herald a u1; wait 20s; filter a herald; night 28h; wait 70s"+
		"; expect-refusal a 503; expect-promises a; expect-lead b f1 herald verified; expect-nothing-gone herald"+
		"; resolver-up a; night 2h")
}

func TestADomainThatNeverGivesAnSOALosesItsKeyAndItsToken(t *testing.T) {
	testtier.Scenario(t)
	check(t, "founders 1; assert herald a f1; claim herald a u1; wait 20s; empty-replies a herald; night 28h"+
		"; expect-refusal a 503; night 28h; stop a; start a"+strings.Repeat("; night 1h; expect-refusal a 503", 14)+
		strings.Repeat("; night 2h; expect-refusal a 503,400", 6)+"; wait 70s; expect-refusal a 400"+
		"; expect-alert herald a domain.lost; resolver-up a; night 28h")
}

func inventNothing(m *member, args []string) error {
	fault := dnstest.BadResolvers[args[0]]
	if fault == nil {
		return fmt.Errorf("there is no bad resolver %q", args[0])
	}
	m.resolverBroke = true
	m.view.Distort(fault)
	return nil
}

func filterDomain(m *member, args []string) error {
	m.resolverBroke = true
	m.view.Distort(dnstest.Hiding(args[0] + ".test"))
	return nil
}

func emptyReplies(m *member, args []string) error {
	m.resolverBroke = true
	m.view.Distort(dnstest.Emptying(args[0] + ".test"))
	return nil
}

// breakDocument serves the domain's present keys without the commas.
func breakDocument(d *testnet.Domain) {
	entries := ""
	for _, k := range d.Keys {
		entries += fmt.Sprintf(`{"pub":%q "expires":%s}`, k.Public, k.Expires)
	}
	d.Document = &testnet.Document{Body: `{"keys":[` + entries + "]}"}
}

func (m *member) resolver() string { return "udp://" + m.address.Next().String() + ":53" }

// expectBlame requires that a node names its resolver. Only a mirror stays ready.
func expectBlame(m *member, _ []string) error {
	status, body := m.get("/readyz")
	if (status == http.StatusOK) != m.isMirror() || !bytes.Contains(body, []byte(m.resolver())) {
		return fmt.Errorf("/readyz = %d %s, want it to name the resolver, and to pass only at a mirror", status, body)
	}
	output, _ := m.mir(m.dir, "status --verbose --operator http://%s:81", m.address)
	if !strings.Contains(output, m.resolver()+" does not work") {
		return fmt.Errorf("want the status to say that the resolver does not work, got %s", output)
	}
	return nil
}

// read checks a file at a node with the Go library, behind the member's resolver.
func (m *member) read(node *member, file string) (*reader.Result, error) {
	r, err := reader.New(node.url, reader.Options{HTTP: m.browser, Discovery: discovery.Config{
		Resolvers: []string{m.resolver()}, AllowRanges: []netip.Prefix{netip.MustParsePrefix("127.0.0.0/16")},
	}})
	m.must(err)
	return r.Check(m.t.Context(), m.write(m.dir+"/"+file, []byte(file)))
}

// expectNoVerdict requires that readers behind a node's resolver contradict neither the latest claim nor
// the statement about a file.
func expectNoVerdict(m *member, args []string) error {
	file := m.write(m.dir+"/claim.json", m.claims[len(m.claims)-1].raw)
	_, err := m.mir(m.dir, "claim verify %s --resolver %s", file, m.resolver())
	if err == nil || !strings.HasPrefix(err.Error(), "exit code 3") {
		return errors.Join(errors.New("want exit code 3 from mir claim verify"), err)
	}
	if _, err := m.mir(m.dir, "claim verify %s --resolver %s --resolver 127.0.0.1", file, m.resolver()); err != nil {
		return fmt.Errorf("want the second resolver to find the key, got %w", err)
	}
	result, err := m.read(m.member("b"), args[0])
	if err != nil {
		return err
	}
	if lead := result.Answer.Shown[0]; lead.Verified || lead.Contradicted {
		return fmt.Errorf("the library's statement is %+v, want it neither verified nor contradicted", lead)
	}
	return nil
}

// expectNothingGone requires that no node has logged the end of one of a domain's keys.
func expectNothingGone(w *world, args []string) error {
	for _, name := range w.founders {
		status, body := w.member(name).get("/domains/" + args[0] + ".test/keys")
		if !bytes.Contains(body, []byte(`"observer"`)) || bytes.Contains(body, []byte(`"gone":true`)) {
			return fmt.Errorf("the observations at %s are %d %s, want none of a key that is gone", name, status, body)
		}
	}
	return nil
}

// expectRefusal requires that a further claim with the key of the latest one is refused with a status,
// or with one of several that are separated by commas.
func expectRefusal(m *member, args []string) error {
	p := m.person(strings.TrimSuffix(m.claims[len(m.claims)-1].domain, ".test"))
	err := submitClaim(p, m, []string{"u9"})
	if refusal, ok := errors.AsType[*client.Error](err); !ok || !strings.Contains(args[0], fmt.Sprint(refusal.Status)) {
		return errors.Join(fmt.Errorf("want the status %s", args[0]), err)
	}
	return nil
}

// expectLead requires the domain that leads the answer about a file, and one of its properties.
func expectLead(m *member, args []string) error {
	result, err := m.read(m, args[0])
	if err != nil {
		return err
	}
	a := result.Answer
	if len(a.Shown) == 0 {
		return errors.New("got no statement, want one")
	}
	lead := a.Shown[0]
	verification := lead.Assertion.Issuer.Verification
	holds := map[string]bool{
		"verified":    lead.Verified && lead.OwnWord && len(lead.Cautions) == 0,
		"hearsay":     lead.Verified && lead.OwnWord && verification != nil && verification.ByNamedNodes,
		"incomplete":  a.Incomplete && strings.Contains(fmt.Sprint(result.Sentences), "may be incomplete"),
		"unconfirmed": slices.Contains(lead.Cautions, position.CautionKeyUnconfirmed),
	}
	if lead.Domain != args[1]+".test" || !holds[args[2]] {
		return fmt.Errorf("got %q with %v and %v, want %s to lead, %s",
			lead.Domain, holds, lead.Cautions, args[1], args[2])
	}
	return nil
}
