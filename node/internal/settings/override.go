package settings

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// override is a setting whose value came from a variable or a flag, and not from the file.
type override struct{ key, source string }

// Attribute adds to an error where the settings that it is about came from, unless that was the file. Errors name
// a setting by its key, which would send the operator to the file. It returns nil for nil.
func (c Effective) Attribute(err error) error {
	if err == nil {
		return nil
	}
	sources := map[string]string{}
	for _, o := range c.overrides { // a flag comes later, and wins
		if strings.Contains("\n"+err.Error(), "\n"+o.key+": ") {
			sources[o.key] = o.source
		}
	}
	for _, key := range slices.Sorted(maps.Keys(sources)) {
		err = fmt.Errorf("%w (%s was set by %s)", err, key, sources[key])
	}
	return err
}
