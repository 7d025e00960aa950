package accounts_test

import (
	"testing"

	"mirnode/internal/base/refusal"
	"mirnode/internal/serving/services/accounts"
)

func TestNamesRefuseInvisibleCharacters(t *testing.T) {
	n := open(t, accounts.SignupOpen)
	anna := n.person("anna@example.org")
	shop, err := n.NewOrganisation(anna, "Shop")
	n.succeeds(err)
	for name, refused := range map[string]bool{
		"\u200b": true, "\u3164": true, "\u2800": true, "Daily\u200b News": true, "Ne\u200dws": true,
		"می\u200cخواهم": false, "क्\u200dष": false, "I \u2764\ufe0f\u200d🔥 it": false,
	} {
		_, created := n.NewOrganisation(anna, name)
		_, added := newDevice(n).adds(anna, name)
		_, asked := n.AskAsClient(name, nil)
		for what, err := range map[string]error{
			"a new organisation": created, "renaming": n.RenameOrganisation(anna, shop.ID, name), "a passkey": added,
			"a program": asked,
		} {
			if refused && !isRefused(err, refusal.Invalid) || !refused && err != nil {
				t.Errorf("%s with the name %+q: %v", what, name, err)
			}
		}
	}
}
