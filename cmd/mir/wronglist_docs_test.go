//go:build !windows

package main

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/cluster"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
	"mirnode/node"
)

// defaultLimits returns the flags that give a node back the limits which a cluster lifts.
func defaultLimits(int) (flags []string) {
	defaults := node.Default()
	for _, setting := range defaults.Settings() {
		if strings.HasPrefix(setting.Flag(), "limits-") && strings.HasSuffix(setting.Flag(), "-per-second") {
			flags = append(flags, "--"+setting.Flag()+"="+setting.Value())
		}
	}
	return flags
}

// TestTheRunbookForAWrongList follows docs/guides/something-went-wrong.md at a node with the default limits.
// A tenth of the orders have their own offset, so the wrong time zone leaves them as they are.
func TestTheRunbookForAWrongList(t *testing.T) {
	testtier.Scenario(t)
	t.Parallel()
	const orders, earlier = 5000, 30
	_, page, _ := strings.Cut(readSource(t, "../../docs/guides/something-went-wrong.md"), "## A list of events was wrong")
	runbook := ""
	for _, block := range regexp.MustCompile("(?s)```(?:sh|text)\n(.*?)```").FindAllStringSubmatch(page, -1) {
		runbook += block[1]
	}
	const options = "--type transaction.completed --time-zone "
	runbook = strings.NewReplacer("WRONG-OPTIONS", options+"UTC", "RIGHT-OPTIONS", options+"Europe/Berlin").Replace(runbook)

	export, byProgram := "user,timestamp\n", "user,timestamp\n"
	for i := range orders {
		row := fmt.Sprintf("customer%d,%s", i%700, time.Date(2026, 1, 5, 0, 0, 37*i, 0, time.UTC).Format(time.DateTime))
		if i%10 == 0 {
			row += " +0100"
		} else if i <= earlier { // these are in the wrong list, but not in the right one
			byProgram += row + " +0000\n"
		}
		export += row + "\n"
	}
	for _, visibility := range []string{"public", "private"} {
		t.Run(visibility, func(t *testing.T) {
			t.Parallel()
			c := clustertest.Start(t, cluster.Options{Nodes: 1, Flags: defaultLimits})
			c.Must(c.Announce())
			shop := newNewsroom(t, c, "shop.test")
			shop.write("orders.csv", export, "earlier.csv", byProgram)
			shop.run(0, "mir issuer events start --"+visibility+` | mir cluster publish $DOMAIN --dir "$CLUSTER" --record "$(cat)"
				until mir issuer events show 2>&1 | grep 'published since' > /dev/null; do sleep 0.2; done
				mir issuer events setup $DOMAIN`)
			const sendEarlier, send = "mir events send earlier.csv --type transaction.completed", "mir events send orders.csv " + options
			shop.run(0, sendEarlier, "27 new")
			shop.env = append(shop.env, "FROM="+time.Now().UTC().Add(time.Millisecond).Format("2006-01-02T15:04:05.000"))
			shop.run(0, send+"UTC", "4973 new")

			shop.run(0, runbook, "0 new, 5000 already known", "4500 new, 500 already known", "5000 keep.txt", "4473 erase.txt")

			shop.run(0, sendEarlier, "0 new, 27 already known")
			shop.run(0, `mir events list --all --json | grep -o 'claim_[0-9a-f]*' | sort -u > left.txt
				echo "$(wc -l < left.txt) are left, $(grep -cFf keep.txt left.txt) of them from the right list"`,
				"5027 are left, 5000 of them")
			const notFound = "no events were found for this ID. Is it written exactly as in your events"
			shop.run(0, "mir erasure request --user Customer1", notFound)
			if output := shop.run(0, "mir erasure request --user customer1", "erased"); strings.Contains(output, notFound) {
				t.Errorf("erasing a customer who has events prints:\n%s\nwant no warning", output)
			}
		})
	}
}
