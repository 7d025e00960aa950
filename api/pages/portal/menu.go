package portal

import (
	"slices"

	"mirnode/api/pages"
)

var (
	allTabs = []string{
		"overview", "sign", "assertions", "match", "events", "customers", "runs", "keys", "team",
		"domain", "api-keys", "webhooks", "usage", "audit", "lost",
	}
	adminsTabs = []string{"customers", "domain", "api-keys", "webhooks", "usage", "audit", "departure"}
	filesTabs  = []string{"sign", "assertions", "match", "keys", "lost"}
	eventsTabs = []string{"events", "customers"}
)

// tabsInSight is how many tabs a phone shows outside the menu.
const tabsInSight = 3

// Allowed reports whether the person may see the tab.
func (v *View) Allowed() bool { return v.Manages() || !slices.Contains(adminsTabs, v.Tab) }

// Tabs returns those of the menu. A newsroom is not shown a shop's tabs, nor a shop a newsroom's.
func (v *View) Tabs() []string {
	files, events := v.showsFiles(), v.showsEvents()
	return slices.DeleteFunc(slices.Clone(allTabs), func(tab string) bool {
		return slices.Contains(adminsTabs, tab) && !v.Manages() ||
			slices.Contains(filesTabs, tab) && !files || slices.Contains(eventsTabs, tab) && !events
	})
}

// showsFiles is true unless the issuer only sends events, or is about to. A new issuer counts as a
// newsroom until it opens a page about events.
func (v *View) showsFiles() bool {
	return len(v.Hosted.Record.Keys) > 0 || slices.Contains(filesTabs, v.Tab) || !v.showsEvents()
}

func (v *View) showsEvents() bool { return v.IsShop || slices.Contains(eventsTabs, v.Tab) }

// menu has the tabs that are always in sight, and those that a phone folds away.
type menu struct{ First, More []string }

func menuOf(v *View) menu {
	tabs := v.Tabs()
	return menu{tabs[:tabsInSight], tabs[tabsInSight:]}
}

// otherUse returns the tab on which the issuer can start what its menu leaves out, or "".
func otherUse(v *View) string {
	switch {
	case !v.showsFiles():
		return "sign"
	case !v.showsEvents() && v.Manages():
		return "events"
	}
	return ""
}

// publicPage returns the address of the page on which readers see what the issuer has said.
func publicPage(v *View) string {
	if v.Caller.Domain != "" {
		return pages.DomainPath(v.Caller.Domain)
	}
	return pages.IssuerPath(v.Issuer.ID)
}
