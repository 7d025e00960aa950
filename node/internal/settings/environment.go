package settings

import (
	"strings"

	"mirnode/internal/base/lazyregexp"
)

// Kubernetes and Docker's links describe each neighbouring service in variables that begin with its name. Those
// of a service such as mir-node begin with MIR_, although they are not settings.
var (
	// serviceVariable matches the names that only those platforms produce.
	serviceVariable = lazyregexp.New(`_SERVICE_(?:HOST|PORT|PORT_.+)$|_PORT_\d+_(?:TCP|UDP|SCTP)(?:_|$)|_ENV_.`)
	// serviceAssignment matches the two variables whose names alone could be those of settings.
	serviceAssignment = lazyregexp.New(`^[^=]+_(?:PORT=(?:tcp|udp|sctp)://|NAME=/[^/]+/[^/]+$)`)
)

// describesService reports whether Kubernetes or Docker has set a variable to describe a service.
func describesService(name, value string) bool {
	return serviceVariable.MatchString(name) || serviceAssignment.MatchString(name+"="+value)
}

// withoutLineEnds returns the variables without the final line feed that a value has if it comes from a
// file, as in a Kubernetes Secret.
func withoutLineEnds(environ []string) (trimmed []string) {
	for _, line := range environ {
		trimmed = append(trimmed, strings.TrimRight(line, "\r\n"))
	}
	return trimmed
}
