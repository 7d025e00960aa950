package settings

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"

	"mirnode/internal/base/textfile"
	"mirnode/protocol"
)

// Published has, for each domain in lower case, what is served at its /.well-known/mir.json: the
// path of a mir.json file, or public keys of 43 base64url characters each.
type Published map[string][]string

// String returns DOMAIN=VALUE,… sorted by domain.
func (p Published) String() string {
	var list []string
	for _, domain := range slices.Sorted(maps.Keys(p)) {
		for _, value := range p[domain] {
			list = append(list, domain+"="+value)
		}
	}
	return strings.Join(list, ",")
}

func (p Published) set(entries []string) error {
	clear(p)
	for _, entry := range entries {
		name, value, ok := strings.Cut(entry, "=")
		if !ok || value == "" {
			return fmt.Errorf("%q: write DOMAIN=FILE, as in shop.example=mir.json", entry)
		}
		domain, err := protocol.ParseDomain(name)
		if err != nil {
			return fmt.Errorf("%q is not a domain: write it like shop.example", name)
		}
		if value, err = expandHome(value); err != nil {
			return err
		}
		p[domain] = append(p[domain], value)
	}
	return nil
}

// PublishedDocuments reads the files of the setting publish and parses its keys.
func (c Effective) PublishedDocuments() (map[string]protocol.KeyDocument, error) {
	p := c.Publish
	documents := make(map[string]protocol.KeyDocument, len(p))
	var faults []error
	for _, domain := range slices.Sorted(maps.Keys(p)) {
		document, err := publishedDocument(p[domain])
		if err != nil {
			faults = append(faults, fmt.Errorf("publish: %s: %w", domain, err))
		}
		documents[domain] = document
	}
	return documents, errors.Join(faults...)
}

// PublishedReaders returns the functions by which the API reads the documents. Each reads its file
// for every request, so that a removed key disappears at once. If the file is invalid, the result
// is an error and not the previous document, which may have a stolen key.
func (c Effective) PublishedReaders(logger *slog.Logger) map[string]func() (protocol.KeyDocument, error) {
	p := c.Publish
	readers := make(map[string]func() (protocol.KeyDocument, error), len(p))
	for domain, values := range p {
		var last atomic.Value // the last error that was logged, or ""
		last.Store("")
		readers[domain] = func() (protocol.KeyDocument, error) {
			document, err := publishedDocument(values)
			fault := ""
			if err != nil {
				fault = err.Error()
			}
			if last.Swap(fault) != fault && err != nil {
				logger.Error("a key document cannot be served; its domain answers 503 until it is corrected",
					"domain", domain, "error", err)
			}
			return document, err
		}
	}
	return readers
}

func publishedDocument(values []string) (protocol.KeyDocument, error) {
	var document protocol.KeyDocument
	for _, value := range values {
		public, err := protocol.ParsePublicKey(value)
		if err == nil {
			document.Keys = append(document.Keys, protocol.DomainKey{
				Public: public, Fingerprint: protocol.Fingerprint(public),
			})
			continue
		}
		if len(values) > 1 {
			return document, fmt.Errorf("%q is not a public key: %w", value, err)
		}
		return publishedFile(value)
	}
	return document, nil
}

func publishedFile(path string) (protocol.KeyDocument, error) {
	data, err := textfile.Read(path, textfile.MaxSmall)
	if err != nil {
		return protocol.KeyDocument{}, fmt.Errorf("neither a public key nor a readable file: %w", err)
	}
	document, err := protocol.ParseKeyDocument(data)
	if err != nil {
		return document, fmt.Errorf("%s: %w", path, err)
	}
	if len(document.Problems) > 0 {
		return document, fmt.Errorf("%s: %s", path, strings.Join(document.Problems, "; "))
	}
	return document, nil // it may be empty, after the domain's only key was withdrawn
}
