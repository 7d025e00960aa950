package assertion

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/gabriel-vasile/mimetype"

	"mirnode/cmd/mir/internal/cli"
	"mirnode/internal/base/textfile"
)

// emptySHA256 is the hash of an empty file, such as a failed download.
const emptySHA256 = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855"

// placeholder describes a file that probably stands in for another one without its owner noticing;
// "" for other files. head is the file's beginning. A pointer contains the hash of the real file.
func placeholder(path string, start []byte, mime string) (what string, pointer bool) {
	extension := strings.ToLower(filepath.Ext(path))
	switch {
	case len(start) == 0:
		return "is empty: it has the hash of every empty file and of every failed download", false
	case len(start) <= maxDigestText && len(bytes.TrimSpace(textfile.Decode(start))) == 0:
		return "is blank: it contains only line breaks, perhaps from a variable that is not set", false
	case bytes.HasPrefix(start, []byte("version https://git-lfs.github.com/spec/")),
		bytes.HasPrefix(start, []byte("version https://hawser.github.com/spec/")):
		return "is a Git LFS pointer, not the file itself: `git lfs pull` downloads the file", true
	case bytes.HasPrefix(start, []byte("/annex/objects/")):
		return "is a git-annex pointer, not the file itself: `git annex get` downloads the file", true
	case extension == ".icloud" && bytes.HasPrefix(start, []byte("bplist")):
		return "is a placeholder for a file in iCloud: open it in the Finder, which downloads the file", false
	case strings.HasPrefix(filepath.Base(path), "._") && bytes.HasPrefix(start, []byte("\x00\x05\x16\x07")):
		return "contains macOS metadata about a file, not the file itself, which has the same name without ._", false
	case extension == ".crdownload", extension == ".opdownload":
		return "is an unfinished download", false
	case extension == ".url" && bytes.Contains(start, []byte("[InternetShortcut]")),
		extension == ".webloc" && (bytes.HasPrefix(start, []byte("bplist")) || bytes.Contains(start, []byte("<plist"))):
		return "is a link to a web page, not its content: open the link, and download the file", false
	case path == cli.StdinName:
		return nameOnly(start), false
	case slices.Contains(mediaExtensions(), extension):
		return contradictsExtension(extension, start, mime), false
	}
	return "", false
}

// contradictsExtension describes a file that cannot have the type of its extension; "" for all
// others.
func contradictsExtension(extension string, start []byte, mime string) string {
	switch {
	case mime == "text/html":
		return "is a web page, despite its name: it may be the error page of a failed download"
	case extension == ".pdf" && bytes.Contains(start, []byte("%PDF-")): // readers accept one after other lines
		return ""
	case isText(mime):
		return "is plain text, despite its name: it may be the error message of a failed download"
	}
	if extension != ".mp3" && len(bytes.Trim(start, "\x00")) == 0 { // an MP3 may begin anywhere
		return "begins with zeros, unlike files of its type: it may be an incomplete download"
	}
	return ""
}

// isText reports whether a detected type is one of text for people or programs. Drawings and RTF
// documents, which are written in text, are none.
func isText(mime string) bool {
	if mime == "" || strings.HasPrefix(mime, "image/") || mime == "text/rtf" {
		return false
	}
	for found := mimetype.Lookup(mime); found != nil; found = found.Parent() {
		if found.Is("text/plain") {
			return true
		}
	}
	return false
}

// nameOnly describes a text that is only the name of one or several files, as `ls` prints them; ""
// for all others.
func nameOnly(start []byte) string {
	text := strings.TrimSpace(cli.UnixLines(string(textfile.Decode(start))))
	if _, isHash := hashArgument(text); isHash || len(start) > maxDigestText {
		return ""
	}
	first, _, several := strings.Cut(text, "\n")
	for name := range strings.SplitSeq(text, "\n") {
		info, err := os.Stat(name)
		there := err == nil && info.Mode().IsRegular()
		looksSo := !several && !digestWord.MatchString(name) &&
			slices.Contains(mediaExtensions(), strings.ToLower(filepath.Ext(name)))
		if !there && !looksSo {
			return ""
		}
	}
	return "is the name of a file, not the file: give it as an argument, " + cli.ShellQuote(first) +
		" instead of -"
}

// mediaExtensions are extensions of files that are never web pages.
func mediaExtensions() []string {
	return []string{
		".avif", ".gif", ".heic", ".jpeg", ".jpg", ".png", ".tif", ".tiff", ".webp",
		".avi", ".m4v", ".mkv", ".mov", ".mp4", ".webm", ".flac", ".m4a", ".mp3", ".ogg", ".wav",
		".docx", ".pdf", ".pptx", ".xlsx", ".zip",
	}
}
