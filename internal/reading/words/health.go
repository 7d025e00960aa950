package words

import (
	"strings"

	"mirnode/client"
)

// LogHealth returns the name of a log's health, and a sentence about its cause, which may be "". A
// value that this version does not know is returned as it is.
func LogHealth(log *client.CoveredLog) (health, cause string) {
	health, cause = log.Health, log.Cause
	switch health {
	case client.HealthInSync, client.HealthCatchingUp, client.HealthNoContact, client.HealthIncomplete,
		client.HealthEnded:
		health = Text("status.health." + health)
	}
	switch cause {
	case client.ReasonBehind:
		if log.KnownSize > 0 {
			return health, Text("status.cause.behind.by", log.Size, log.KnownSize)
		}
		cause = Text("status.cause.behind")
	case client.CauseUnreachable, client.CauseNoNews, client.CauseRelayDown,
		client.ReasonFork, client.ReasonHeldBack, client.ReasonMissingLog:
		cause = Text("status.cause." + cause)
	}
	if log.Source == client.SourceOwn && log.Cause == client.ReasonMissingLog {
		cause = Text("status.cause.unconfirmed")
	}
	switch {
	case log.OtherKey != "":
		cause = strings.TrimSpace(cause + " " + Text("status.other-key"))
	case log.Closed:
		cause = strings.TrimSpace(cause + " " + Text("status.closed"))
	}
	if log.Health == client.HealthNoContact && !log.CurrentAsOf.IsZero() {
		cause += " " + Text("status.confirmed", Time(log.CurrentAsOf))
	}
	return health, cause
}
