package ownmirror

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"strings"

	"mirnode/client"
	"mirnode/internal/base/address"
)

// ErrNoMirror means that a declared address belongs to an ordinary node, which asks other servers on
// behalf of its readers.
var ErrNoMirror = errors.New("this node is not a mirror, so a look-up there would not be private")

// CheckAddress returns an error unless a declared address is one URL. The warning is "" unless others
// on the network could read the connection.
func CheckAddress(declared string) (warning string, _ error) {
	if declared != "" && !strings.Contains(declared, "://") {
		return "", errors.New("http:// or https:// is missing: give one URL, such as http://127.0.0.1:8080")
	}
	u, err := url.Parse(declared)
	isWeb := err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
	if !isWeb || strings.ContainsAny(declared, ",?#@") {
		return "", errors.New("give one URL without a password or a query, such as http://127.0.0.1:8080")
	}
	if u.Scheme == "https" || address.NamesLoopback(u.Host) {
		return "", nil
	}
	return fmt.Sprintf("Your mirror at %s is reached over plain HTTP, so anybody on that network can read "+
		"your look-ups and forge the answers.", u.Host), nil
}

// Confirm returns [ErrNoMirror] unless a node says that it is a mirror. The request reveals nothing,
// so call it before the first question. Any other error is that of the request.
func Confirm(ctx context.Context, node Node) error {
	var details client.CoverageDetails
	err := get(ctx, node, "/coverage", &details)
	refusal, refused := errors.AsType[*client.Error](err)
	hasNoCoverage := refused && refusal.Status == http.StatusNotFound
	if hasNoCoverage || (err == nil && details.Coverage.MirrorOf == "") {
		return ErrNoMirror
	}
	return err
}
