package walk_test

import (
	"net/http"
	"os"
	"sync"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/internal/testkit/bubble"
	"mirnode/internal/testkit/testtier"
)

func asSeller(t *testing.T, story func(s *seller)) {
	testtier.Scenario(t)
	bubble.Run(t, bubble.Seeded(t), func(t *testing.T, n *bubble.Network) { story(newSeller(t, n, testtier.Seed(t))) })
}

// slowWrites keeps each commit waiting, so that other requests can overtake the one that makes it.
func (s *seller) slowWrites() {
	s.beforeWrite.Store(new(func(string) { time.Sleep(time.Duration(1+s.writes.Load()%20) * time.Millisecond) }))
}

func TestRequestsAtTheSameTimeStoreAnEventOnce(t *testing.T) {
	asSeller(t, func(s *seller) {
		s.slowWrites()
		for _, o := range s.orders {
			var sending sync.WaitGroup
			for range 4 {
				event := s.eventOf(o)
				sending.Go(func() { s.post("/events", event, nil) })
			}
			sending.Wait()
			s.want.send([]order{o}, s.public, false)
			s.switchVisibility()
		}
		time.Sleep(onePoll)
		s.compare()
	})
}

func TestAnEventThatMeetsAnErasureDoesNotStay(t *testing.T) {
	asSeller(t, func(s *seller) {
		s.slowWrites()
		for i := range 20 {
			user := s.unique("user%d")
			event := s.eventOf(order{user: user, kind: "transaction.completed", at: time.Now().Add(-time.Hour)})
			var sending sync.WaitGroup
			sending.Go(func() { s.post("/events", event, nil) })
			time.Sleep(time.Duration(i) * time.Millisecond)
			_, err := s.api.EraseEvents(s.t.Context(), s.id, client.ErasureOrder{User: user})
			sending.Wait()
			s.must(err)
			if history, err := s.api.History(s.t.Context(), client.Person{User: user}); err != nil || history.Events > 0 {
				s.t.Fatalf("the erased user's history is %+v, %v; want no events", history, err)
			}
			s.switchVisibility()
			time.Sleep(10 * time.Second)
		}
	})
}

// The backup has the choice of public events, and everything that knew of the later choice is lost.
func TestEventsArePrivateAfterARestoreThatMayHaveLostAChoice(t *testing.T) {
	asSeller(t, func(s *seller) {
		s.switchVisibility()
		s.backUp()
		s.switchVisibility()
		time.Sleep(onePoll)
		s.home.stop()
		s.must(os.RemoveAll(s.home.dir+"/data"), os.Remove(s.home.dir+"/data.signed.revocations"))
		_, err := s.mir(s.home.dir, "restore %s --config %s", s.home.backup, s.home.configFile())
		s.must(err)
		for i, o := range s.orders[:3] {
			if i == 2 {
				s.switchVisibility()
			}
			s.home.stop()
			s.home.start()
			time.Sleep(2 * onePoll)
			if status := s.post("/events", s.eventOf(o), nil); status != http.StatusCreated {
				s.t.Fatalf("an event got the status %d, want 201", status)
			}
			s.want.send([]order{o}, s.public, false)
			time.Sleep(onePoll)
			s.compare()
		}
	})
}

// The erasure finds no events, so only the user's mark can tell that the backup's must go.
func TestARestoreBringsBackNoUndoneEventOfAnErasedUser(t *testing.T) {
	asSeller(t, func(s *seller) {
		s.sendList()
		s.backUp()
		s.undo()
		for _, user := range customers {
			s.eraseUser(user)
		}
		time.Sleep(onePoll)
		s.restore()
	})
}
