package settings

import (
	"errors"
	"fmt"
	"slices"

	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/textfile"
)

// writtenFiles are the settings that name a file which the node writes or watches, so that no variable
// can stand in for it.
var writtenFiles = []string{"origin.signed_file", "ready_file", "blocklist"}

// checkPaths refuses a secret in place of a path, and env:NAME where only a path works.
func (c *Config) checkPaths() (faults error) {
	for _, setting := range c.Settings() {
		var err error
		_, isVariable := secret.Variable(setting.Value())
		switch needsPath := setting.Unit == "DIR" || slices.Contains(writtenFiles, setting.Key); {
		case needsPath && isVariable:
			err = errors.New("write a path, because env:NAME works only for secrets")
		case !needsPath && setting.Unit == "FILE":
			err = secret.CheckPath(setting.Value())
		}
		if err != nil {
			faults = errors.Join(faults, fmt.Errorf("%s: %w", setting.Key, err))
		}
	}
	return faults
}

// CheckVariables fails if a setting names a variable that is empty or not set. Validate accepts that,
// because a restore has to run before the operator can fill the variable.
func (c Effective) CheckVariables() (faults error) {
	for _, setting := range c.Settings() {
		if _, ok := secret.Variable(setting.Value()); !ok || setting.Unit != "FILE" {
			continue
		}
		if _, err := textfile.Read(setting.Value(), textfile.MaxSmall); err != nil {
			faults = errors.Join(faults, fmt.Errorf("%s: %w", setting.Key, err))
		}
	}
	return faults
}

// mentionedVariable finds env:NAME in a value, also in the URL of a database.
var mentionedVariable = lazyregexp.New(`(?:^|=)env:(?P<name>\w+)`)

// secretVariables returns the variables that the settings so far or the remaining sources name as env:NAME.
// They are not misspelt settings, even if they begin with MIR_.
func (c *Config) secretVariables(s Sources) (names []string) {
	values := slices.Clone(s.Environ)
	for _, setting := range c.Settings() {
		values = append(values, setting.Value())
		values = append(values, s.Flags[setting.Key]...)
	}
	for _, value := range values {
		if match := mentionedVariable.FindStringSubmatch(value); match != nil {
			names = append(names, match[1])
		}
	}
	return names
}
