package pages_test

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/api/pages"
	"mirnode/api/pages/internal/search"
)

func TestTheSearchFindsSymptomsAndFlags(t *testing.T) {
	const rejected, failed = "guides/troubleshoot#a-claim-is-rejected", "guides/troubleshoot#a-request-fails"
	for query, want := range map[string]struct{ link, excerpt string }{
		"key not found":                   {rejected, "mir domain check"},
		"KEY_EXPIRED":                     {rejected, "a new key"},
		"invalid signature":               {rejected, "INVALID_SIGNATURE"},
		"disk full":                       {"guides/troubleshoot#a-node-needs-attention", "read-only"},
		"domain not verified":             {"guides/troubleshoot#an-answer-is-unexpected", "_mir-verify"},
		"connection refused":              {failed, "MIR_NODE"},
		"address already in use":          {"guides/troubleshoot#a-node-needs-attention", "Another program"},
		"503":                             {failed, "/readyz"},
		"429":                             {failed, "Retry-After"},
		"forgot passphrase":               {failed, "anchor a new key"},
		"forgot password":                 {failed, "log-in link"},
		"lost laptop":                     {"guides/work-as-a-team#if-you-lose-a-device", "laptop"},
		"GDPR":                            {"guides/erase-claims", "GDPR"},
		"This link has already been used": {failed, "a new email"},
		"occurredAt is not a valid time":  {failed, "its zone"},
		"voice message not found":         {"guides/troubleshoot#an-answer-is-unexpected", "Search by sound"},
		"forgot passphrase giraffe":       {failed, "anchor a new key"},
		"keypoints":                       {"reference/copies#keypoints", "keypoint"},
		"quorum":                          {"reference/federation#the-quorum", "quorum"},
		"claim new --user-as-is":          {"reference/commands#mir-claim-new", "mir claim new"},
	} {
		results := pages.Manual{Query: query}.Results()
		if len(results) == 0 {
			t.Errorf("searching for %q finds nothing, want %v", query, want)
			continue
		}
		if got := results[0]; got.Link != "/manual/"+want.link || !strings.Contains(got.Excerpt, want.excerpt) {
			t.Errorf("the first result for %q is %v, want %v", query, got, want)
		}
	}
}

// firstResults returns the addresses of a query's first three results, below /manual/.
func firstResults(query string) (addresses []string) {
	results := pages.Manual{Query: query}.Results()
	for _, result := range results[:min(len(results), 3)] {
		addresses = append(addresses, strings.TrimPrefix(result.Link, "/manual/"))
	}
	return addresses
}

