package coverage

import (
	"cmp"
	"context"
	"log/slog"
	"time"

	"mirnode/client"
)

// usualLag is how long a mirror may wait for entries and still be in sync. Under load it always waits.
const usualLag = 2 * time.Second

// setHealth gives a log the one condition and cause that the operator sees everywhere. l may be nil.
func (t *Tracker) setHealth(line *client.CoveredLog, l *tracked, log Log, now time.Time) {
	failure := log.Failure
	if l != nil && log.Source == client.SourceRelayed {
		failure = l.failure
	}
	fetching := log.Source != "" && !log.Unheld && !log.Lacking && !log.Stuck
	switch {
	case line.Reason == client.ReasonFork:
		line.Health, line.Cause = client.HealthIncomplete, line.Reason
	case failure != "":
		line.Health, line.Cause = client.HealthNoContact, client.CauseUnreachable
		line.Error = failure
	case fetching && line.KnownSize > 0:
		line.Health, line.Cause = client.HealthCatchingUp, client.ReasonBehind
	case fetching && line.Reason == client.ReasonMissingLog:
		line.Health, line.Cause = client.HealthCatchingUp, line.Reason
	case line.Reason != "":
		line.Health, line.Cause = client.HealthIncomplete, line.Reason
	case l == nil:
		line.Health = client.HealthEnded
	case t.isSilent(line, now):
		line.Health, line.Cause = client.HealthNoContact, client.CauseNoNews
	case l.bypassing:
		line.Health, line.Cause = client.HealthInSync, client.CauseRelayDown
	default:
		line.Health = client.HealthInSync
	}
}

// ChangeLog writes one line for each change of a log's health. It is not safe for concurrent use.
type ChangeLog struct {
	Logger *slog.Logger
	// Settle is how long a change must last, so that neither a start nor one lost request is logged.
	Settle time.Duration

	logs map[string]change // by origin, or by domain for a peer that was never found
}

type condition struct{ health, cause string }

type change struct {
	logged, present condition
	since           time.Time // when the present condition began
}

// Note compares a judgement's logs with the earlier ones. A log that is well from the start gets no line.
func (c *ChangeLog) Note(ctx context.Context, details *client.CoverageDetails) {
	next := make(map[string]change, len(details.Logs))
	for i := range details.Logs {
		line := &details.Logs[i]
		name := cmp.Or(line.Origin, line.Domain)
		state, known := c.logs[name]
		if !known {
			state = c.logs[line.Domain] // the peer may just have been found
		}
		present := condition{line.Health, line.Cause}
		if present != state.present {
			state.present, state.since = present, details.Time
		}
		if present != state.logged && details.Time.Sub(state.since).Abs() >= c.Settle {
			if state.logged.health != "" || line.Cause != "" {
				c.write(ctx, name, line)
			}
			state.logged = present
		}
		next[name] = state
	}
	c.logs = next
}

func (c *ChangeLog) write(ctx context.Context, name string, line *client.CoveredLog) {
	level := slog.LevelInfo
	troubled := line.Health == client.HealthNoContact || line.Health == client.HealthIncomplete
	if troubled && line.Source == client.SourceNamed { // the operator can do little about other logs
		level = slog.LevelWarn
	}
	facts := []any{"log", name, "health", line.Health}
	if line.Cause != "" {
		facts = append(facts, "cause", line.Cause)
	}
	if line.Error != "" {
		facts = append(facts, "error", line.Error)
	}
	c.Logger.Log(ctx, level, "a log's health has changed", facts...)
}
