package wire

import (
	"net/http"
	"time"
)

// ErrAccountsSealed is the error of a node that lacks the master key of its accounts.
var ErrAccountsSealed = Unavailable(time.Minute, "its operator finds the reason in the log",
	"nobody can log in at this node for now: it cannot read its accounts")

// ErrNoAssertions is the error of a node that keeps no assertions.
var ErrNoAssertions = Refuse(http.StatusNotFound, "ask another node", "this node keeps no assertions")

// ErrNoHome is the error of a node without a domain, which cannot be an issuer's home.
var ErrNoHome = Refuse(http.StatusForbidden, "send the request to the issuer's home node; GET /issuers/{id} names it",
	"this node has no domain, and no issuer belongs to it")

// ErrNoAudit is the error of a node that keeps no access log.
var ErrNoAudit = Refuse(http.StatusNotFound, "ask your home node", "this node keeps no access log")