// These questions are in everyday words, and the search was tuned with them. Each has the
// pages or sections that answer it. Any edit of the manual shifts the ranks, so one in ten may miss.
func TestTheSearchFindsAnswersToOrdinaryQuestions(t *testing.T) {
	questions := []struct{ text, answers string }{
		{"which ports must I open", "guides/install-a-node"},
		{"how much disk do I need", "guides/install-a-node reference/performance#sizing"},
		{"uninstall", "guides/install-a-node"},
		{"where are the logs", "reference/operations#log-output reference/settings#log-output"},
		{"how do I check whether a photo is real", "guides/look-up-a-file"},
		{
			"someone made a fake video of our CEO",
			"guides/publish-codes guides/sign-files-in-a-browser guides/sign-assertions#repudiation-playbook",
		},
		{
			"I lost my laptop",
			"guides/work-as-a-team#if-you-lose-a-device guides/something-went-wrong " +
				"guides/replace-a-key#if-you-lose-your-key",
		},
		{
			"our private key got leaked, what now",
			"guides/a-key-was-stolen guides/runbooks#a-stolen-key guides/something-went-wrong",
		},
		{"how do I update to a newer version", "guides/upgrade-a-node guides/install-a-node#8-upgrade"},
		{"can I roll back an update", "guides/upgrade-a-node#going-back-after-an-upgrade"},
		{"does it work with Docker", "guides/run-in-containers"},
		{"can I put nginx in front of it", "reference/tls-and-proxies"},
		{"how do I get an SSL certificate", "reference/tls-and-proxies reference/settings#tls"},
		{
			"the hard drive is full",
			"reference/budgets#when-the-disk-fills-up guides/run-a-partial-node " +
				"guides/troubleshoot#a-node-needs-attention",
		},
		{"my database is corrupted", "guides/repair-damaged-data"},
		{"a customer wants their data deleted", "guides/erase-claims"},
		{"how do I add a coworker", "guides/work-as-a-team"},
		{
			"an employee left the company",
			"guides/work-as-a-team#when-somebody-leaves guides/something-went-wrong#a-device-a-secret-or-a-person-is-gone",
		},
		{"I can't log in", "guides/manage-accounts reference/accounts"},
		{"emails are not arriving", "reference/accounts#when-sending-email-fails guides/manage-accounts#mail"},
		{
			"I signed the wrong file, how do I undo it",
			"guides/something-went-wrong#a-statement-is-wrong guides/sign-assertions#revoke-and-supersede",
		},
		{
			"how do I connect my server to other servers",
			"guides/join-a-federation guides/install-a-node#5-add-a-peer",
		},
		{"get notifications in Slack", "guides/watch-a-domain"},
		{"import orders from a spreadsheet", "reference/event-lists guides/send-events#lists"},
		{"how do I stop a spammer", "guides/block-or-withhold"},
		{"is my picture uploaded anywhere when I check it", "guides/look-up-a-file reference/mirror"},
		{
			"what does error 429 mean",
			"reference/api#limits reference/api#errors reference/api#pacing guides/troubleshoot#a-request-fails",
		},
		{"monitoring with Prometheus", "reference/metrics reference/operations#metrics"},
		{"can I translate the site into French", "guides/add-a-language"},
		{"we are renaming our company and moving to a new domain", "reference/domains"},
		{"Can I upload a CSV file?", "guides/send-events reference/event-lists"},
		{"Can I turn off public sign-ups?", "guides/manage-accounts reference/settings#accounts"},
		{"What changed in the latest release?", "changelog"},
		{"Can I try it out quickly on my laptop?", "guides/run-a-cluster start/tour"},
		{"How does pagination work?", "reference/api spec/http#find-claims"},
		{"How do I download all my data?", "guides/manage-accounts"},
		{"Can I store only some of the data?", "guides/run-a-partial-node"},
		{"Is there a health check endpoint?", "reference/operations#probes"},
		{"Is this a blockchain?", "start/concepts"},
		{"How do I report a security bug?", "reference/security"},
		{"How do I look up by SHA-256 hash?", "reference/api spec/http"},
		{"What is a receipt good for?", "start/concepts#nodes-and-logs spec/receipts"},
		{"How do I change my email address?", "guides/manage-accounts"},
		{"How do I run a load test?", "design/measurements reference/commands#mir-bench"},
		{"How do I stop a shop from seeing my history?", "guides/read-histories#for-a-person"},
		{"Someone else claims our picture as theirs", "guides/work-as-a-team#contested-files"},
		{"My node is not syncing", "guides/troubleshoot#a-node-needs-attention guides/join-a-federation"},
		{"A shop recorded something false about me", "guides/erase-claims guides/manage-accounts"},
		{"How do I download the whole dataset?", "reference/mirror"},
		{"What does quarantine mean?", "start/concepts#nodes-and-logs"},
	}
	var misses []string
	for _, question := range questions {
		got, want := firstResults(question.text), strings.Fields(question.answers)
		isAnswer := func(address string) bool {
			page, _, _ := strings.Cut(address, "#")
			return slices.Contains(want, address) || slices.Contains(want, page)
		}
		if !slices.ContainsFunc(got, isAnswer) {
			misses = append(misses, fmt.Sprintf("%q finds %q, want one of %q", question.text, got, want))
		}
	}
	if allowed := len(questions) / 10; len(misses) > allowed {
		t.Errorf("%d questions miss their answer, want at most %d:\n%s", len(misses), allowed, strings.Join(misses, "\n"))
	}
}

func TestTheSearchFindsWhatANewOperatorAsks(t *testing.T) {
	for query, want := range map[string]string{
		"how do I make a backup":  "guides/back-up-and-restore#back-up",
		"which ports must I open": "guides/install-a-node#ports-memory-and-disk",
		"how much disk do I need": "guides/install-a-node#ports-memory-and-disk",
		"uninstall":               "guides/install-a-node#uninstall",
		"where are the logs":      "reference/operations#log-output",
		"performance":             "design/measurements",
	} {
		if got := firstResults(query); !slices.Contains(got, want) {
			t.Errorf("the first results for %q are %q, want %s among them", query, got, want)
		}
	}
}

func TestTheGuideToBackupsLeadsForRestoring(t *testing.T) {
	const query, want = "restore a backup", "guides/back-up-and-restore#restore-on-a-new-machine"
	if got := firstResults(query); !slices.Contains(got[:2], want) {
		t.Errorf("the first results for %q are %q, want %s first or second", query, got, want)
	}
}

func TestPhrasingsBelongToSectionsOfTheManual(t *testing.T) {
	for address, phrasings := range search.Phrasings() {
		if !isSection(address) {
			t.Errorf("api/pages/internal/search/phrasings.txt lists %q, but the manual has no such section; "+
				"correct the address, or remove the entry if no section answers %q any more", address, phrasings)
		}
	}
}

// isSection reports whether an address leads to a page of the manual, or to a heading below its title.
func isSection(address string) bool {
	page, anchor, hasAnchor := strings.Cut(address, "#")
	name := strings.TrimPrefix(page, "/manual")
	manual, found := pages.NewManual(pages.Site{}, strings.TrimPrefix(name, "/"))
	if !found || page != path.Join("/manual", manual.Chapter.Name) { // an earlier name is found too
		return false
	}
	heading := regexp.MustCompile(`<h[2-6] id="` + regexp.QuoteMeta(anchor) + `">`)
	return !hasAnchor || heading.MatchString(string(manual.Chapter.HTML))
}
