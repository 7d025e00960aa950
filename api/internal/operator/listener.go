package operator

import (
	"cmp"
	"io"
	"mime"
	"net"
	"net/http"
	"net/netip"
	"os"
	"strings"

	"mirnode/api/internal/auth"
	"mirnode/api/internal/wire"
	"mirnode/internal/base/secret"
	"mirnode/internal/base/strictjson"
	"mirnode/internal/serving/services/audit"
)

// orderHandler carries out a request, and returns the answer as a value for JSON.
type orderHandler func(r *http.Request) (any, error)

// ServeHTTP serves the operator's listener. It has no log-in, so web pages in the operator's
// browser must not be able to use it.
func (a *API) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	h := w.Header()
	h["Content-Security-Policy"] = wire.StrictCSP
	h["X-Content-Type-Options"] = wire.NoSniff
	h["Cache-Control"] = wire.NoStore
	if err := refuseBrowser(r); err != nil {
		a.operatorFail(w, r, err)
		return
	}
	if a.Wire.Domain != "" { // so that a command can say which node it has changed
		h.Set("Mir-Node", a.Wire.Domain)
	}
	a.mux.ServeHTTP(w, r)
}

// logOperator logs a request of the operator. Those about an issuer are in its organisation's log.
func (a *API) logOperator(r *http.Request, status int) {
	method, route, known := strings.Cut(r.Pattern, " ")
	if a.Audit == nil || !known || a.routes[r.Pattern].quiet {
		return
	}
	row := audit.Row{Category: audit.Configuration, Method: method, Route: route, Status: status, Operator: true}
	if status < http.StatusBadRequest {
		row.Target = cmp.Or(r.PathValue("domain"), r.PathValue("target"))
		if id := cmp.Or(r.PathValue("keyId"), r.PathValue("claimId"),
			r.PathValue("account")); auth.LoggedID.MatchString(id) {
			row.Target = id
		}
		if row.Issuer = r.PathValue("issuerId"); row.Issuer != "" {
			row.Organisation = a.Issuers.OrganisationOf(row.Issuer)
		}
	}
	a.Auth.WriteRow(r.Context(), row)
}

// maxOperatorBody bounds a body on the operator's listener, in bytes.
const maxOperatorBody = 4 << 10

// commandLine is pprof.Cmdline without the password of store.url.
func commandLine(w http.ResponseWriter, _ *http.Request) {
	arguments := make([]string, len(os.Args))
	for i, argument := range os.Args {
		arguments[i] = secret.Blank(argument)
	}
	w.Header().Set("Content-Type", "text/plain; charset=utf-8")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	_, _ = io.WriteString(w, strings.Join(arguments, "\x00"))
}

// refuseBrowser refuses what a web page in the operator's browser can send: requests from another
// origin, requests for a name that somebody has pointed at the loopback address (DNS rebinding),
// and changes with a content type that pages may send anywhere.
func refuseBrowser(r *http.Request) error {
	if domain := r.Header.Get("Sec-Fetch-Site"); r.Header.Get("Origin") != "" ||
		domain != "" && domain != "none" && domain != "same-origin" {
		return wire.Refuse(http.StatusForbidden, "use curl, or a program on this machine",
			"the operator's routes do not answer web pages")
	}
	if !operatorHost(r) {
		return wire.Refuse(http.StatusForbidden, "use the IP address or localhost",
			"the operator's routes do not answer to this host name")
	}
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); mustBeJSON(r) &&
		(err != nil || kind != "application/json") {
		return wire.Refuse(http.StatusUnsupportedMediaType, "send Content-Type: application/json",
			"the request is not labelled as JSON")
	}
	return nil
}

// mustBeJSON reports whether a request must be labelled as JSON, which pages of other origins
// cannot do. They cannot send DELETE either, which rarely has a body.
func mustBeJSON(r *http.Request) bool {
	switch r.Method {
	case http.MethodGet, http.MethodHead, http.MethodOptions:
		return false
	case http.MethodDelete:
		return r.ContentLength != 0
	}
	return true
}

// operatorHost reports whether the Host header is one that a foreign web page cannot have:
// localhost or a loopback address, or any address where the listener is open to other machines.
// Pages cannot reach a unix socket.
func operatorHost(r *http.Request) bool {
	listener := listenerOf(r)
	if listener == unixSocket {
		return true
	}
	host := r.Host
	if name, _, err := net.SplitHostPort(host); err == nil {
		host = name
	}
	if strings.EqualFold(host, "localhost") {
		return true
	}
	address, err := netip.ParseAddr(strings.Trim(host, "[]"))
	if err != nil {
		return false
	}
	return address.Unmap().IsLoopback() || listener == openPort
}

// listenerKind says who can reach the address at which a request arrived.
type listenerKind int

const (
	localPort  listenerKind = iota // every user of this machine; also assumed if the address is unknown
	unixSocket                     // those whom the socket's permissions allow
	openPort                       // other machines too
)

func listenerOf(r *http.Request) listenerKind {
	local, _ := r.Context().Value(http.LocalAddrContextKey).(net.Addr)
	if local != nil && local.Network() == "unix" {
		return unixSocket
	}
	if tcp, ok := local.(*net.TCPAddr); ok && !tcp.IP.IsLoopback() {
		return openPort
	}
	return localPort
}

// operatorHandle answers with the value or the error of a handler.
func (a *API) operatorHandle(h orderHandler) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		value, err := h(r)
		if err != nil {
			a.operatorFail(w, r, err)
			return
		}
		body, err := strictjson.MarshalAnswer(value)
		if err != nil {
			a.operatorFail(w, r, err)
			return
		}
		a.logOperator(r, http.StatusOK)
		w.Header()["Content-Type"] = wire.JSONType
		_, _ = w.Write(append(body, '\n')) // an error means that the client is gone
	}
}

func operatorBody(r *http.Request) ([]byte, error) {
	body, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, maxOperatorBody))
	if err != nil {
		return nil, wire.BodyError(err)
	}
	return body, nil
}

func (a *API) operatorFail(w http.ResponseWriter, r *http.Request, err error) {
	p := a.Wire.ProblemOf(r.Context(), wire.NewRequestID(), err)
	a.logOperator(r, p.Status)
	w.Header()["Content-Type"] = wire.JSONType
	w.WriteHeader(p.Status)
	_, _ = w.Write(append(p.AppendTo(nil), '\n'))
}

// readOrder parses the body of an operator's request.
func readOrder(r *http.Request, hint string, s wire.Shape) error {
	body, err := operatorBody(r)
	if err != nil {
		return err
	}
	return wire.ReadShape(body, wire.IssuerLimits, hint, s)
}
