//go:build !windows

package main

import (
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"mirnode/cluster"
	"mirnode/internal/stage/demopictures"
	"mirnode/internal/testkit/clustertest"
	"mirnode/internal/testkit/testtier"
)

// This file puts a different marker into every input of the commands that write, and then reads another node
// as a stranger. A marker is a word that begins with zz. test/browser does the same for the portal.

var (
	marker = regexp.MustCompile(`zz[a-z]+`)
	// encoded matches signatures and codes, which can contain any letters.
	encoded = regexp.MustCompile(`[A-Za-z0-9+/_-]{40,}`)
)

// publicMarkers has the markers that a stranger must find, under the words for them in the public column of
// the manual's table. Any other marker must not be found.
var publicMarkers = map[string][]string{
	"with the context":            {"zzcontext", "zzunsigned", "zzedited", "zzcorrected", "zzfoldercontext"},
	"the scope":                   {"zzscope"},
	"the link":                    {"zzlink"},
	"the tags":                    {"zztag", "zzeditedtag", "zzfoldertag"},
	"size and type":               {"zzmime"},
	"A title that you have typed": {"zztitle", "zzeditedtitle"},
	"the reason for a withdrawal or a replacement": {"zzwithdrawal", "zzreplacement", "zzundone"},
	"headline":                             {"zzheadline"},
	"public address":                       {"zzarticle", "zztoken"},
	"present and former names":             {"zzname", "zzrenamed"},
	"verified domains":                     {"zzfirst", "zzsecond"},
	"the type, the time, the subject":      {"zzclaimtype", "zzpublictype"},
	"any metadata":                         {"zzmetadata"},
	"The reasons for its blocks, erasures": {"zzblocked", "zzblockreason", "zzerasurereason"},
}

// withoutMarker lists the flags with a text that is never published, or that cannot hold a marker.
var withoutMarker = []string{
	"identity", "issuer", "node", "api-key-file", "ca-file", "key", "passphrase-file", "type", "hash", "disputes", "run",
	"also-claimed-by", "host", "resolver", "allow-range", "clear",
}

// marking runs commands, and then every command that they suggest.
type marking struct {
	*newsroom
	scripts string
}

var suggestion = regexp.MustCompile("mir assert(?:ion)? [^`\n]*?(?:[.,] |[`\n])")

// step runs a script. In its suggestions, FILE and FAKE stand for the file.
func (m *marking) step(code int, script, file string, wants ...string) string {
	m.t.Helper()
	m.scripts += script + "\n"
	output := m.run(code, script, wants...)
	placeholders := strings.NewReplacer("FILE", file, "FAKE", file, "GENUINE", "zzgenuine.mp4")
	for _, suggested := range suggestion.FindAllString(output, -1) {
		command := placeholders.Replace(strings.TrimRight(suggested, ".,` \n"))
		if !strings.Contains(command, "revoke") { // the test withdraws statements itself, once it has used them
			m.run(0, command+" || test $? = 1") // a repeated statement is refused
		}
	}
	return output
}

func (m *marking) signFiles() {
	genuine, fake := demopictures.Speech()
	m.write("zzfolder/zzphoto.jpg", photo(400, 400, "zzcredit"), "zzfolder/zzclip.mp4", string(fake.MP4()),
		"zzgenuine.mp4", string(genuine.MP4()), "zzfolder/zznamed.txt", "zzcontent", "zzasked.txt", "zzothercontent",
		"zzfolder/zzuncoded.jpg", photo(401, 400, ""))
	idIn := regexp.MustCompile(`assertion_[0-9a-f]{64}`).FindString
	const picture, clip, uncoded = "zzfolder/zzphoto.jpg", "zzfolder/zzclip.mp4", "zzfolder/zzuncoded.jpg"

	id := idIn(m.step(0, "mir assert "+picture+" --type ISSUED_BY --detail-code --context zzcontext "+
		"--link https://$DOMAIN/zzlink --tag zztag --note zznote", picture))
	id = idIn(m.step(0, "mir assertion supersede "+id+" --type NOT_ISSUED_BY --reason zzreplacement", picture,
		"mir assertion match"))
	id = idIn(m.step(0, "mir assertion supersede "+id+" "+picture+" --context zzcorrected --note zzlaternote", picture))
	m.step(0, "mir assertion revoke "+id+" --reason zzwithdrawal", picture)

	m.step(0, "mir assert "+clip+" --type NOT_ISSUED_BY", clip, "mir assertion match")
	m.step(0, "mir assert "+uncoded+" --type METHOD --scope zzscope --no-content-code --display-name zztitle", uncoded)
	m.step(1, "mir assert "+uncoded+" --type METHOD --scope zzscope", uncoded, "mir assertion match")

	id = idIn(m.step(0, "mir assert zzfolder/zznamed.txt --type ISSUED_BY --context zzunsigned --unsigned-context "+
		"--mime-type text/zzmime", ""))
	m.step(0, "mir assertion edit "+id+" --display-name zzeditedtitle --filename zzeditedname --context zzedited "+
		"--tag zzeditedtag --note zzeditednote", "")
	m.step(0, "mir assert zzasked.txt --type ISSUED_BY --no-filename && mir assertion match zzasked.txt", "",
		"name zzasked.txt")
	m.step(0, "mir assertion match --overwrite zzfolder/zznamed.txt", "", "name zznamed.txt")
	m.step(0, "mir assertion list", "", "zzasked.txt", "zzeditedtitle", "zzclip.mp4")
}

