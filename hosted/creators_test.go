package hosted_test

import (
	"bytes"
	"errors"
	"testing"
	"time"

	"mirnode/hosted"
)

// TestCreatorsAndLimitsOutlastARestart also moves an issuer back into its former organisation, which
// must not revive the reach of its keys: they may have changed hands meanwhile.
func TestCreatorsAndLimitsOutlastARestart(t *testing.T) {
	f := newFakes(t)
	h := f.open(t)
	issuer, old, err := h.CreateFor(hosted.WithCaller(t.Context(), hosted.Caller{Account: "acc_1"}), press, "News")
	if err != nil {
		t.Fatal(err)
	}
	id := issuer.Record.ID
	err = errors.Join(h.SetOrganisation(t.Context(), id, ""), h.SetOrganisation(t.Context(), id, press))
	fresh, _, failed := h.GiveAPIKey(t.Context(), id, "", hosted.UsualScopes(), time.Time{})
	if err := errors.Join(err, failed); err != nil {
		t.Fatal(err)
	}

	h = f.open(t)
	if c, err := h.Authenticate(old); err != nil || c.Account != "acc_1" || !c.IssuerOnly {
		t.Errorf("the key from before the moves: %+v, %v", c, err)
	}
	if c, err := h.Authenticate(fresh); err != nil || c.Account != "" || c.IssuerOnly {
		t.Errorf("the operator's key from after them: %+v, %v", c, err)
	}
}

func TestStoredLabelsAreShownHarmlessly(t *testing.T) {
	f := newFakes(t)
	id, _ := create(t, f.open(t), "News")
	f.set(func() { f.state[id] = bytes.Replace(f.state[id], []byte(`"first"`), []byte(`"a\u202eb"`), 1) })
	if keys, err := f.open(t).APIKeys(t.Context(), id); err != nil || keys[0].Label != "a\ufffdb" {
		t.Errorf("%+v, %v", keys, err)
	}
}
