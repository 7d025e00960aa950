package keysource

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"mirnode/internal/base/lazyregexp"
	"mirnode/protocol"
)

// keyLabel begins the name of a key's TXT record.
const keyLabel = "_mir-key."

var (
	// keyRecord finds the value of a key's TXT record in a line, unless it is in a comment.
	keyRecord = lazyregexp.New(`^(?:[^;#]*[\s"])?(?P<value>mir-key=[^\s"]*)`)
	// ownerName finds the name with which a record begins. After white space, only a key's name counts,
	// because a zone file leaves out a name that it has given before.
	ownerName = lazyregexp.New(`^(?:\s*"?(?P<key>(?i:_mir-key)(?:\.[\w.-]*)?)|(?P<other>[\w@*][\w.-]*))["\s,]`)
	// aliasTarget finds the target of a CNAME record, as dig, host and nslookup print it.
	aliasTarget = lazyregexp.New(`(?i)\s(?:CNAME|is an alias for|canonical name =)\s+(?P<name>[\w.-]+)`)
)

// keyFile holds the public keys that a user has given in a file, as TXT records or as a mir.json.
type keyFile struct {
	protocol.KeyFile
	// domains has the domain that the record of each key names, or "" if it names none. It is nil for JSON.
	domains []string
}

// parseKeyFile reads a file of keys in JSON, or of TXT records as dig and zone files write them. A
// shop whose node signs its events has only such a record, and no mir.json.
func parseKeyFile(data []byte) (file keyFile, err error) {
	if !bytes.HasPrefix(bytes.TrimSpace(data), []byte("{")) {
		if file, err = parseRecords(string(data)); err != nil || file.Keys != nil {
			return file, err
		}
	}
	file.KeyFile, err = protocol.ParseKeyFile(data) // it explains what a file of keys looks like
	return file, err
}

func parseRecords(text string) (file keyFile, _ error) {
	zone := zoneNames{aliases: map[string][]string{}}
	var owners []string
	for i, line := range strings.Split(text, "\n") {
		zone.read(line)
		match := keyRecord.FindStringSubmatch(strings.ReplaceAll(line, `" "`, "")) // a record may have several strings
		if match == nil {
			continue
		}
		public, _, err := protocol.ParseKeyRecord(match[keyRecord.SubexpIndex("value")])
		if err != nil {
			return keyFile{}, fmt.Errorf("line %d: %w", i+1, err)
		}
		key := protocol.DomainKey{Public: public, Fingerprint: protocol.Fingerprint(public)}
		file.Keys = append(file.Keys, protocol.NamedKey{Key: key})
		owners = append(owners, zone.owner)
	}
	records := file.Keys
	file.Keys = nil
	for i, record := range records {
		for _, domain := range zone.domainsOf(owners[i]) {
			file.Keys = append(file.Keys, record)
			file.domains = append(file.domains, domain)
		}
	}
	return file, nil
}

// zoneNames follows the names in a list of records. They are in lower case, without a final dot.
type zoneNames struct {
	origin  string
	owner   string              // of the latest record; "" if it has no name
	aliases map[string][]string // the names that lead to a name
}

func (z *zoneNames) read(line string) {
	fields := strings.Fields(line)
	switch match := ownerName.FindStringSubmatch(line); {
	case len(fields) > 1 && strings.EqualFold(fields[0], "$ORIGIN"):
		z.origin = z.absolute(fields[1])
	case match != nil:
		z.owner = z.absolute(match[ownerName.SubexpIndex("key")] + match[ownerName.SubexpIndex("other")])
	case strings.HasPrefix(line, `"`), strings.HasPrefix(line, "mir-key="):
		z.owner = ""
	}
	if match := aliasTarget.FindStringSubmatch(line); match != nil {
		target := z.absolute(match[aliasTarget.SubexpIndex("name")])
		z.aliases[target] = append(z.aliases[target], z.owner)
	}
}

func (z *zoneNames) absolute(name string) string {
	name, isAbsolute := strings.CutSuffix(strings.ToLower(name), ".")
	if isAbsolute || z.origin == "" {
		return name
	}
	return name + "." + z.origin
}

// domainsOf returns the domains whose keys are at a name, or only "" if the records do not say.
func (z *zoneNames) domainsOf(owner string) (domains []string) {
	names := []string{owner}
	for i := 0; i < len(names); i++ { // the list grows
		if domain, isKey := strings.CutPrefix(names[i], keyLabel); isKey && strings.Contains(domain, ".") {
			domains = append(domains, domain)
		}
		for _, alias := range z.aliases[names[i]] {
			if !slices.Contains(names, alias) {
				names = append(names, alias)
			}
		}
	}
	switch {
	case domains != nil:
		return domains
	case strings.Contains(strings.TrimPrefix(owner, keyLabel), "."):
		return []string{owner} // the label is missing, but the record is still no other domain's
	}
	return []string{""}
}
