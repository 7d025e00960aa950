package wire_test

import (
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"mirnode/api/internal/limit"
	"mirnode/api/internal/wire"
	"mirnode/internal/base/progress"
)

func TestALongSearchShowsThatItGoesOn(t *testing.T) {
	for preference, want := range map[string]string{progress.AskValue: "row\xff\xff\xff", "": "row"} {
		synctest.Test(t, func(t *testing.T) {
			limits := new(limit.Set)
			limits.Work.Streams, limits.Work.PayerStreams = 1, 1
			w, r := httptest.NewRecorder(), httptest.NewRequest(http.MethodGet, "/", nil)
			r.Header.Set(progress.AskHeader, preference)
			s, err := wire.NewServer(wire.Options{Limit: limits}).OpenStream(w, r, "", "text/csv")
			if err != nil {
				t.Fatal(err)
			}
			defer s.Close()
			s.Send([]byte("row"))
			for range 60 {
				time.Sleep(time.Second)
				s.Send(nil)
				s.KeepAlive()
			}
			if got := w.Body.String(); got != want {
				t.Errorf("with the preference %q, a minute without rows sends %q, want %q", preference, got, want)
			}
		})
	}
}
