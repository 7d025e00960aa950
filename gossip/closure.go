package gossip

import (
	"context"

	"mirnode/client"
	"mirnode/internal/base/closure"
)

// keepClosures tells the registry which named and relayed nodes fail, and when there was last news of them.
func (f *Federation) keepClosures(ctx context.Context) {
	online := func() bool { return f.o.ResolverWorks == nil || f.o.ResolverWorks(ctx) }
	for sleep(ctx, closure.ReviewEvery, nil) {
		var contacts []closure.Contact
		heard := f.coverage.Heard()
		unreadable := f.registry.Bugs() // these nodes answer, and the fault is ours
		for _, log := range f.coverage.Now().Details(f.o.Now()).Logs {
			if named := log.Source == client.SourceNamed; named || log.Source == client.SourceRelayed {
				fails := log.Error != "" || log.Reason == client.ReasonFork // a frozen log shows no error
				contacts = append(contacts, closure.Contact{
					Name: log.Domain, Named: named, Heard: heard[log.Domain],
					Failing: fails && unreadable[log.Domain] == nil,
				})
			}
		}
		if err := f.registry.ReviewSilences(ctx, contacts, online); err != nil {
			f.log.Debug("the silent nodes cannot be stored", "error", err)
		}
	}
}
