package domain

import (
	"context"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/cmd/mir/internal/keyfile"
	"mirnode/discovery"
	"mirnode/internal/base/secret"
)

// This file finds out whether a website publishes the folder in which the commands keep their keys.

// servedTimeout bounds all requests for such files together.
const servedTimeout = 10 * time.Second

// servedKeys returns a failure for each key that the domain's website serves under its default name. A
// request that fails is no finding. The findings never contain what was served.
func (c *domainCheck) servedKeys(ctx context.Context, report *discovery.Report) []finding {
	if status := report.WellKnown.Status; status == discovery.StatusUnreachable || status == discovery.StatusRefused {
		return nil // already reported, and no other request would succeed
	}
	site, err := url.Parse(report.WellKnown.Where)
	if err != nil {
		return nil
	}
	client, err := discovery.NewHTTPClient(c.settings)
	if err != nil {
		return nil
	}
	defer client.CloseIdleConnections()
	ctx, cancel := context.WithTimeout(ctx, servedTimeout)
	defer cancel()

	files := []string{keyfile.DefaultFile, keyfile.DefaultIssuerFile, cli.DefaultFolder + "/issuer-api-key"}
	for _, name := range []string{"spare", "next", "key-2", "laptop"} { // as in the manual
		files = append(files, cli.DefaultFolder+"/"+name+".pem")
	}
	found := make([][]finding, len(files))
	var asking sync.WaitGroup
	for i, file := range files {
		asking.Go(func() {
			address := site.ResolveReference(&url.URL{Path: "/" + file}).String()
			if kind := keyIn(readServed(ctx, client, address)); kind != "" {
				found[i] = servedKeyFinding(address, kind)
			}
		})
	}
	asking.Wait()
	return slices.Concat(found...)
}

// readServed returns up to discovery.MaxBody bytes of the answer to a GET, or nil if there is no answer.
func readServed(ctx context.Context, client *http.Client, address string) []byte {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, address, nil)
	if err != nil {
		return nil
	}
	response, err := client.Do(request)
	if err != nil {
		return nil
	}
	defer func() { _ = response.Body.Close() }() // read to its end or given up
	body, err := io.ReadAll(io.LimitReader(response.Body, discovery.MaxBody))
	if err != nil {
		return nil
	}
	return body
}

// keyIn returns the kind of secret that a file consists of, or "". Many websites answer every path with a
// page, and an example of a key in such a page does not count.
func keyIn(file []byte) string {
	text := strings.TrimSpace(string(file))
	isPEM := strings.HasPrefix(text, "-----BEGIN ")
	isOneWord := !strings.ContainsAny(text, " \n<\"")
	if !isPEM && !isOneWord {
		return ""
	}
	return secret.In(text)
}

func servedKeyFinding(address, kind string) []finding {
	return []finding{{Finding: discovery.Finding{
		Level:   discovery.Fail,
		Message: address + " serves " + kind + ". Anyone who has downloaded it can act in your name",
		Fix: "move " + cli.DefaultFolder + " out of the website's folder now, and delete the published copy. Then " +
			"replace all of its keys, as \"A key was stolen\" in the manual explains. If it has an API key, run:\n" +
			"mir issuer api-key rotate KEY-ID --use",
	}}}
}
