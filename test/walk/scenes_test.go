package walk_test

import (
	"fmt"
	"strings"
)

// A scene is a step together with those that it needs before or after it. A word in capitals is a key of
// choices, and has one value throughout the scene. Some scenes begin with "heal", because what they
// promise depends on the nodes' having seen them happen.

// issuerScenes and shopScenes are all that can happen to the keys of somebody who carries on afterwards.
var (
	issuerScenes = []namedStory{
		{"colleague", "colleague ISSUER HOME FILE"},
		{"expire", "expire-key ISSUER HOME"},
		{"remove", "remove-key ISSUER HOME"},
		{"replace", "replace-key ISSUER HOME"},
		{"revoke", "revoke-key ISSUER HOME"},
		{"unendorsed", "unendorsed-key ISSUER HOME"},
		{"lose-device", "lose-device ISSUER NODE"},
		{"correct", "correct-theft ISSUER HOME FILE"},
		{"backdate", "backdate-theft ISSUER NODE"},
		{"hijack", "hijack ISSUER NODE; disown ISSUER NODE"},
		{"false-notice", "replace-key ISSUER HOME; thief-notifies ISSUER NODE; lose-device ISSUER NODE"},
		{"change-domain", "change-domain ISSUER HOME"},
		{"move", "move ISSUER NODE"},
	}
	shopScenes = []namedStory{
		{"theft", "theft SHOP NODE HOME"},
		{"stray", "stray-key SHOP NODE; disown SHOP NODE"},
		{"false-report", "thief-reports SHOP NODE; theft SHOP NODE HOME"},
		{"false-notice", "rotate-remove SHOP NODE; thief-notifies SHOP NODE; theft SHOP NODE HOME"},
		{"agency", "agency-reports SHOP NODE; dismiss-agency SHOP NODE"},
		{"break-in", "break-in SHOP NODE HOURS"},
		{"expire", "rotate SHOP NODE"},
		{"remove", "rotate-remove SHOP NODE"},
		{"revoke", "heal; rotate-revoke SHOP NODE"},
		{"unlinked", "rotate-unlinked SHOP NODE"},
		{"lose", "heal; lose-key SHOP NODE"},
		{"gap", "key-gap SHOP NODE"},
		{"live", "report-live-key SHOP NODE"},
	}
)

// rareScenes have the remaining verbs. A random story has at most one of them. If a scene leaves somebody
// unable to carry on, it has a person of its own.
var rareScenes = []string{
	"revoke ISSUER HOME; replace-key ISSUER HOME; revoke-again ISSUER HOME",
	"heal; wait 20s; force-move ISSUER NODE",
	"heal; rehearse NODE",
	"heal; claim a a USER; wait 20s; erase-own a USER",
	"filter NODE PERSON; wait SECONDS; resolver-up NODE",
	"empty-replies NODE PERSON; wait SECONDS; resolver-up NODE",
	"break-document SHOP; night HOURS; web-up SHOP",
	"fool NODE; hijack ISSUER NODE; disown ISSUER HOME",
	"fool NODE; stray-key SHOP NODE; disown SHOP HOME",
	"heal; impostor-reports ISSUER NODE",
	"heal; claim mill NODE u1; wait 20s; delay-erasures 1h; stray-node mill NODE u1; disown mill NODE; night 2h; " +
		"delay-erasures 0s",
	"heal; assert wire HOME w1; steal wire; revoke-at wire NODE; wait 20s; home-reports-theft wire HOME",
	"heal; remove-key ISSUER HOME; night 28h; old-key-assert ISSUER HOME FILE; old-key-revoke ISSUER NODE; " +
		"old-key-ends-itself ISSUER NODE",
	"heal; rotate SHOP NODE; rotate SHOP NODE; night 28h; night 2h; old-key-claim SHOP NODE; " +
		"old-key-notifies SHOP NODE",
	"heal; assert wire HOME w1; night 25h; sell wire NODE; assert buyer NODE w2; buyer-revoke wire NODE; " +
		"buyer-reports wire NODE; remove-key buyer NODE; seller-reports wire NODE",
	"heal; forgers; assert wire HOME w1; night 25h; silence-forgers; sell wire NODE; night 25h; " +
		"backdate-move wire unnamed; heal",
	"heal; forgers; replace-key ISSUER HOME; wait 70s; backdate-withdrawal ISSUER LOG; wait 20s",
	"heal; forgers; forge-removal ISSUER LOG; forge-withdrawal ISSUER LOG",
	"heal; forgers; claim SHOP NODE u4; wait 20s; theft SHOP NODE NODE; wait 20s; backdate-erasure SHOP unnamed u4",
	"heal; forgers; rotate-remove SHOP NODE; claim SHOP NODE USER; rotate-revoke SHOP NODE; wait 70s; " +
		"backdate-notice SHOP LOG; wait 70s",
}

// pairs returns stories that have every ordered pair of an issuer's scenes, and of a shop's. To save time,
// each story has one pair of either kind, and two founders.
func pairs() []namedStory {
	var all []namedStory
	count := max(len(issuerScenes), len(shopScenes))
	for i := range count {
		for j := range count {
			first := bothScenes(i, "b")
			second := bothScenes(j, "a")
			if strings.HasPrefix(second.name, "move") && i != j {
				second = bothScenes(j, "b") // the home is still a
			}
			all = append(all, namedStory{
				name:  first.name + "," + second.name,
				story: fmt.Sprintf("founders 2; %s; %s", first.story, second.story),
			})
		}
	}
	return all
}

// bothScenes has an issuer and a shop use their present keys, and then play their scenes with a number.
func bothScenes(number int, node string) namedStory {
	issuer := issuerScenes[number%len(issuerScenes)]
	shop := shopScenes[number%len(shopScenes)]
	cast := strings.NewReplacer(
		"ISSUER", "herald", "SHOP", "shop", "HOME", "a", "NODE", node, "FILE", "f2", "HOURS", "2h")
	return namedStory{
		name:  issuer.name + "+" + shop.name,
		story: "assert herald a f1; claim shop a u1; wait 20s; " + cast.Replace(issuer.story+"; "+shop.story),
	}
}
