package feed_test

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"mirnode/internal/serving/moderation/restore/restoretest"
	"mirnode/internal/serving/services/feed"
	"mirnode/store"
)

// challenged answers the challenges of new webhooks without opening a connection.
type challenged struct{}

func (challenged) Do(r *http.Request, _ int64) (*http.Response, error) {
	var event struct{ Data struct{ Challenge string } }
	err := json.NewDecoder(r.Body).Decode(&event)
	return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(strings.NewReader(event.Data.Challenge))}, err
}

func TestARestoreBringsBackNoWebhook(t *testing.T) {
	check := func(errs ...error) {
		t.Helper()
		if err := errors.Join(errs...); err != nil {
			t.Fatal(err)
		}
	}
	dir := t.TempDir()
	records, err := store.Open(t.TempDir(), store.Options{})
	check(err)
	defer func() { check(records.Close()) }()
	path := filepath.Join(dir, "feed.db")
	start := func() *feed.Feed {
		f, err := feed.Open(feed.Options{
			Path: path, Store: records, Node: "node.test", HTTP: challenged{}, KeyFile: filepath.Join(dir, "master"),
			MayCreate: func() bool { return true }, Revocations: restoretest.Open(t, filepath.Join(dir, "file")),
		})
		check(err)
		return f
	}
	f := start()
	removed, first := f.AddWebhook(t.Context(), "issuer_1", "", "https://shop.test/removed", feed.Filter{})
	kept, second := f.AddWebhook(t.Context(), "issuer_1", "", "https://shop.test/kept", feed.Filter{})
	check(first, second, f.Close())
	copied, err := os.ReadFile(path)
	f = start()
	check(err, f.RemoveWebhook("issuer_1", removed.ID), f.Close(), os.WriteFile(path, copied, 0o600))
	f = start()
	left, err := f.Webhooks("issuer_1")
	if check(err, f.Close()); len(left) != 1 || left[0].ID != kept.ID {
		t.Errorf("after the restore, the webhooks are %+v, want only the one that was kept", left)
	}
}
