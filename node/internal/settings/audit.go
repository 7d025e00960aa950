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
		duration("audit.root_every", "how long a row waits until a root with it is in the node's log",
			&c.Audit.RootEvery),
		number("feed.keep_days", "how many days the events of feeds are kept, and webhooks are tried",
			&c.Feed.KeepDays),
		number("feed.streams", "open feeds and exports of one organisation; all of them take at most half of "+
			"limits.connections", &c.Feed.Streams),
		duration("feed.watch_every", "how often the keys of this node's issuers' domains are looked up",
			&c.Feed.WatchEvery),
	}
}
