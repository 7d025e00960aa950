package clients_test

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"mirnode/client"
	"mirnode/internal/stage/testnet"
	"mirnode/internal/testkit/testtier"
	"mirnode/protocol"
)

// A job is a row of testdata/jobs.json: one thing that a backend does with one call.
//
// In With and Want, {"times": N, "of": X} in a list stands for N elements. In a text, {n} is the position in
// the nearest list, or 0, and {hash}, {claim}, {claimId} and {subject} are the hash, the signed claim, and the
// claim's ID and subject with that number. The shop has signed the file with hash number 0, and its user "regular"
// is linked.
type job struct {
	Name string `json:"name"`
	Call string `json:"call"`
	With any    `json:"with"` // the call's argument, with the API's names for its members
	// Want is a part of the result: see [mismatch].
	Want    any    `json:"want"`
	Run     string `json:"run"`     // the run that the call belongs to, or ""
	Once    bool   `json:"once"`    // the client's option that turns repeats off is set
	Timeout int    `json:"timeout"` // the call's deadline in milliseconds, or 0
	// Fault happens to the call's first request: it is refused as "busy", its answer is "lost", or the node
	// stays "silent".
	Fault string `json:"fault"`
	URL   string `json:"url"` // where the runner sends the call; the test sets it
}

// A runner does the jobs in order, each with a new client. It returns a result for each, which must encode as
// the API's JSON. Lists and pages become one array. An error becomes {"failed": STATUS} if it is a refusal,
// {"failed": "kept"} if an erasure has left claims, and otherwise {"failed": "no answer"}.
type runner func(t *testing.T, s *shop, jobs []job) []any

// TestJobs holds our clients to one table of a backend's jobs, so that none can fall behind.
func TestJobs(t *testing.T) {
	t.Parallel()
	testtier.Scenario(t)
	nodes, mails := startWithPeople(t, 1, func(*testnet.Network) []string { return nil })
	for name, do := range map[string]runner{
		"go":         runJobsInGo,
		"javascript": runJobsInJavaScript,
	} {
		t.Run(name, func(t *testing.T) {
			s := openShop(t, nodes.In(t), name+".test")
			prepareForJobs(t, s, mails)
			jobs := readJobs(t, s)
			var results []any
			encoded, err := json.Marshal(do(t, s, jobs))
			s.nodes.Must(err, json.Unmarshal(encoded, &results))
			if len(results) != len(jobs) {
				t.Fatalf("the runner returned %d results, want %d", len(results), len(jobs))
			}
			for i, job := range jobs {
				if problem := mismatch("result", results[i], job.Want); problem != "" {
					t.Errorf("%s (%s): %s", job.Name, job.Call, problem)
				}
			}
		})
	}
}

func runJobsInJavaScript(t *testing.T, s *shop, jobs []job) (results []any) {
	settings, err := json.Marshal(map[string]any{"apiKey": s.apiKey, "jobs": jobs})
	s.nodes.Must(err)
	s.nodes.Must(json.Unmarshal([]byte(run(t, ".", settings, "node", filepath.Join("testdata", "jobs.mjs"))), &results))
	return results
}

// prepareForJobs makes the shop's events private, signs a file, and has a customer accept an invitation.
func prepareForJobs(t *testing.T, s *shop, mails *mailServer) {
	s.post("/issuers/"+s.id+"/events/key", []byte(`{"visibility":"private"}`), http.StatusOK)
	_, err := s.home.Assert(t.Context(), client.NewAssertion{
		Signed: s.signed([]byte(s.payload(s.hash(0), "ISSUED_BY"))),
	})
	s.nodes.Must(err)
	invitation, err := s.home.Invite(t.Context(), client.Person{User: "regular"})
	s.nodes.Must(err)
	customer := &person{t: t, node: s.nodes.Node(0).URL, agent: laptop, cookies: map[string]string{}, secrets: new([]string)}
	customer.logsIn("regular@"+s.domain, mails)
	customer.must(http.MethodPost, "/links/accept", map[string]string{"code": invitation.Code})
}

// hash returns the hash of one of the shop's files.
func (s *shop) hash(n int) string { return protocol.Subject(s.domain, fmt.Sprint("file ", n)) }

