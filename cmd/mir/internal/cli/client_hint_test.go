package cli

import (
	"net/http"
	"strings"
	"testing"

	"mirnode/client"
)

// TestHintsNameCommands checks that routes in a node's hints become commands, and that other hints
// stay unchanged.
func TestHintsNameCommands(t *testing.T) {
	id := "assertion_" + strings.Repeat("0a", 32)
	for hint, want := range map[string]string{
		"an issuer is verified by its domain (POST /issuers/{id}/domain) or by its activity":    "an issuer is verified by its domain (mir issuer verify-domain DOMAIN) or by its activity",
		"begin: POST /issuers/issuer_12/domain with {}":                                         "begin: mir issuer verify-domain DOMAIN with {}",
		"make another one: POST /issuers/issuer_12/api-keys":                                    "make another one: mir issuer api-key new",
		"revoke one that is not used: DELETE /issuers/issuer_12/api-keys/{keyId}":               "revoke one that is not used: mir issuer api-key revoke KEY-ID",
		"GET /issuers/issuer_12/api-keys lists them":                                            "mir issuer api-key list lists them",
		"sign with a key that is valid; GET /issuers/issuer_12 lists them":                      "sign with a key that is valid; mir issuer show lists them",
		"or send this one together with the successor to POST /assertions/" + id + "/supersede": "or send this one together with the successor to mir assertion supersede " + id,
		"create a new assertion with POST /assertions":                                          "create a new assertion with mir assert FILE --type TYPE",
		"there is nothing to send again: GET /assertions/" + id:                                 "there is nothing to send again: mir assertion get " + id,
		"POST /issuers/issuer_12/keys/challenge gives another":                                  "mir issuer key new gives another",
		"use a key of issuer_1a, or name your own issuer in the path: issuer_2b":                "name the file of an API key of issuer_1a with --api-key-file, or the issuer of this one with --issuer issuer_2b",
		"use an API key of the issuer in issuerId, or write the issuer of your API key there":   "name the file of an API key of the issuer that signs with --api-key-file, or the identity of the other issuer with --identity",
		`\"\" as the plan's name ends it now`:                                                   "none as the plan's name ends it now",
		"send the request again in 3 s; GET /node lists the limits":                             "send the request again in 3 s; curl NODE-URL/node lists the limits",
		"GET /webhooks lists them":                                                              "mir webhook list lists them",
		"GET /issuers/{issuerId}/signing-keys lists them":                                       "mir issuer key team lists them",
		"prove that it is yours: POST /issuers/issuer_12/domain, or mir issuer verify-domain":   "prove that it is yours: mir issuer verify-domain",
		"GET /issuers/issuer_12/of-a-later-version lists them":                                  "GET /issuers/issuer_12/of-a-later-version lists them",
	} {
		err := (&Answer{Answer: client.Answer{Status: http.StatusForbidden, Body: []byte(`{"error":"no","hint":"` + hint + `"}`)}}).Err()
		if got := FaultOf(err).Hint; err == nil || got == "" && !strings.Contains(err.Error(), want) || got != "" && got != want {
			t.Errorf("%q reads %q (%v), want %q", hint, got, err, want)
		}
	}
}
