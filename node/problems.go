package node

import (
	"bytes"
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"net/http"
	"time"

	"mirnode/api"
	"mirnode/client"
	"mirnode/internal/serving/rules/problems"
	"mirnode/node/internal/server"
)

// watchProblems keeps the list of problems current until ctx ends. Nobody leaves a development node or a copy for
// inspection alone, so those do not test their resolver unasked.
func (p *parts) watchProblems(ctx context.Context) {
	switch {
	case p.config.IsMirror(): // `mir mirror` tells its user in its own words
		p.api.WatchProblems(ctx, problems.NewLog(slog.New(slog.DiscardHandler)))
	case p.config.Domain != "" && !p.config.Inspect:
		p.api.WatchProblems(ctx, p.problems)
	}
}

// serveStatus answers GET /admin/status on a database. The status is the leader's, together with the problems
// that only this process has. If no leader answers, a process that is not ready gives its own status.
func (p *process) serveStatus(w http.ResponseWriter, r *http.Request) {
	switch {
	case p.cannotWrite():
		p.serveAtOnce(w, r, (*api.API).Operator)
	case p.lease.Epoch() != 0:
		p.serveLeaderStatus(w, r)
	default:
		p.serveFollowerStatus(w, r)
	}
}

// statusPatience is how long a status waits for the database to confirm the leader.
const statusPatience = time.Second

// serveLeaderStatus is serveAsLeader for the status, which must also answer while the database hangs.
func (p *process) serveLeaderStatus(w http.ResponseWriter, r *http.Request) {
	answer := &sharingWriter{ResponseWriter: w, within: shareBeforeWrite}
	p.serve(answer, r, (*api.API).Operator, func(open *role) error {
		confirmed := make(chan error, 1)
		go func() { confirmed <- open.confirmLead() }()
		select {
		case err := <-confirmed:
			if err == nil {
				answer.parts = open.parts
			}
			return err
		case <-time.After(statusPatience):
		}
		open.parts.overdue.Add(1)
		go func() {
			<-confirmed //nolint:errcheck // the status has gone out, and the loops log a fault of the database
			open.parts.overdue.Add(-1)
		}()
		return nil
	})
}

func asksForStatus(r *http.Request) bool {
	return r.Method == http.MethodGet && r.URL.Path == "/admin/status"
}

func (p *process) serveFollowerStatus(w http.ResponseWriter, r *http.Request) {
	own, leader := newRecording(), newRecording()
	p.serveAtOnce(own, r, (*api.API).Operator)
	p.forward(leader, r, server.OperatorListener)
	leader.takeBackupsOf(own)
	ownStatus, status := own.status(), leader.status()
	switch {
	case ownStatus == nil || len(ownStatus.Problems) == 0:
		leader.writeTo(w)
	case status == nil && ownStatus.Ready: // a takeover is under way, and the client will ask again
		leader.writeTo(w)
	case status == nil:
		own.writeTo(w)
	default:
		problems.AddFollower(status, ownStatus)
		leader.body = *bytes.NewBuffer(problems.Into(leader.body.Bytes(), status.Problems))
		leader.writeTo(w)
	}
}

// recording is an answer that has not been sent yet.
type recording struct {
	header http.Header
	code   int
	body   bytes.Buffer
}

func newRecording() *recording { return &recording{header: make(http.Header), code: http.StatusOK} }

// Header implements [http.ResponseWriter].
func (a *recording) Header() http.Header { return a.header }

// WriteHeader implements [http.ResponseWriter].
func (a *recording) WriteHeader(code int) { a.code = code }

// Write implements [http.ResponseWriter].
func (a *recording) Write(data []byte) (int, error) { return a.body.Write(data) }

// status returns the status in the answer, or nil if the answer is a refusal.
func (a *recording) status() (status *client.Status) {
	if a.code != http.StatusOK || json.Unmarshal(a.body.Bytes(), &status) != nil {
		return nil
	}
	return status
}

func (a *recording) writeTo(w http.ResponseWriter) {
	maps.Copy(w.Header(), a.header)
	w.Header().Del("Content-Length")
	w.WriteHeader(a.code)
	_, _ = a.body.WriteTo(w) // an error means that the client is gone
}
