package hosted_test

import (
	"testing"
	"time"

	"mirnode/internal/serving/services/hosted"
)

// TestLabelsFollowTheRuleForIssuerNames tries each text as both.
func TestLabelsFollowTheRuleForIssuerNames(t *testing.T) {
	h := newFakes(t).open(t)
	issuer, _, err := h.CreateFor(t.Context(), press, "News", true)
	if err != nil {
		t.Fatal(err)
	}
	for text, refused := range map[string]bool{
		"\u200b": true, "\u3164": true, "\u2800": true, "Daily\u200b News": true, "Ne\u200dws": true,
		"می\u200cخواهم": false, "क्\u200dष": false, "I \u2764\ufe0f\u200d🔥 it": false,
	} {
		_, _, asName := h.CreateFor(t.Context(), press, text, true)
		_, _, asLabel := h.GiveAPIKey(t.Context(), issuer.Record.ID, text, hosted.OwnerScopes(), time.Time{})
		if (asName != nil) != refused || (asLabel != nil) != refused {
			t.Errorf("%+q as a name: %v; as a label: %v", text, asName, asLabel)
		}
	}
}
