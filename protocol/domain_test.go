package protocol_test

import (
	"errors"
	"strings"
	"testing"

	"mirnode/protocol"
)

func TestTheRefusalOfAUnicodeDomainHasItsASCIIForm(t *testing.T) {
	for domain, want := range map[string]string{
		"Bücher.example":      "xn--bcher-kva.example",
		"straße.example":      "xn--strae-oqa.example",
		"bücher.example/path": "without a port, path",
	} {
		_, err := protocol.ParseDomain(domain)
		if refusal, ok := errors.AsType[*protocol.Error](err); !ok || !strings.Contains(refusal.Hint, want) {
			t.Errorf("ParseDomain(%q) = %#v, want a hint with %q", domain, err, want)
		}
	}
}
