package progress

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"net/textproto"
	"sync"
	"time"

	"mirnode/internal/base/untrusted"
	"mirnode/internal/base/wait"
)

const (
	// AskHeader is the header with which a request asks for reports.
	AskHeader = "Prefer"
	// AskValue is the value that [AskHeader] then has.
	AskValue = "processing"

	// Filler is the byte that shows a client who has asked that the work goes on, once an answer in UTF-8 has begun.
	// No such text contains it, so the client can remove it again.
	Filler = 0xff

	reportHeader   = "Mir-Progress"
	maxReportBytes = 100
	reportEvery    = time.Second
	reportTimeout  = time.Minute // for the client to take one report

	// stallLimit is how long work counts as alive without advancing. It is generous, because not every step counts
	// what it does.
	stallLimit = 10 * time.Minute
)

// Asked reports whether a client wants reports. Others get none, because some clients take an interim response for
// the final one.
func Asked(r *http.Request) bool { return r.Header.Get(AskHeader) == AskValue }

// Report returns the context for the work on a request, and reports its progress if the client has asked for that.
// The reports pause while the work has not advanced for ten minutes, so that the client gives up on a disk that hangs.
//
// The answer has no write deadline afterwards. Call stop before you use w again; further calls do nothing.
func Report(w http.ResponseWriter, r *http.Request) (_ context.Context, stop func()) {
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Time{}) // a writer that does not support deadlines has none
	if !Asked(r) || !r.ProtoAtLeast(1, 1) {   // HTTP/1.0, which some proxies speak, has no interim responses
		return r.Context(), func() {}
	}
	ctx, tracker := Track(r.Context())
	send := func() {
		_ = control.SetWriteDeadline(time.Now().Add(reportTimeout))
		w.Header().Set(reportHeader, tracker.String())
		w.WriteHeader(http.StatusProcessing)
		w.Header().Del(reportHeader)
		_ = control.SetWriteDeadline(time.Time{})
	}
	send()
	reporting, cancel := context.WithCancel(ctx)
	var reporter sync.WaitGroup
	reporter.Go(func() {
		last, advanced := tracker.position(), time.Now()
		for wait.For(reporting, reportEvery) {
			if now := tracker.position(); now != last {
				last, advanced = now, time.Now()
			}
			if time.Since(advanced) < stallLimit {
				send()
			}
		}
	})
	return ctx, func() {
		cancel()
		reporter.Wait()
	}
}

// Listen returns the context for a request that has [AskHeader]. Each of the server's reports calls heard, and
// becomes the stage of the work in ctx.
func Listen(ctx context.Context, heard func()) context.Context {
	return httptrace.WithClientTrace(ctx, &httptrace.ClientTrace{
		Got1xxResponse: func(status int, header textproto.MIMEHeader) error {
			if report := header.Get(reportHeader); status == http.StatusProcessing && report != "" {
				Begin(ctx, untrusted.Printable(report, maxReportBytes), 0)
				heard()
			}
			return nil
		},
	})
}
