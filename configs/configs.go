// Package configs has examples of settings, and makes those of a new server.
//
// This package may change in any release, because it is not one of the promised packages that
// docs/reference/versions.md lists.
package configs

import (
	"crypto/sha256"
	_ "embed"
	"fmt"
	"strconv"
	"strings"
)

// Unset is the file that the Debian package brings. No node starts with it: it has no domain.
// If you change even a comment in it, make IsUnset accept the released file too.
//
//go:embed server.yaml
var Unset string

// releasedUnset is the SHA-256 of Unset in the release d074ff23. An upgrade leaves that file in place.
const releasedUnset = "cf99028cd1946d7586e60047aa975a120be8a132fc5edfc61878ec60f143b1d8"

// IsUnset reports whether a file is the one that this or an earlier package installed, without changes.
func IsUnset(file []byte) bool {
	return string(file) == Unset || fmt.Sprintf("%x", sha256.Sum256(file)) == releasedUnset
}

// Server has the answers of `mir setup`. Paths are absolute.
type Server struct {
	Domain, Network string
	Proxy           bool
	Cert, Key       string // without Proxy
	ACME            string // the URL of an authority's directory, instead of Cert and Key
	Resolver        string // "": the system's
	Document        string // the domain's mir.json
	Dir             string // in place of the system's folders; "" for those
}

// Settings returns Unset with the answers filled in.
func (s Server) Settings() string {
	changes := []string{
		"# domain: node.example", "domain: " + s.Domain, "network: production", "network: " + s.Network,
		"# publish: {node.example: /etc/mirnode/mir.json}", fmt.Sprintf("publish: {%s: %q}", s.Domain, s.Document),
		"Set url, signup, smtp and from to let people log in and sign files in a browser.",
		"People can log in if url is set. To send them email, set smtp and from.",
		"\ndiscovery:\n", "\ndiscovery:\n  max_ttl: 1h # the longest time for which the node caches a domain's keys\n",
	}
	const files = "# tls: {cert: /etc/mirnode/fullchain.pem, key: /etc/mirnode/privkey.pem}"
	switch {
	case s.Proxy:
		changes = append(changes, "# listen: 127", "listen: 127", "# trusted", "trusted")
	case s.ACME != "":
		changes = append(changes, `# listen: "`, `listen: "`, files, fmt.Sprintf("tls: {acme: %q}", s.ACME),
			"It reloads the files when they change.", "It gets and renews its own certificate.")
	default:
		changes = append(changes, `# listen: "`, `listen: "`, files, fmt.Sprintf("tls: {cert: %q, key: %q}", s.Cert, s.Key))
	}
	if s.Resolver != "" {
		changes = append(changes, "resolvers: []", fmt.Sprintf("resolvers: [%q]", s.Resolver))
	}
	const dataDir = `data_dir: "/var/lib/mirnode"`
	const aboutFolders = " # to use another folder, add ReadWritePaths to the service: systemctl edit mirnode"
	if s.Dir == "" {
		changes = append(changes, dataDir, dataDir+aboutFolders)
	} else {
		quoted := strconv.Quote(s.Dir)
		dir := quoted[1 : len(quoted)-1]
		changes = append(changes, "/var/lib/mirnode", dir+"/data", "/run/mirnode", dir, "/var/backups/mirnode",
			dir+"/backups")
		// Such a node is not the package's service.
		changes = append(changes,
			"run: mir setup; systemctl restart mirnode", "run `mir setup` with the same --dir, and restart the node.",
			aboutFolders, "")
	}
	return strings.NewReplacer(changes...).Replace(Unset)
}