func (m *marking) signFolderAndSite() {
	m.write("zzarchive/zzyear/zzold.jpg", photo(402, 200, "zzphotographer"), "zzarchive/zzexcluded.jpg", photo(403, 200, "zzagency"))
	const folder = "mir assert zzarchive --type ISSUED_BY --exclude 'zzexcluded.*' --include '{zzinclude,*}.jpg' "
	m.step(0, folder+"--no-content-code --credit zzphotographer --exclude-credit zzagency "+
		"--context zzfoldercontext --tag zzfoldertag --note zzfoldernote", "", "(signed: 1")
	m.step(0, folder+"--detail-code --yes", "", "(codes added: 1")

	m.publish("/zzsitemap.xml", sitemapOf("/zzarticle?key=zztoken"), "/zzmedia/zzpicture.jpg", photo(404, 200, "zzsitecredit"),
		"/zzarticle?key=zztoken", `<!doctype html><main><article><h1>zzheadline</h1><time>1 May 2020</time>zzbody`+
			captioned("/zzmedia/zzpicture.jpg", "zzcaption")+`</article></main>`)
	m.serve(m.newsroom)
	const site = "mir assert https://$DOMAIN/zzsitemap.xml --type ISSUED_BY --delay 0s "
	m.step(0, site, "", "(signed: 1")
	m.step(0, site+"--add-dates --detail-code", "", "codes added: 1")
	m.step(0, "mir assertion revoke --run last --reason zzundone", "")
}

func (m *marking) sendEvents() {
	const publish = ` | mir cluster publish $DOMAIN --dir "$CLUSTER" --record "$(cat)"` + "\n" +
		`until mir issuer events show 2>&1 | grep 'published since' > /dev/null; do sleep 0.2; done`
	const send = "mir events send zzexport.csv --api-key-file shop.key --columns user=zzcustomer,timestamp=zzpaid,id=zzorder --type $DOMAIN:"
	const export = "zzcustomer,zzpaid,zzcolumn,zzorder\n%s,2026-01-16T09:00:00Z,zzaddress,zzordernumber\n"
	m.write("zzexport.csv", fmt.Sprintf(export, "zzstayinguser"), "secret.txt", strings.Repeat("zzsecret-", 8))
	m.step(0, "mir issuer api-key new --label zzlabel --scope events --out shop.key", "")
	m.step(0, "mir issuer events start --public"+publish, "")
	m.step(0, send+"order.zzpublictype", "", "1 new")
	m.write("zzexport.csv", fmt.Sprintf(export, "zzuser")) // whose erasure would take a public event with it
	m.step(0, "mir issuer events start --private; "+send+"order.zzprivatetype", "", "1 new")

	m.step(0, `mir issuer verify-domain zzsecond.test | mir cluster publish zzsecond.test --dir "$CLUSTER" --key .mir/issuer-key.pem --record "$(cat)"
		mir issuer verify-domain zzsecond.test --wait 1m`, "")
	m.env = append(m.env, "DOMAIN=zzsecond.test")
	m.step(0, "mir issuer events start"+publish, "", "New events are private")
	m.step(0, send+"order.zzmovedtype", "", "1 new")
	m.step(0, "mir erasure request --user zzuser", "", "2 private events") // one of each domain

	const claim = `mir claim new --domain $DOMAIN --subject "$(mir subject --domain $DOMAIN --user zzownuser --secret-file secret.txt)" `
	const submit = ` | mir claim sign --key .mir/issuer-key.pem | mir claim submit`
	m.step(0, claim+`--type $DOMAIN:order.zzclaimtype --metadata '{"note":"zzmetadata"}'`+submit, "")
	m.step(0, `mir admin erase "$(`+claim+`--type mir.account.created`+submit+`)" --reason zzerasurereason`, "")
}

