package api_test

import (
	"net/http"
	"testing"

	"mirnode/client"
	"mirnode/internal/serving/services/accounts"
)

func TestTheOperatorSuspendsAllThatAnAccountMade(t *testing.T) {
	w := newTeam(t)
	ben := w.members[accounts.RoleAdmin]
	account := ben.account()
	made, other := w.newIssuer(accounts.RoleAdmin, "Flood"), w.newIssuer(accounts.RoleOwner, "News")
	expect(t, w.operate(t, "GET", "/admin/issuers/"+made.id, ""), http.StatusOK, `"createdBy":"`+account+`"`)

	done := decoded[client.SuspendedIssuers](t,
		w.operate(t, "POST", "/admin/accounts/ben@example.org/suspend", `{"reason":"a flood"}`))
	if done.Account != account || len(done.Issuers) != 1 || done.Issuers[0] != made.id {
		t.Errorf("got %+v, want %s of %s", done, made.id, account)
	}
	expect(t, w.operate(t, "GET", "/admin/issuers/"+made.id, ""), http.StatusOK, `"status":"SUSPENDED"`)
	expect(t, w.operate(t, "GET", "/admin/issuers/"+other.id, ""), http.StatusOK, `"status":"UNVERIFIED"`)
	expect(t, ben.send("POST", "/issuers", encoded(map[string]any{"name": "Again", "organisation": w.id})),
		http.StatusForbidden, "suspended all issuers")

	w.operated(t, "DELETE", "/admin/accounts/"+account, "", http.StatusOK)
	expect(t, w.operate(t, "POST", "/admin/accounts/"+account+"/suspend", "{}"), http.StatusOK, made.id)
	expect(t, w.operate(t, "POST", "/admin/accounts/nobody@example.org/suspend", "{}"), http.StatusNotFound, "no account")
}
