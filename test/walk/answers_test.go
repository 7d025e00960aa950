package walk_test

import (
	"bytes"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"
	"strings"

	"mirnode/client"
	"mirnode/internal/reading/words"
)

// An answer has the values of a node's JSON by their paths, such as ".assertion.revoked".
type answer map[string]string

// answers has all that a node says about a story, by questions such as "claim u1#7".
type answers map[string]answer

var (
	anyTime    = regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]+Z`)
	arrayIndex = regexp.MustCompile(`\.\d+`)
)

func hashOf(file string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(file))) }

func headline(found *client.Lookup) string { return words.Read(found, "").Headline.String() }

func (c *claim) question() string         { return "claim " + c.label }
func (c *claim) listQuestion() string     { return "list " + c.domain }
func (s *statement) question() string     { return "statement " + s.label }
func (s *statement) fileQuestion() string { return "file " + s.file }

func (p *person) questionAboutID(i int) string { return fmt.Sprintf("issuer %s#%d", p.name, i+1) }

// questions returns all the questions whose answers describe the issuer.
func (p *person) questions() []string {
	var all []string
	for i := range p.ids {
		all = append(all, p.questionAboutID(i))
	}
	for _, s := range p.statements {
		if s.by == p {
			all = append(all, s.question())
		}
	}
	return all
}

func (m *member) answers() answers {
	all := answers{}
	for _, c := range m.claims {
		all[c.question()] = m.askAboutClaim(c)
		if question := c.listQuestion(); all[question] == nil {
			_, body := m.get("/claims?limit=100&domain=" + c.domain)
			all[question] = answer{"length": fmt.Sprint(bytes.Count(body, []byte(`"claimId"`)))}
		}
	}
	for _, s := range m.statements {
		all[s.question()] = m.ask("/assertions/" + s.id)
		if found, err := m.public.LookUp(m.t.Context(), hashOf(s.file), ""); err == nil {
			all[s.fileQuestion()] = answer{"headline": headline(found)}
		}
	}
	for _, name := range sorted(m.people) {
		for i, id := range m.people[name].ids {
			all[m.people[name].questionAboutID(i)] = m.ask("/issuers/" + id)
		}
	}
	return all
}

func (m *member) askAboutClaim(c *claim) answer {
	got := m.ask("/claims/" + c.id)
	if got["status"] == "410" || (got["status"] == "421" && c.erased) {
		got["status"] = "404" // a node that never had an erased claim cannot know of it
	}
	return got
}

func (m *member) ask(path string) answer {
	status, body := m.get(path)
	got := answer{"status": fmt.Sprint(status)}
	if status == http.StatusOK {
		var value any
		m.must(json.Unmarshal(body, &value))
		got.add("", value)
	}
	return got
}

// add flattens a JSON value, and leaves out what only describes the answering node.
func (a answer) add(path string, value any) {
	name := path[strings.LastIndex(path, ".")+1:]
	if describesNode(path, name) {
		return
	}
	switch value := value.(type) {
	case nil:
	case map[string]any:
		for name, member := range value {
			a.add(path+"."+name, member)
		}
	case []any:
		for i, element := range value {
			a.add(fmt.Sprint(path, ".", i), element)
		}
	default:
		a[path] = comparableText(name, fmt.Sprint(value))
	}
}

// compare reports each answer that differs. source is the node that gave the wanted answers.
func (m *member) compare(kind string, got, want answers, source *member) {
	for _, question := range sorted(want) {
		paths := slices.DeleteFunc(differences(got[question], want[question]), func(path string) bool {
			return m.mayDiffer(question, path) || m.isExcused(question, path) || source.isExcused(question, path)
		})
		if len(paths) == 0 {
			continue
		}
		var details []string
		for _, path := range paths {
			details = append(details,
				fmt.Sprintf("%s = %.200q, want %.200q", path, got[question][path], want[question][path]))
		}
		topic, _, _ := strings.Cut(question, " ")
		m.wrongf(fmt.Sprintf("%s the %s's %s", kind, topic, arrayIndex.ReplaceAllString(paths[0], "")),
			"%s is not as it was at %s: %s", question, source.name, strings.Join(details, "; "))
	}
}

// differences returns the paths at which two answers differ.
func differences(got, want answer) []string {
	if got["status"] != want["status"] {
		return []string{"status"}
	}
	both := maps.Clone(want)
	maps.Copy(both, got)
	return slices.DeleteFunc(sorted(both), func(path string) bool { return got[path] == want[path] })
}
