package block

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"mirnode/internal/base/textfile"
	"mirnode/protocol"
)

const (
	// maxFileBytes bounds the file, which is enough for several hundred thousand domains.
	maxFileBytes = 16 << 20
	// listedReason is the reason of a line that gives none.
	listedReason = "It is on this node's blocklist."
)

// ReadFile returns the reasons in a file of blocks, by their targets. Each line has a target and an
// optional public reason, and a # begins a private comment:
//
//	spam.example  Floods the node with invented orders  # reported on 3 May
//
// node is the node's own domain, which no line may cover. Errors name the file and the line.
func ReadFile(path, node string) (map[string]string, error) {
	text, err := textfile.Read(path, maxFileBytes)
	if err != nil {
		return nil, fmt.Errorf("blocklist: %w", err)
	}
	reasons, number := make(map[string]string), 0
	for line := range strings.Lines(string(text)) {
		number++
		line, _, _ = strings.Cut(line, "#")
		words := strings.Fields(line)
		if len(words) == 0 {
			continue
		}
		target, err := parseTarget(words[0], node)
		if err != nil {
			return nil, fmt.Errorf("blocklist: %s, line %d: %s", path, number, err.Error())
		}
		reason := strings.Join(words[1:], " ")
		if len(reason) > protocol.MaxDecisionReason || !utf8.ValidString(reason) ||
			strings.ContainsFunc(reason, unicode.IsControl) {
			return nil, fmt.Errorf("blocklist: %s, line %d: the reason must be plain text of at most %d bytes",
				path, number, protocol.MaxDecisionReason)
		}
		reasons[target] = cmp.Or(reason, listedReason)
	}
	return reasons, nil
}

// file is what was last read from the file of blocks.
type file struct {
	reasons map[string]string
	digest  string // of reasons; "" if there are none
	version string // the size and time of the file, or why it had none
}

// reload reads the file if it has changed. A fault is returned once, and leaves the reasons as they are.
func (f *file) reload(path, node string) (changed bool, _ error) {
	if path == "" {
		return false, nil
	}
	info, err := os.Stat(path)
	version := fmt.Sprint(err)
	if err == nil {
		version = fmt.Sprint(info.Size(), info.ModTime(), info.Mode())
	}
	if version == f.version {
		return false, nil
	}
	f.version = version
	reasons, err := ReadFile(path, node)
	if err == nil {
		f.reasons, f.digest = reasons, digestOf(reasons)
	}
	return err == nil, err
}

func digestOf(reasons map[string]string) string {
	if len(reasons) == 0 {
		return ""
	}
	sum := sha256.New()
	for _, target := range slices.Sorted(maps.Keys(reasons)) {
		_, _ = fmt.Fprintln(sum, target, reasons[target]) // a hash takes everything
	}
	return hex.EncodeToString(sum.Sum(nil))
}

// FileDigest identifies the blocks that come from the file, so that processes can compare theirs. It
// is "" if there are none.
func (l *List) FileDigest() string { return l.now().fileDigest }
