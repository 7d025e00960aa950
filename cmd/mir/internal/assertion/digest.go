package assertion

import (
	"bytes"
	"encoding/base64"
	"encoding/hex"
	"maps"
	"slices"
	"strings"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/lazyregexp"
	"mirnode/internal/base/textfile"
	"mirnode/internal/format/sharelink"
)

const (
	// sha256Digits is the length of a SHA-256 in hex.
	sha256Digits = 64

	// maxDigestText bounds a text with digests. A table of PowerShell in UTF-16 is smaller.
	maxDigestText = 4 << 10
	// maxWordsBeside and maxCharactersBeside bound the text that tools print beside each digest: a
	// path, a heading, a remark. A text with more only mentions a digest.
	maxWordsBeside, maxCharactersBeside = 40, 400
	// A longer text counts only as a list: with at least this many digests, and no more than a path
	// beside each.
	minListed, maxCharactersInLists = 10, 120
)

var (
	// digestWord matches a word with a digest in it: hex, possibly cut off, or W3C's Subresource
	// Integrity in base64.
	digestWord = lazyregexp.New(`(?i)\bsha-?(?:256|384|512)[-=;]:?[0-9a-z+/_-]{43,}={0,2}` +
		`|\b\w*[0-9a-f]{32,}\w*(?:\.\.\.|…)?|\b[0-9a-f]{8,}(?:\.\.\.|…)`)
	integrityPrefix = lazyregexp.New(`(?i)^sha-?(\d+)[-=;]:?`)
	// groupedDigest matches a digest as `certutil` of Windows 7 and `gpg --print-md` print it: in
	// groups of two or eight digits, possibly over several lines. .NET's BitConverter puts dashes
	// between the bytes.
	groupedDigest = lazyregexp.New(`(?i)\b[0-9a-f]{2}(?:[ :-][0-9a-f]{2}){15,63}\b` +
		`|\b[0-9a-f]{8}(?:\s+[0-9a-f]{8}){6,15}\b`)
	// otherAlgorithm matches the beginning of a line with a digest that may have a SHA-256's
	// length, but is none.
	otherAlgorithm = lazyregexp.New(`(?i)^\W*((?:md5|sha-?[135]|sha2-512|blake|sm3|gost|streebog|keccak|shake)` +
		`[-/0-9a-z]{0,9})["']?[\s(:=,;|]`)
	// wrappedDigest matches hex digits that may continue on the next line, as in e-mail.
	wrappedDigest = lazyregexp.New(`(?i)(sha-?256\W{1,4})?\b([0-9a-f]{8,60})\r?\n[> \t]*([0-9a-f]{4,56})(\s|$)`)
	// escapedDigest matches a digest after an escaped equals sign, as in nested links and in the
	// source of e-mail.
	escapedDigest = lazyregexp.New(`(?i)(?:%(?:25)?|=)3D([0-9a-f]{64})\b`)
	// beforeName matches what comes before a file name: a parenthesis, a folder, or a digest as
	// `sha256sum` prints it. nameAfter matches an extension.
	beforeName = lazyregexp.New(`(?i)\([^()]*$|\S.*[/\\]$|^\\?[0-9a-f]{32,} [ *].*$`)
	nameAfter  = lazyregexp.New(`^\.[0-9A-Za-z]`)
	// digestsByDigits names the common algorithms by the length of their digests.
	digestsByDigits = map[int]string{32: "an MD5", 40: "a SHA-1", 56: "a SHA-224", 96: "a SHA-384", 128: "a SHA-512"}
)

// errUnmarkedUTF16 describes a text that cannot be searched, although it may hold a hash or a
// claim.
var errUnmarkedUTF16 = cli.WithHint("a text in UTF-16 without a byte order mark",
	"If it contains a hash or a claim, save it as UTF-8. To look up the text itself, name its file.")

