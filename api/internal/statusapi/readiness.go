package statusapi

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"github.com/gin-gonic/gin"

	"mirnode/api/internal/wire"
	"mirnode/client"
	"mirnode/internal/serving/rules/problems"
	"mirnode/store"
)

// readyz is GET /readyz.
func (a *API) readyz(c *gin.Context) error {
	switch c.Query("for") {
	case "":
		return a.readyForClaims(c)
	case "traffic":
		return a.readyForTraffic(c)
	}
	return wire.BadRequest("ask /readyz or /readyz?for=traffic", "the parameter for has an unknown value")
}

// readyForTraffic says whether a load balancer should send requests to this process.
func (a *API) readyForTraffic(c *gin.Context) error {
	answer := client.Readiness{Ready: true, Checks: []client.Check{}}
	for _, check := range a.TrafficChecks {
		result := check.run(c.Request.Context())
		answer.Checks = append(answer.Checks, result)
		answer.Ready = answer.Ready && result.OK
	}
	if answer.Ready {
		return wire.WriteValue(c, http.StatusOK, answer)
	}
	c.Writer.Header()["Retry-After"] = []string{"1"}
	answer.Error, answer.Hint = "this process should get no traffic right now", "the checks say why"
	return wire.WriteValue(c, http.StatusServiceUnavailable, answer)
}

// readyForClaims says whether the node can take claims now.
func (a *API) readyForClaims(c *gin.Context) error {
	answer := a.Readiness(c.Request.Context())
	if answer.Ready {
		return wire.WriteValue(c, http.StatusOK, answer)
	}
	c.Writer.Header()["Retry-After"] = []string{"10"}
	answer.Error, answer.Hint = "the node cannot accept claims right now",
		"reads may still work; try submissions again later"
	if a.Coverage.Now().MirrorOf() != "" {
		answer.Error, answer.Hint = "the mirror is not ready", "it already answers, but its answers may be incomplete"
	}
	return wire.WriteValue(c, http.StatusServiceUnavailable, answer)
}

// checkResults caches the results of the checks that cost something.
type checkResults struct {
	create sync.Once
	// turn is a lock that guards the fields below. It is held during the checks, which one caller runs for all.
	turn    chan struct{}
	checked time.Time
	results []client.Check
}

const (
	// readinessAge is how long the result of a check is kept.
	readinessAge = 10 * time.Second
	// readinessTime bounds all checks together.
	readinessTime = 5 * time.Second
)

// Readiness runs the checks of /readyz.
func (a *API) Readiness(ctx context.Context) client.Readiness {
	// These checks can take seconds, so they run first. The state of the store is then still current.
	others := a.CostlyChecks(context.WithoutCancel(ctx)) // a request that is cancelled does not cancel them
	check := storeCheck(errors.Join(a.StoreFault(), a.Wire.Damage.Found()))
	if stats := a.Store.Stats(); check.OK && stats.Damaged > 0 { // other records are readable
		check.Detail = fmt.Sprintf("damaged records that have not been repaired yet: %d", stats.Damaged)
		if stats.DamageStopsClaims {
			check.OK = false
			check.Detail += "; new claims may depend on one of them"
		}
	}
	answer := client.Readiness{Ready: true, Checks: []client.Check{check}}
	if status, ok := a.LogStatus(); ok {
		answer.Checks = append(answer.Checks, logCheck(a.logState(status), a.Store.Ready()))
	}
	answer.Checks = append(answer.Checks, others...)
	for _, check := range a.Checks {
		if check.Uncached {
			answer.Checks = append(answer.Checks, check.run(ctx))
		}
	}
	if covered := a.Coverage.Now(); covered.OutOfDate() {
		answer.Checks = append(answer.Checks, coverageCheck(covered.Summary()))
	}
	for _, check := range answer.Checks {
		answer.Ready = answer.Ready && check.OK
	}
	return answer
}

// CostlyChecks returns the results of the configured checks that are cached, and runs them if the last results are
// too old. If ctx ends first, it returns nil.
func (a *API) CostlyChecks(ctx context.Context) []client.Check {
	r := &a.checked
	r.create.Do(func() { r.turn = make(chan struct{}, 1) })
	select {
	case r.turn <- struct{}{}:
		defer func() { <-r.turn }()
	case <-ctx.Done():
		return nil
	}
	if !r.checked.IsZero() && a.Now().Sub(r.checked).Abs() < readinessAge { // the clock may have been set back
		return r.results
	}
	checking, cancel := context.WithTimeout(ctx, readinessTime)
	defer cancel()
	var results []client.Check
	for _, check := range a.Checks {
		if !check.Uncached {
			results = append(results, check.run(checking))
		}
	}
	if ctx.Err() != nil {
		return nil
	}
	r.results = results
	r.checked = a.Now()
	return results
}

// StoreFault returns why the store takes nothing, or nil if only the local log is at fault.
func (a *API) StoreFault() error {
	err := a.Store.Ready()
	if errors.Is(err, store.ErrReadOnly) || errors.Is(err, store.ErrClosed) {
		return err
	}
	if errors.Is(err, store.ErrNotConfirmed) || errors.Is(err, store.ErrFrozen) {
		return nil
	}
	return err
}

// logCheck describes the state of the node's local log.
func logCheck(state string, why error) client.Check {
	if stopped, ok := errors.AsType[*store.StoppedError](why); ok {
		return client.Check{Name: "log", Detail: stopped.Error()}
	}
	switch state {
	case client.LogFrozen:
		return client.Check{Name: "log", Detail: "the node's local log is frozen: GET /log/forks has the proof"}
	case client.LogUnconfirmed:
		return client.Check{Name: "log", Detail: "no peer has confirmed yet where the node's local log ends"}
	}
	return client.Check{Name: "log", OK: true}
}

// storeCheck describes the state of the store without the store's errors, which may contain paths
// and are logged.
func storeCheck(err error) client.Check {
	_, damaged := errors.AsType[*store.CorruptError](err)
	switch {
	case err == nil:
		return client.Check{Name: "store", OK: true}
	case errors.Is(err, store.ErrIndexing):
		return client.Check{Name: "store", Detail: "the index is being rebuilt"}
	case damaged:
		return client.Check{Name: "store", Detail: problems.SaysDamaged}
	case errors.Is(err, store.ErrReadOnly):
		return client.Check{Name: "store", Detail: problems.SaysReadOnly}
	default:
		return client.Check{Name: "store", Detail: "the store is not available"}
	}
}

// Check is one condition of /readyz besides the store's own.
type Check struct {
	Name string
	// Ready returns why the node cannot take claims, in words that anybody may read, or nil. The
	// result is kept for some seconds.
	Ready func(ctx context.Context) error
	// Doubt returns what may be wrong although claims can be taken; "" for nothing. It may be nil.
	Doubt func() string
	// Uncached runs the check for every request, instead of keeping its result. It must then be quick.
	Uncached bool
}

func (check Check) run(ctx context.Context) client.Check {
	result := client.Check{Name: check.Name, OK: true}
	if err := check.Ready(ctx); err != nil {
		result.OK, result.Detail = false, err.Error()
	} else if check.Doubt != nil {
		result.Detail = check.Doubt()
	}
	return result
}

// Stopped says why the node's local log takes nothing. It is "" if the log is open, or there is
// none.
func (a *API) Stopped() string {
	status, ok := a.LogStatus()
	if !ok {
		return ""
	}
	return logCheck(a.logState(status), a.Store.Ready()).Detail
}
