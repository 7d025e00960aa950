package walk_test

import (
	"context"
	"flag"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/base/seam"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/testtier"
)

// The default is longer than the ten minutes for which an original remembers a copy.
var eachShare = flag.Duration("share", 12*time.Minute, "how long a copy gets each of its shares of the traffic")

const (
	trafficProbe = "/readyz?for=traffic"
	waitsText    = "another process with this node's key"
)

// twins are a node and a second machine with its key, behind one balancer.
type twins struct {
	*world
	*balancer
	shop *person
}

// playTwins runs a story in which the second machine has the node's backup, but has not started yet.
func playTwins(t *testing.T, peers int, story func(w twins)) {
	testtier.Scenario(t)
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, n *bubble.Network) {
		w := twins{world: newWorld()}
		w.founders = allFounders[:1+peers]
		w.begin(t, n)
		original := w.member("a")
		w.shop = w.person("bakery")
		w.publish(w.shop.domain, w.shop.key)
		w.balancer = original.balance(original.secondMachine())
		t.Cleanup(w.second.stop)
		original.restart() // so that no peer keeps a connection that bypasses the balancer
		time.Sleep(onePoll)
		w.expectSigner(original, "at first")
		w.must(backUp(original, nil))
		_, err := w.mir(w.second.dir, "restore %s --config %s", original.backup, w.second.configFile())
		w.must(err)
		w.second.settings["origin.start_alone"] = peers == 0 // or it would not start with the same log
		defer func() {
			if t.Failed() {
				t.Logf("The nodes have logged:\n%s", &w.log)
			}
		}()
		story(w)
		if len(w.failures) > 0 {
			t.Errorf("the story has failed: %v", w.failures)
		}
	})
}

// direct returns a client that reaches a machine past the balancer.
func (w twins) direct(m *member) *client.Client {
	transport := w.browser.Transport.(*http.Transport).Clone()
	transport.DisableKeepAlives = true
	transport.DialContext = func(ctx context.Context, kind, _ string) (net.Conn, error) {
		return seam.DialContext(ctx, kind, m.address.String()+":443")
	}
	c, err := client.New(m.url, client.Options{HTTP: &http.Client{Transport: transport}, Patience: client.NoRetries})
	w.must(err)
	return c
}

// expectSigner sends a claim to each machine. Only the signer, which may be nil, must accept it.
func (w twins) expectSigner(signer *member, when string) {
	w.t.Helper()
	for _, m := range []*member{w.first, w.second} {
		m.public = w.direct(m)
		if _, err := w.shop.claim(m, w.unique("user%d"), w.shop.key, time.Now()); (err == nil) != (m == signer) {
			w.t.Fatalf("%s, a claim at %s ends with %v, want accepted = %t", when, m.name, err, m == signer)
		}
	}
}

func (w twins) expectAnswer(m *member, path string, status int, text string) {
	w.t.Helper()
	answer, err := w.direct(m).Do(w.t.Context(), client.Request{Path: path})
	w.must(err)
	if answer.Status != status || !strings.Contains(string(answer.Body), text) {
		w.t.Fatalf("GET %s at %s = %d %s, want %d with %q", path, m.name, answer.Status, answer.Body, status, text)
	}
}

// expectClaims checks that a machine has every acknowledged claim, and that its own log is open.
func (w twins) expectClaims(m *member) {
	w.t.Helper()
	w.expectAnswer(m, "/readyz", http.StatusOK, "")
	for _, c := range w.claims {
		w.expectAnswer(m, "/claims/"+c.id, http.StatusOK, "")
	}
}

func TestOnlyTheOriginalSignsWhateverTrafficItsCopyGets(t *testing.T) {
	story := func(w twins) {
		w.second.start()
		time.Sleep(onePoll)
		for _, percent := range testtier.Sized([]int{50, 90, 100}, []int{0, 10, 50, 90, 100}) {
			when := fmt.Sprintf("while the copy gets %d %%", percent)
			w.giveSecond(percent)
			for range *eachShare / (2 * time.Minute) {
				time.Sleep(2 * time.Minute)
				w.expectSigner(w.first, when)
				w.expectAnswer(w.second, trafficProbe, http.StatusServiceUnavailable, waitsText)
			}
		}
		if _, err := w.second.admin("take-over"); !strings.Contains(fmt.Sprint(err), "is active") {
			w.t.Errorf("with all the traffic, take-over ends with %v, want a refusal for an active process", err)
		}
		w.giveSecond(0)
		w.expectSigner(w.first, "after the switch back")
		time.Sleep(10 * time.Minute) // the peer has been backing off
		for _, m := range w.nodes() {
			w.expectClaims(m)
		}
	}
	t.Run("without peers", func(t *testing.T) { playTwins(t, 0, story) })
	t.Run("with a peer", func(t *testing.T) { playTwins(t, 1, story) })
}

// replaceOriginal follows the manual, after the original has signed more than the backup has.
func (w twins) replaceOriginal() {
	w.second.start()
	w.expectSigner(w.first, "after the copy's start")
	time.Sleep(2 * onePoll)
	w.first.stop()
	w.giveSecond(100)
	time.Sleep(55 * time.Second)
	w.expectAnswer(w.second, trafficProbe, http.StatusServiceUnavailable, waitsText)
	time.Sleep(time.Minute)
	w.expectAnswer(w.second, trafficProbe, http.StatusOK, "")
}

func TestACopyReplacesItsStoppedOriginal(t *testing.T) {
	playTwins(t, 1, func(w twins) {
		w.replaceOriginal()
		w.expectSigner(w.second, "after the takeover")
		w.expectClaims(w.second)
	})
}

func TestACopyThatLacksEntriesNeedsTheNextLog(t *testing.T) {
	playTwins(t, 0, func(w twins) {
		w.replaceOriginal()
		w.expectSigner(nil, "after the takeover")
		w.second.restart()
		time.Sleep(onePoll)
		w.expectAnswer(w.second, "/readyz", http.StatusServiceUnavailable, "--origin-epoch 2")
		w.second.epoch++
		w.second.restart()
		time.Sleep(onePoll)
		w.expectSigner(w.second, "in the next log")
	})
}

func TestAnOriginalStepsBackForACopyThatHasContinuedItsLog(t *testing.T) {
	playTwins(t, 1, func(w twins) {
		time.Sleep(2 * onePoll)
		w.giveSecond(100) // so the copy answers its own first challenge
		w.second.start()
		time.Sleep(onePoll)
		w.second.public = w.direct(w.second)
		_, err := w.shop.claim(w.second, "anna", w.shop.key, time.Now())
		w.must(err)
		time.Sleep(5 * onePoll)
		w.expectAnswer(w.first, trafficProbe, http.StatusServiceUnavailable, waitsText)
		w.expectSigner(w.second, "once the peer has the copy's entries")

		time.Sleep(2 * onePoll)
		w.second.stop()
		w.giveSecond(0)
		time.Sleep(5 * time.Minute)
		w.expectSigner(w.first, "after the copy has stopped")
		w.expectClaims(w.first)
	})
}
