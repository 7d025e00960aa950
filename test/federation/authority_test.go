package federation_test

import (
	"context"
	"crypto/sha256"
	"fmt"
	"image"
	"image/color"
	"image/png"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"mirnode/client"
	"mirnode/cluster"
	"mirnode/internal/testkit/bubble"
)

// These tests use only commands that the first release has too. With TEST_SOCKETS=real, and TEST_PROGRAM
// set to that release, they fail on what a reader is shown.

// newsdesk is a folder in which somebody runs the program for an issuer whose home is the first node.
type newsdesk struct {
	w      *world
	folder string
	issuer string
}

// try runs the program and returns its standard output.
func (d *newsdesk) try(args ...string) (string, error) {
	env := []string{"MIR_NODE=" + d.w.Node(0).URL, "MIR_OPERATOR=" + d.w.Node(0).Operator}
	return program{d.folder, env}.result(d.w.t.Context(), args...)
}

func (d *newsdesk) mir(args ...string) string {
	d.w.t.Helper()
	out, err := d.try(args...)
	d.w.Must(err)
	return out
}

// openNewsdesk creates an issuer with a key. Unless the domain is empty, it verifies that domain.
func (w *world) openNewsdesk(name, domain string) *newsdesk {
	w.t.Helper()
	d := &newsdesk{w: w, folder: w.t.TempDir()}
	d.issuer = regexp.MustCompile(`issuer_\w+`).FindString(d.mir("admin", "issuer", "new", name, "--api-key-file", "api.key"))
	d.mir("issuer", "new", "--issuer", d.issuer, "--api-key-file", "api.key")
	if domain != "" {
		d.verify(domain)
	}
	return d
}

// verify publishes the token and the signing key, and waits until the second node has seen the token.
func (d *newsdesk) verify(domain string) {
	d.w.t.Helper()
	record := strings.TrimSpace(d.mir("issuer", "verify-domain", domain))
	d.mir("cluster", "publish", domain, "--dir", d.w.State().Dir, "--record", record, "--key", ".mir/issuer-key.pem")
	d.mir("issuer", "verify-domain", domain, "--check")
	d.w.Await("the second node confirms "+domain, func(ctx context.Context) error {
		found, err := d.w.Client(1).Issuer(ctx, d.issuer)
		if err == nil && (found.Issuer.Verification == nil || found.Issuer.Verification.Domain != domain) {
			return fmt.Errorf("the issuer is %+v", found.Issuer)
		}
		return err
	})
}

// assert signs for a file whose content is the text, and returns the assertion's ID.
func (d *newsdesk) assert(typ, text string) string {
	d.w.t.Helper()
	return regexp.MustCompile(`assertion_\w+`).FindString(d.mir("assert", "--hash", hashOfText(text), "--type", typ))
}