// findDigest finds the SHA-256 of one file in a short text, as `sha256sum`, `openssl`, `certutil`,
// `Get-FileHash` (table, list, CSV or JSON) or a signed checksum file have it. It returns "" for
// other texts, and an error for digests from which no single SHA-256 follows.
func findDigest(data []byte) (string, error) {
	if textfile.IsUnmarkedUTF16(data) {
		return "", errUnmarkedUTF16
	}
	mostCharacters, long := maxCharactersBeside, len(data) > maxDigestText
	if long { // the beginning shows whether it is a list
		mostCharacters, data = maxCharactersInLists, data[:bytes.LastIndexAny(data[:maxDigestText], "\r\n")+1]
	}
	text := string(textfile.WithLineFeeds(textfile.Decode(data)))
	if strings.ContainsRune(text, 0) {
		return "", nil
	}
	text, _, _ = strings.Cut(text, "-----BEGIN PGP SIGNATURE-----")
	text = groupedDigest.ReplaceAllStringFunc(text, func(groups string) string {
		return strings.Join(strings.FieldsFunc(groups, func(r rune) bool { return r == ':' || r == '-' || r <= ' ' }), "")
	})
	text = escapedDigest.ReplaceAllString(text, "=$1")
	text, halves := joinWrapped(text)
	found, cut, other := map[string]bool{}, false, ""
	count, words, characters := 0, 0, 0
	named := onlyNamed(text)
	for line := range strings.Lines(text) {
		foreign := otherAlgorithm.FindStringSubmatch(line)
		beside := replaceDigests(line, func(word string, name bool) string {
			if name && !named {
				return word
			}
			count++
			hash, kind := readDigest(word)
			switch {
			case hash != "" && foreign == nil:
				found[hash] = true
			case hash != "":
				other = "a digest by " + strings.ToUpper(foreign[1])
			case kind != "":
				other = kind
			default:
				cut = cut || strings.HasSuffix(word, "…") || strings.HasSuffix(word, "...")
			}
			return " "
		})
		for word := range strings.FieldsSeq(beside) {
			words++
			characters += len(strings.Trim(word, "-=")) // rules of tables
		}
	}
	preferLinkedFiles(text, found)
	if count == 0 && isBareDigest(text) {
		count = 1
	}
	switch {
	case count == 0, long && count < minListed, words > count*maxWordsBeside, characters > count*mostCharacters:
		return "", nil
	case len(found) == 1 && !cut && !long:
		return slices.Collect(maps.Keys(found))[0], nil
	case len(found) > 0 || cut:
		return "", cli.WithHint("a list of hashes, or a table with a truncated hash",
			"Give each hash as an argument. `mir lookup -` also takes one on each line, without headings. To look up "+
				"the list itself, name its file. PowerShell: mir lookup (Get-FileHash FILE).Hash")
	case halves != "":
		return "", cli.WithHint("two MD5s, or a SHA-256 that was wrapped over two lines",
			"If it is one SHA-256, join its lines: mir lookup "+halves)
	case other != "":
		return "", cli.WithHint(other+", and MIR identifies files by their SHA-256", "`mir hash FILE` prints it.")
	}
	return "", cli.WithHint("something that looks like a hash, but is not a complete SHA-256",
		"A SHA-256 has 64 hex digits, or is sha256- and 44 characters of base64. To look up the text itself, "+
			"name its file.")
}

// preferLinkedFiles corrects the hashes that were found in a text. The digits in a link's query look
// like hashes but name statements, and the link's own hash looks like a file's name.
func preferLinkedFiles(text string, found map[string]bool) {
	for _, link := range sharelink.QuestionsIn(text) {
		for _, match := range link.Matches {
			delete(found, match.Statement)
		}
		if !link.IsOfAssertion() {
			found[link.ID] = true
		}
	}
}

// joinWrapped joins each SHA-256 that is wrapped over two lines. Two halves may also be two MD5s:
// they stay unchanged and are returned joined.
func joinWrapped(text string) (joined, halves string) {
	joined = wrappedDigest.ReplaceAllStringFunc(text, func(found string) string {
		part := wrappedDigest.FindStringSubmatch(found)
		switch hash := part[2] + part[3]; {
		case len(hash) != sha256Digits:
			return found
		case len(part[2]) == len(part[3]) && part[1] == "":
			halves = hash
			return found
		default:
			return part[1] + hash + part[4]
		}
	})
	return joined, halves
}

// replaceDigests replaces each word with a digest in it. name says that it is part of a file name.
func replaceDigests(line string, replace func(word string, name bool) string) string {
	b, at := new(strings.Builder), 0
	for _, word := range digestWord.FindAllStringIndex(line, -1) {
		name := beforeName.MatchString(line[:word[0]]) || nameAfter.MatchString(line[word[1]:])
		b.WriteString(line[at:word[0]])
		b.WriteString(replace(line[word[0]:word[1]], name))
		at = word[1]
	}
	return b.String() + line[at:]
}

// onlyNamed reports whether all digests in a text are parts of names. If not, those in names do not
// count.
func onlyNamed(text string) bool {
	only := true
	for line := range strings.Lines(text) {
		replaceDigests(line, func(_ string, name bool) string {
			only = only && name
			return ""
		})
	}
	return only
}

// readDigest parses a word: it returns a SHA-256 in lower-case hex, or else what the word is, if
// that is known.
func readDigest(word string) (hash, kind string) {
	if prefix := integrityPrefix.FindStringSubmatch(word); prefix != nil {
		word = word[len(prefix[0]):]
		if !hashPattern.MatchString(word) {
			plain := strings.NewReplacer("-", "+", "_", "/").Replace(strings.TrimRight(word, "="))
			sum, err := base64.RawStdEncoding.DecodeString(plain)
			if err != nil {
				return "", ""
			}
			word = hex.EncodeToString(sum)
		}
	}
	word = strings.ToLower(word)
	if strings.Trim(word, "0123456789abcdef") != "" {
		return "", ""
	}
	if len(word) == sha256Digits {
		return word, ""
	}
	return "", digestsByDigits[len(word)]
}

// isBareDigest reports whether a text is 32 bytes in base64, as `openssl dgst -binary | base64`
// prints them: a SHA-256, or a key.
func isBareDigest(text string) bool {
	sum, err := base64.StdEncoding.DecodeString(strings.TrimSpace(text))
	return err == nil && len(sum) == sha256Digits/2
}

// hashPattern matches a SHA-256 in hex.
var hashPattern = lazyregexp.New(`^[0-9a-fA-F]{64}$`)

// hashArgument parses a SHA-256 in upper or lower case, with or without the prefix sha256:
func hashArgument(text string) (string, bool) {
	text = strings.TrimPrefix(strings.ToLower(strings.TrimSpace(text)), "sha256:")
	return text, hashPattern.MatchString(text)
}
