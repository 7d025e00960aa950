package feed_test

import (
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/client"
	"mirnode/internal/serving/services/feed"
	"mirnode/internal/testkit/fixture"
	"mirnode/internal/testkit/testtier"
	"mirnode/store"
)

// Each of these releases watched herald.test for the Herald, in a synctest bubble. It saw an unknown key,
// and the Herald acknowledged another. A second issuer denied a file that the Herald had signed. A webhook
// received all events except the last, a test event, whose delivery was cut off by the feed's end.
// Since 1fe2efed, each opened the folder of the one before, delivered that event, and added another in the same way.
// answers.json has what the release itself answered just before.
func TestFeedsOfReleasesOpenWhole(t *testing.T) {
	testtier.Long(t)
	for _, release := range []string{"c356cf87", "2c788bb0", "1fe2efed", "2079d7fc"} {
		t.Run(release, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) { testReleasedFeed(t, release) })
		})
	}
}

// releasedAnswers is the format of answers.json.
type releasedAnswers struct {
	Issuer    string
	Events    []client.FeedEvent
	Keys      client.WatchedKeys
	Attention []client.AttentionItem
	Stopped   time.Time
	URL       string // of the delivery that was cut off
	Signature string // of the same delivery
}

func testReleasedFeed(t *testing.T, release string) {
	dir := t.TempDir()
	fixture.Unpack(t, filepath.Join("testdata", release), dir)
	saved, err := os.ReadFile(filepath.Join(dir, "answers.json"))
	succeed(t, err)
	var want releasedAnswers
	succeed(t, json.Unmarshal(saved, &want))

	time.Sleep(time.Until(want.Stopped)) // the signature covers the time
	deliveries := make(receiver, len(want.Events))
	f := openReleasedFeed(t, dir, deliveries)
	synctest.Wait()

	page, err := f.Reader(want.Issuer, 0, feed.Filter{}).Page(t.Context())
	if err != nil || !reflect.DeepEqual(page.Events, want.Events) {
		t.Errorf("the events are %+v, %v, want %+v", page.Events, err, want.Events)
	}
	if got := f.Keys(want.Issuer); !reflect.DeepEqual(got, want.Keys) {
		t.Errorf("Keys() = %+v, want %+v", got, want.Keys)
	}
	if got, err := f.Attention(want.Issuer); err != nil || !reflect.DeepEqual(got.Items, want.Attention) {
		t.Errorf("Attention() = %+v, %v, want %+v", got.Items, err, want.Attention)
	}
	if len(deliveries) != 1 {
		t.Fatalf("the webhook received %d events, want only the one that was left", len(deliveries))
	}
	request := <-deliveries
	signature := request.Header.Get("Webhook-Signature")
	if request.URL.String() != want.URL || signature != want.Signature {
		t.Errorf("the delivery went to %s with %q, want %s with %q", request.URL, signature, want.URL, want.Signature)
	}
}

func openReleasedFeed(t *testing.T, dir string, webhooks feed.HTTP) *feed.Feed {
	t.Helper()
	masterKey := filepath.Join(dir, "master")
	succeed(t, os.WriteFile(masterKey, []byte(strings.Repeat("ab", 32)+"\n"), 0o600))
	records, err := store.Open(filepath.Join(dir, "store"), store.Options{})
	succeed(t, err)
	t.Cleanup(func() { succeed(t, records.Close()) })
	f, err := feed.Open(feed.Options{
		Path: filepath.Join(dir, "feed.db"), Store: records, Node: "node.test", Keys: noKeys, HTTP: webhooks,
		KeyFile: masterKey, MayCreate: func() bool { return false },
		Holds: func(_, _, _ string) bool { return false },
		Mail: func(_, subject, _ string) error {
			t.Errorf("the feed sends the mail %q, want none after an upgrade", subject)
			return nil
		},
	})
	succeed(t, err)
	t.Cleanup(func() { succeed(t, f.Close()) })
	return f
}

// receiver accepts and keeps the deliveries of webhooks without opening a connection.
type receiver chan *http.Request

func (r receiver) Do(request *http.Request, _ int64) (*http.Response, error) {
	r <- request
	return &http.Response{StatusCode: http.StatusOK, Body: http.NoBody}, nil
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
