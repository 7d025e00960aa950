package walk_test

import (
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// randomSteps is how many verbs a random story draws.
const randomSteps = 20

// maxSkew is the most by which two nodes' clocks differ with the choices of OFFSET.
const maxSkew = 3 * time.Minute

// choices has the values that random stories give each kind of argument. A repeated one is likelier.
var choices = map[string][]string{
	"NODE":     founders,
	"HOME":     founders,
	"FIRST":    {"a"}, // only one node may close, because a quorum needs two
	"SPARE":    {"c"}, // a partial node needs peers that keep everything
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
	{"stop c", "start c"},
	{"isolate c", "rejoin c"},
	{"isolate a", "rejoin a"},
	{"resolver-down c", "resolver-up c"},
	{"try block c herald; try block c shop", "try unblock c herald; try unblock c shop"},
	{"try block-peer c a", "try unblock-peer c a"},
	{"try backup c", "try restore c"},
	{"try backup a", "try restore a"},
	{"join mirror; wait 20s; stop mirror", "start mirror"},
	{"join mirror; wait 20s; isolate mirror", "rejoin mirror"},
}

func pick[T any](random *rand.Rand, from []T) T { return from[random.IntN(len(from))] }

func randomStory(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 0))
	bag := chooseVerbs(random)
	steps := []string{"claim shop a u1", "assert herald a f1", pick(random, []string{"wait 20s", "night 25h"})}
	due := map[int][]string{} // the steps to insert before each drawn verb
	if random.IntN(3) > 0 {
		absence := pick(random, absences)
		nights := pick(random, []string{"", "night 80h; ", "night 25h; night 80h; "})
		due[random.IntN(randomSteps/4)] = []string{absence.begin}
		due[randomSteps-1-random.IntN(randomSteps/4)] = []string{nights + absence.end}
	}
	for i := range randomSteps {
		v := pick(random, bag)
		prefix := "try "
		if slices.ContainsFunc(faultVerbs, func(fault verb) bool { return fault.usage == v.usage }) {
			prefix = ""
		}
		var args string
		for _, kind := range v.kinds() {
			args += " " + pick(random, choices[kind])
		}
		steps = append(steps, due[i]...)
		steps = append(steps, prefix+v.name()+args)
		if v.then != "" {
			later := i + 1 + random.IntN(randomSteps)
			due[later] = append(due[later], prefix+v.then+args)
		}
	}
	return strings.Join(steps, "; ")
}

// chooseVerbs returns two thirds of a theme's verbs and a third of the faults, each as often as its
// weight says. With fewer kinds of steps, a story combines them more often (swarm testing).
func chooseVerbs(random *rand.Rand) []verb {
	issuing := slices.Concat(issuerVerbs, issuerKeyVerbs)
	theme := pick(random, [][]verb{shopVerbs, issuing, issuing, slices.Concat(shopVerbs, issuing)})
	var bag []verb
	add := func(from []verb, thirds int) {
		for _, v := range from {
			if random.IntN(3) < thirds || slices.Contains([]string{"claim", "assert", "wait"}, v.name()) {
				bag = append(bag, slices.Repeat([]verb{v}, v.weight)...)
			}
		}
	}
	add(theme, 2)
	add(operatorVerbs, 1)
	add(faultVerbs, 1)
	add(surroundingVerbs, 1)
	return bag
}
