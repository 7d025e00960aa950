package api_test

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"strings"
	"testing"

	"mirnode/api"
)

// Compression and forwarding find a request's route before gin does, and have to find the same one.
func TestRoutesAreFoundAsGinFindsThem(t *testing.T) {
	f := newFixture(t, unlimited)
	parameter := regexp.MustCompile(`[:*]\w+`)
	for _, pattern := range f.api.Routes() {
		method, path, _ := strings.Cut(pattern, " ")
		target := parameter.ReplaceAllString(path, "x%2Fy")
		if got := f.api.Route(request(method, target, "")).Pattern; got != pattern {
			t.Errorf("%s %s has the route %q, want %q", method, target, got, pattern)
		}
		for _, near := range []string{target + "/", target + "/x", parameter.ReplaceAllString(path, "")} {
			w := httptest.NewRecorder()
			f.api.Handler().ServeHTTP(w, request(method, near, ""))
			routed := w.Code != http.StatusMethodNotAllowed && !strings.Contains(w.Body.String(), "no such route")
			if found := f.api.Route(request(method, near, "")).Pattern; routed != (found != "") {
				t.Errorf("%s %s has the route %q, and gin answers %d %.80s", method, near, found, w.Code, w.Body)
			}
		}
	}
}

// A route without a body limit would refuse every body that the document describes.
func TestRoutesWithBodiesHaveLimits(t *testing.T) {
	f := newFixture(t)
	for path, item := range loadDocument(t, f.api).Paths.Map() {
		for method, operation := range item.Operations() {
			if operation.RequestBody != nil && f.api.Route(request(method, path, "")).Body == 0 {
				t.Errorf("%s %s has no body limit", method, path)
			}
		}
	}
}

func TestWhatAFollowerServes(t *testing.T) {
	open, partners := newFixture(t).api, newFixture(t, with(func(o *api.Options) { o.PartnersOnly = true })).api
	for _, test := range []struct {
		method, target, key string
		open, partners      api.Serving
	}{
		{"GET", "/healthz", "a key", api.AtOnce, api.AtOnce},
		{"HEAD", "/readyz", "", api.AsProbe, api.AsProbe},
		{"POST", "/claims", "", api.AtOnce, api.ByLeader},
		{"POST", "/claims/batch", "", api.AtOnce, api.ByLeader},
		{"POST", "/claims", "a key", api.ByLeader, api.ByLeader},
		{"GET", "/claims?domain=shop.example", "", api.AfterRefresh, api.AfterRefresh},
		{"GET", "/claims/claim_00", "", api.AfterRefresh, api.AfterRefresh},
		{"GET", "/claims/claim_00", "a key", api.ByLeader, api.ByLeader},
		{"GET", "/claims?domain=shop.example&fresh=true", "", api.ByLeader, api.ByLeader},
		{"POST", "/events", "", api.ByLeader, api.ByLeader},
		{"GET", "/assertions?hash=00", "", api.AfterRefresh, api.AfterRefresh},
		{"GET", "/assertions?hash=00", "a key", api.ByLeader, api.ByLeader},
		{"GET", "/nowhere", "", api.ByLeader, api.ByLeader},
	} {
		r := httptest.NewRequest(test.method, test.target, nil)
		if test.key != "" {
			r.Header.Set("X-Api-Key", test.key)
		}
		if open.FollowerServes(r) != test.open || partners.FollowerServes(r) != test.partners {
			t.Errorf("%+v: got %v and %v", test, open.FollowerServes(r), partners.FollowerServes(r))
		}
	}
	for pattern, want := range map[string]bool{
		"GET /metrics": true, "GET /debug/pprof/heap": true, "POST /admin/domains/shop.example/forget": false,
		"GET /admin/status": false, "POST /admin/issuers": false, "GET /admin/backup": false,
	} {
		method, target, _ := strings.Cut(pattern, " ")
		if open.FollowerServesOperator(httptest.NewRequest(method, target, nil)) != want {
			t.Errorf("a follower serves %s: want %v", pattern, want)
		}
	}
	for target, want := range map[string]bool{
		"/feed": true, "/feed/events": false, "/audit/events": false, "/admin/audit/events?follow=true": true,
	} {
		if open.StaysOpen(httptest.NewRequest(http.MethodGet, target, nil)) != want {
			t.Errorf("%s stays open: want %v", target, want)
		}
	}
}