func readJobs(t *testing.T, s *shop) (jobs []job) {
	table, err := os.ReadFile(filepath.Join("testdata", "jobs.json"))
	s.nodes.Must(err, json.Unmarshal(table, &jobs))
	claims := map[int]*protocol.Claim{}
	fill := func(text string, n int) string {
		subject := protocol.Subject(s.domain, strconv.Itoa(n))
		text = strings.NewReplacer("{n}", strconv.Itoa(n), "{hash}", s.hash(n), "{subject}", subject).Replace(text)
		if !strings.HasPrefix(text, "{claim") {
			return text
		}
		if claims[n] == nil {
			claims[n] = s.claim(strconv.Itoa(n), s.key)
		}
		return strings.NewReplacer("{claim}", string(claims[n].Raw()), "{claimId}", claims[n].ID()).Replace(text)
	}
	for i := range jobs {
		jobs[i].With = expand(jobs[i].With, 0, fill)
		jobs[i].Want = expand(jobs[i].Want, 0, fill)
		jobs[i].URL = s.nodes.Node(0).URL
		if jobs[i].Fault != "" {
			jobs[i].URL = failOnce(t, jobs[i].URL, jobs[i].Fault)
		}
	}
	return jobs
}

// expand returns a copy of a value from the table, with its repetitions and its texts filled in.
func expand(value any, n int, fill func(text string, n int) string) any {
	switch value := value.(type) {
	case string:
		return fill(value, n)
	case map[string]any:
		members := map[string]any{}
		for name, member := range value {
			members[name] = expand(member, n, fill)
		}
		return members
	case []any:
		list := []any{}
		for _, element := range value {
			members, _ := element.(map[string]any)
			times, isRepeated := members["times"].(float64)
			if isRepeated {
				element = members["of"]
			}
			for range int(cmp.Or(times, 1)) {
				list = append(list, expand(element, len(list), fill))
			}
		}
		return list
	}
	return value
}

// mismatch describes the first difference between a result and what is wanted, or returns "". A result may
// have further members, a missing value counts as an empty one, and "*" stands for any text but "".
func mismatch(path string, got, want any) string {
	switch want := want.(type) {
	case map[string]any:
		members, _ := got.(map[string]any)
		if failure, failed := members["failed"]; failed && want["failed"] == nil {
			return fmt.Sprintf("the call failed with %v, want it to succeed", failure)
		}
		for name, member := range want {
			if problem := mismatch(path+"."+name, members[name], member); problem != "" {
				return problem
			}
		}
		return ""
	case []any:
		list, isList := got.([]any)
		if len(list) != len(want) || (!isList && got != nil) {
			return fmt.Sprintf("%s has %d elements, want a list of %d: %.300s", path, len(list), len(want), fmt.Sprint(got))
		}
		for i := range want {
			if problem := mismatch(fmt.Sprintf("%s[%d]", path, i), list[i], want[i]); problem != "" {
				return problem
			}
		}
		return ""
	}
	text, _ := got.(string)
	isLeftOut := got == nil && slices.Contains([]any{"", false, 0.0}, want)
	if got == want || isLeftOut || (want == "*" && text != "") {
		return ""
	}
	return fmt.Sprintf("%s is %v, want %v", path, got, want)
}

// failOnce returns the URL of a proxy for a node, at which the first request meets a job's fault.
func failOnce(t *testing.T, node, fault string) string {
	target, err := url.Parse(node)
	if err != nil {
		t.Fatal(err)
	}
	pass := httputil.NewSingleHostReverseProxy(target)
	var hasFailed atomic.Bool
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if hasFailed.Swap(true) {
			pass.ServeHTTP(w, r)
			return
		}
		if fault == "lost" {
			pass.ServeHTTP(httptest.NewRecorder(), r)
			panic(http.ErrAbortHandler)
		}
		_, _ = io.Copy(io.Discard, r.Body) // until then, the server does not notice that the client has left
		if fault == "silent" {
			<-r.Context().Done()
			return
		}
		w.Header().Set("Retry-After", "1")
		w.WriteHeader(http.StatusServiceUnavailable)
		fmt.Fprint(w, `{"error":"the node is busy","hint":"try again"}`)
	}))
	t.Cleanup(server.Close)
	return server.URL
}
