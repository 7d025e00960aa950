package settings

import "time"

const day = 24 * time.Hour

// Audit has the settings of the access log.
type Audit struct {
	KeepDays  int
	RootEvery time.Duration
}

// Feed has the settings of issuers' feeds.
type Feed struct {
	KeepDays, Streams int
	WatchEvery        time.Duration
}

func (c *Config) auditSettings() []Setting {
	return []Setting{
		number("audit.keep_days", "how many days the rows of the access log are kept", &c.Audit.KeepDays),
		duration("audit.root_every", "the longest time before a root that covers a new row is added to the node's log",
			&c.Audit.RootEvery),
		number("feed.keep_days", "how many days feed events are kept, and webhook deliveries are retried",
			&c.Feed.KeepDays),
		number("feed.streams", "how many feeds and exports one organisation can have open; together, all "+
			"organisations use at most half of limits.connections", &c.Feed.Streams),
		duration("feed.watch_every", "how often the node looks up the keys of its issuers' domains",
			&c.Feed.WatchEvery),
	}
}
