package walk_test

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strings"
)

// randomSteps is how many verbs a random story draws, besides its scenes.
const randomSteps = 16

// choices has the values that random stories give each kind of argument. A repeated one is likelier.
// newDraw adds the kinds that depend on the founders.
var choices = map[string][]string{
	"LOG":      {"named", "unnamed"},
	"FIRST":    {"a"}, // only one node may close, because a quorum needs two
	"NEWCOMER": {"mirror", "partial"},
	"SHOP":     {"shop", "shop", "shop", "bakery"},
	"ISSUER":   {"herald", "herald", "herald", "herald", "post"},
	"PERSON":   {"shop", "bakery", "herald", "post"},
	"FAULT":    {"portal", "no-names", "no-txt"},
	"USER":     {"u1", "u2", "u3"},
	"FILE":     {"f1", "f2", "f3", "f4"},
	"SECONDS":  {"3s", "20s", "70s"},
	"HOURS":    {"2h", "25h", "25h", "80h"},
	"OFFSET":   {"5s", "-5s", "90s", "-90s"},
}

// absences are the ways in which a node misses most of a random story.
var absences = []struct{ begin, end string }{
	{"stop LAST", "start LAST"},
	{"isolate LAST", "rejoin LAST"},
	{"isolate a", "rejoin a"},
	{"resolver-down LAST", "resolver-up LAST"},
	{"try block LAST herald; try block LAST shop", "try unblock LAST herald; try unblock LAST shop"},
	{"try block-peer LAST a", "try unblock-peer LAST a"},
	{"try backup LAST", "try restore LAST"},
	{"try backup a", "try restore a"},
	{"join mirror; wait 20s; stop mirror", "start mirror"},
	{"join mirror; wait 20s; isolate mirror", "rejoin mirror"},
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

// A draw makes the choices of one random story.
type draw struct {
	*rand.Rand
	founders []string
	choices  map[string][]string
}

func newDraw(seed uint64) draw {
	d := draw{Rand: rand.New(rand.NewPCG(seed, 0)), choices: maps.Clone(choices)}
	d.founders = allFounders[:pick(d.Rand, []int{1, 2, 3, 3})]
	d.choices["NODE"] = d.founders
	d.choices["HOME"] = d.founders
	d.choices["LAST"] = d.founders[len(d.founders)-1:]
	return d
}

// cast gives each kind of argument one value throughout some steps.
func (d draw) cast(steps string) string {
	for _, kind := range sorted(d.choices) {
		steps = strings.ReplaceAll(steps, kind, pick(d.Rand, d.choices[kind]))
	}
	return steps
}

// scene returns the steps of a scene, each of which may fail.
func (d draw) scene(steps string) string {
	return "try " + strings.ReplaceAll(d.cast(steps), "; ", "; try ")
}

// interludes returns an absence and some scenes, by the number of the drawn verb that they precede.
func (d draw) interludes(scenes []namedStory) map[int][]string {
	due := map[int][]string{}
	add := func(at int, steps string) { due[at] = append(due[at], steps) }
	if d.IntN(3) > 0 {
		absence := pick(d.Rand, absences)
		nights := pick(d.Rand, []string{"", "night 80h; ", "night 25h; night 80h; "})
		add(d.IntN(randomSteps/4), d.cast(absence.begin))
		add(randomSteps-1-d.IntN(randomSteps/4), nights+d.cast(absence.end))
	}
	for range d.IntN(4) {
		add(d.IntN(randomSteps), d.scene(pick(d.Rand, scenes).story))
	}
	if d.IntN(3) == 0 {
		add(d.IntN(randomSteps), d.scene(pick(d.Rand, rareScenes)))
	}
	return due
}

func randomStory(seed uint64) string {
	d := newDraw(seed)
	about := pick(d.Rand, themes())
	bag := chooseVerbs(d.Rand, about.verbs)
	due := d.interludes(about.scenes)
	steps := []string{
		fmt.Sprint("founders ", len(d.founders)), "claim shop a u1", "assert herald a f1",
		pick(d.Rand, []string{"wait 20s", "night 25h"}),
	}
	for i := range randomSteps {
		v := pick(d.Rand, bag)
		prefix := "try "
		if v.isAmong(faultVerbs) {
			prefix = ""
		}
		var args string
		for _, kind := range v.kinds() {
			args += " " + pick(d.Rand, d.choices[kind])
		}
		steps = append(steps, due[i]...)
		steps = append(steps, prefix+v.name()+args)
		if v.then != "" {
			later := i + 1 + d.IntN(randomSteps)
			due[later] = append(due[later], prefix+v.then+args)
		}
	}
	return strings.Join(steps, "; ")
}

// A theme is what the people in a random story do.
type theme struct {
	verbs  []verb
	scenes []namedStory
}

func themes() []theme {
	selling := theme{shopVerbs, shopScenes}
	issuing := theme{slices.Concat(issuerVerbs, issuerKeyVerbs), issuerScenes}
	both := theme{slices.Concat(selling.verbs, issuing.verbs), slices.Concat(selling.scenes, issuing.scenes)}
	return []theme{selling, issuing, issuing, both}
}

// chooseVerbs returns two thirds of a theme's verbs and a third of the faults, each as often as its
// weight says. With fewer kinds of steps, a story combines them more often (swarm testing).
func chooseVerbs(random *rand.Rand, themed []verb) []verb {
	var bag []verb
	add := func(from []verb, thirds int) {
		for _, v := range from {
			if random.IntN(3) < thirds || slices.Contains([]string{"claim", "assert", "wait"}, v.name()) {
				bag = append(bag, slices.Repeat([]verb{v}, v.weight)...)
			}
		}
	}
	add(themed, 2)
	add(operatorVerbs, 1)
	add(faultVerbs, 1)
	add(surroundingVerbs, 1)
	return bag
}
