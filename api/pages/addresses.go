package pages

import (
	"crypto/sha256"
	"fmt"
	"html/template"
	"net/url"

	"mirnode/internal/reading/words"
)

// These functions return the paths of the directory's pages.

// IssuerPath returns the path of an issuer's page.
func IssuerPath(id string) string { return "/issuers/" + url.PathEscape(id) }

// NamePath returns the path of the list of issuers that use a name.
func NamePath(name string) string { return "/issuers?name=" + url.QueryEscape(name) }

// DomainPath returns the path of a domain's page.
func DomainPath(domain string) string { return "/domains/" + url.PathEscape(domain) }

// SubjectPath returns the path of the claims about a subject.
func SubjectPath(subject string) string { return "/claims?subject=" + url.QueryEscape(subject) }

// LogPath returns the path of a log's page. Like the log's tiles, it is named by the SHA-256 of the
// log's origin.
func LogPath(origin string) string { return fmt.Sprintf("/logs/%x", sha256.Sum256([]byte(origin))) }

// EntryPath returns the path of the page of a log's entry.
func EntryPath(origin string, index uint64) string {
	return fmt.Sprintf("%s/%d", LogPath(origin), index)
}

// directoryFuncs are the functions that the directory's templates use.
var directoryFuncs = template.FuncMap{
	"issuerPath": IssuerPath, "namePath": NamePath, "domainPath": DomainPath, "subjectPath": SubjectPath,
	"logPath": LogPath, "entryPath": EntryPath, "logState": logState,
	"day": words.Day, "host": words.Host, "kindName": words.KindName, "howMany": words.Count,
}