func hashOfText(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

var markup = regexp.MustCompile(`<[^>]*>|"(,"domain":"[^"]*")?\},\{"text":"`)

// readersSee waits until both nodes show each sentence about a file in the command, the page, its link
// preview, the saved proof and the badge.
func (d *newsdesk) readersSee(text string, sentences ...string) {
	w, hash := d.w, hashOfText(text)
	w.t.Helper()
	for node := range 2 {
		w.Await(fmt.Sprintf("%s shows %q", w.Node(node).Name, sentences), func(ctx context.Context) error {
			out, err := d.try("lookup", hash, "--node", w.Node(node).URL)
			if err != nil {
				return err
			}
			if err := hasAll("the command", out, sentences); err != nil {
				return err
			}
			for _, request := range []client.Request{
				{Path: "/a/" + hash}, {Path: "/proof/" + hash},
				{Method: http.MethodPost, Path: "/assertions/states", Body: fmt.Appendf(nil, `{"hashes":[%q]}`, hash)},
			} {
				answer, err := w.Client(node).Do(ctx, request)
				if err != nil {
					return err
				}
				body := string(answer.Body)
				if err := hasAll(request.Path, markup.ReplaceAllString(body, ""), sentences); err != nil {
					return err
				}
				if request.Path == "/a/"+hash && !strings.Contains(body, `"og:title" content="`+sentences[0]) {
					return fmt.Errorf("the link preview does not begin with %q", sentences[0])
				}
			}
			return nil
		})
	}
}

func hasAll(where, text string, sentences []string) error {
	text = strings.Join(strings.Fields(text), " ")
	for _, sentence := range sentences {
		if !strings.Contains(text, sentence) {
			return fmt.Errorf("%s lacks %q: %.700s", where, sentence, text)
		}
	}
	return nil
}

func TestAnImpostorDoesNotLookLikeTheNewsroom(t *testing.T) {
	bubble.Test(t, testAnImpostorDoesNotLookLikeTheNewsroom)
}

func testAnImpostorDoesNotLookLikeTheNewsroom(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	herald := w.openNewsdesk("The Daily Herald", "herald.test")
	herald.assert("ISSUED_BY", "genuine")
	w.openNewsdesk("The Daily Herald", "heraid.test").assert("ISSUED_BY", "forged")
	w.openNewsdesk("The Daily Herald (herald.test)", "cheap.test").assert("ISSUED_BY", "cheap")
	herald.readersSee("forged", "heraid.test says this file is theirs", "heraid.test is not herald.test")
	herald.readersSee("cheap", "cheap.test says this file is theirs", "contains a domain that it has not verified")
	herald.readersSee("genuine", "herald.test says this file is theirs")
}

func TestAStrangersDisputeLeavesTheHeadline(t *testing.T) {
	bubble.Test(t, testAStrangersDisputeLeavesTheHeadline)
}

func testAStrangersDisputeLeavesTheHeadline(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	herald := w.openNewsdesk("The Daily Herald", "herald.test")
	herald.assert("ISSUED_BY", "photo")
	w.openNewsdesk("Stranger", "").assert("DISPUTE", "photo")
	herald.readersSee("photo", "herald.test says this file is theirs", "disputes what is said about this file")

	out, _ := herald.try("lookup", hashOfText("photo"), "--domain", "other.test") // exits with 1
	if !strings.Contains(out, "no statement about this file from other.test") || strings.Contains(out, "contradict the headline") {
		t.Errorf("a filter that selects nothing prints:\n%s", out)
	}
}

func TestAClaimedCopyStillLeadsToTheDenial(t *testing.T) {
	bubble.Test(t, testAClaimedCopyStillLeadsToTheDenial)
}

func testAClaimedCopyStillLeadsToTheDenial(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	herald, spreader := w.openNewsdesk("The Daily Herald", "herald.test"), w.openNewsdesk("Spreader", "cheap.test")
	picture := image.NewGray(image.Rect(0, 0, 64, 64))
	for n := range picture.Pix {
		picture.SetGray(n%64, n/64, color.Gray{Y: sha256.Sum256(fmt.Append(nil, n%64/4, n/64/4))[0]})
	}
	for d, level := range map[*newsdesk]png.CompressionLevel{herald: png.BestCompression, spreader: png.NoCompression} {
		file, err := os.Create(filepath.Join(d.folder, "fake.png"))
		w.Must(err)
		w.Must((&png.Encoder{CompressionLevel: level}).Encode(file, picture), file.Close())
	}
	herald.mir("assert", "fake.png", "--type", "NOT_ISSUED_BY")
	spreader.mir("assert", "fake.png", "--type", "ISSUED_BY")
	for node := range 2 {
		w.Await("the copy leads to the denial", func(context.Context) error {
			out, err := spreader.try("lookup", "fake.png", "--node", w.Node(node).URL)
			if err != nil {
				return err
			}
			return hasAll("the command", out,
				[]string{"herald.test says a picture like this one is not theirs", "cheap.test says this file is theirs"})
		})
	}
}

// The operator has no key that the domain publishes, so nothing that it does may read as the domain's word.
func TestTheHomeDoesNotSpeakForTheDomain(t *testing.T) {
	bubble.Test(t, testTheHomeDoesNotSpeakForTheDomain)
}

func testTheHomeDoesNotSpeakForTheDomain(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	const denied = "news.test says this file is not theirs"
	news := w.openNewsdesk("Example News", "news.test")
	before := time.Now().Add(-time.Hour).UTC().Format(time.RFC3339)
	denial := news.assert("NOT_ISSUED_BY", "fake")
	key := regexp.MustCompile(`[0-9a-f]{64}`).FindString(news.mir("issuer", "key", "list"))

	operator := &newsdesk{w: w, folder: t.TempDir()}
	operator.mir("admin", "issuer", "api-key", "new", news.issuer, "--label", "operator", "--out", "api.key")
	operator.mir("issuer", "new", "--issuer", news.issuer, "--api-key-file", "api.key")
	_, _ = operator.try("assertion", "revoke", denial) // exits with 1 if the assertion stays active
	news.readersSee("fake", denied, "so the statement still stands")

	operator.mir("issuer", "key", "revoke", key, "--compromised-at", before, "--yes")
	operator.mir("assert", "--hash", hashOfText("fake"), "--type", "ISSUED_BY", "--yes")
	w.awaitAssertions(hashOfText("fake"), 2)
	news.readersSee("fake", denied, "The report may come from news.test or from its home server")

	operator.mir("admin", "issuer", "status", news.issuer, "UNVERIFIED", "--reason", "none")
	w.previewShows(1, "/a/"+hashOfText("fake"), "^"+denied+".*but news.test still confirms it")
	news.readersSee("fake", denied)
}

func (w *world) awaitAssertions(hash string, want int) {
	w.t.Helper()
	w.Await("the second node has the assertions", func(ctx context.Context) error {
		found, err := w.Client(1).LookUp(ctx, hash, "")
		if err == nil && len(found.Assertions) != want {
			return fmt.Errorf("it has %d of %d", len(found.Assertions), want)
		}
		return err
	})
}

func TestAnOldAssertionKeepsItsDomainForReaders(t *testing.T) {
	bubble.Test(t, testAnOldAssertionKeepsItsDomainForReaders)
}

func testAnOldAssertionKeepsItsDomainForReaders(t *testing.T) {
	w := startWorld(t, cluster.Options{Nodes: 2})
	seller := w.openNewsdesk("Example News", "old.test")
	id := seller.assert("ISSUED_BY", "photo")
	seller.verify("new.test")
	seller.readersSee("photo", "old.test says this file is theirs", "it has since moved to new.test")
	if out := seller.mir("lookup", hashOfText("photo")); !strings.Contains(out, "currently verified: owns the domain new.test") {
		t.Errorf("the command does not tell the present domain from the earlier one:\n%s", out)
	}

	// The member that names the earlier domain is not signed, so anybody can remove it from a saved answer.
	answer := seller.mir("assertion", "get", id, "--json", "--node", w.Node(1).URL)
	stripped := strings.Replace(answer, `"domainWhenLogged"`, `"removed"`, 1)
	for name, text := range map[string]string{"whole.json": answer, "stripped.json": stripped} {
		w.Must(os.WriteFile(filepath.Join(seller.folder, name), []byte(text), 0o600))
		out := seller.mir("assertion", "verify", name, "--key", w.Node(0).KeyFile, "--network", "development")
		w.Must(hasAll(name, out, []string{"A signer whose earlier domain this proof does not show says"}))
		if strings.Contains(out, "is not verified") {
			t.Errorf("%s calls a verified issuer unverified:\n%s", name, out)
		}
	}
}