func (m *marking) manage() {
	m.step(0, "mir issuer rename zzname && mir issuer rename zzrenamed", "")
	m.step(0, "mir issuer key new --out zzlaptop.pem --use=false && mir assertion sign-again", "")
	m.step(0, "mir admin block zzblocked.test --reason zzblockreason", "")
	m.step(0, `mir issuer verify-domain zzunverified.test
		ISSUER=$(mir issuer show --json | grep -o 'issuer_[0-9a-f]*' | sed -n 1p)
		mir admin issuer status $ISSUER SUSPENDED --reason zzsuspension`, "")
}

// readAsStranger returns the records of the first node's log, as the second node serves them to anybody.
func readAsStranger(ctx context.Context, c *clustertest.Cluster) (string, error) {
	own, err := c.Client(0).Log().Checkpoint(ctx)
	if err != nil {
		return "", err
	}
	var origin string
	var size uint64
	if _, err := fmt.Sscan(string(own), &origin, &size); err != nil {
		return "", err
	}
	entries, err := c.Client(1).Mirror(origin).Entries(ctx, 0, size)
	if err != nil {
		return "", err
	}
	var text strings.Builder
	for _, entry := range entries {
		hash := []string{hex.EncodeToString(entry.Record[:])}
		atHome, homeErr := c.Client(0).Records(ctx, hash)
		copied, err := c.Client(1).Records(ctx, hash)
		if err := errors.Join(homeErr, err); err != nil {
			return "", err
		}
		if copied[0].Missing && atHome[0].Body != "" {
			return "", fmt.Errorf("a record of the kind %s has not arrived", entry.Kind)
		}
		fmt.Fprintln(&text, encoded.ReplaceAllString(copied[0].Body, ""))
	}
	return text.String(), nil
}

func TestOnlyWhatTheManualCallsPublicIsPublished(t *testing.T) {
	testtier.Scenario(t)
	testtier.Program(t, "ffmpeg")
	t.Parallel()
	c := clustertest.Start(t, cluster.Options{Nodes: 2})
	c.Must(c.Announce())
	m := &marking{newsroom: newNewsroom(t, c, "zzfirst.test")}
	m.signFiles()
	m.signFolderAndSite()
	m.sendEvents()
	m.manage()

	var records string
	c.Await("the second node to have every record", func(ctx context.Context) (err error) {
		records, err = readAsStranger(ctx, c)
		return err
	})
	got := slices.Compact(slices.Sorted(slices.Values(marker.FindAllString(records, -1))))
	want := slices.Concat(slices.Collect(maps.Values(publicMarkers))...)
	slices.Sort(want)
	if !slices.Equal(got, want) {
		t.Errorf("a stranger finds the markers\n%s, want\n%s", got, want)
	}
	m.wantEveryFlagMarked()
}

// wantEveryFlagMarked fails for a new flag of the commands that make statements, until a step uses it.
func (m *marking) wantEveryFlagMarked() {
	textFlag := regexp.MustCompile(`(?m)^ +--([a-z-]+) string`)
	for _, command := range []string{"assert", "assertion supersede", "assertion edit", "assertion revoke", "assertion match"} {
		for _, flag := range textFlag.FindAllStringSubmatch(m.run(0, "mir "+command+" --help"), -1) {
			if !slices.Contains(withoutMarker, flag[1]) && !strings.Contains(m.scripts, "--"+flag[1]+" ") {
				m.t.Errorf("no step uses mir %s --%s, want a marker in it", command, flag[1])
			}
		}
	}
}

func TestTheManualCallsEveryPublicMarkerPublic(t *testing.T) {
	_, table, _ := strings.Cut(readSource(t, "../../docs/reference/security.md"), "### What is public")
	table, _, _ = strings.Cut(table, "\n## ")
	var public string
	for line := range strings.Lines(table) {
		if cells := strings.Split(line, "|"); len(cells) > 2 {
			public += cells[2]
		}
	}
	for words, markers := range publicMarkers {
		if !strings.Contains(public, words) {
			t.Errorf("the table's public column lacks %q, want it there for %s", words, markers)
		}
	}
}

func readSource(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.FromSlash(path))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}
