package copies

import (
	"context"
	"crypto/rand"
	_ "embed" // for the page
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"slices"
	"strconv"
	"time"

	"mirnode/api/pages"
	"mirnode/iscc"
)

//go:embed browser.html
var browserPage []byte

// browserResult is what browser.html sends: the codes of each video in turn, or what went wrong.
type browserResult struct {
	Lists     [][]string `json:"lists"`
	Timelines [][]int    `json:"timelines"`
	Error     string     `json:"error"`
}

// readInBrowser has Chromium make the codes of the measured videos, and of one copy of each kind,
// with the scripts that a node serves. A browser makes no ISO Video-Code, so the copies have none.
// The other originals keep the codes that the command line made.
func readInBrowser(
	ctx context.Context, browser string, originals, copies []sample,
) (published, asked []sample, _ error) {
	for _, c := range copies {
		c.row, c.own = c.row+", in the browser", iscc.Code{}
		sameKind := func(other sample) bool { return other.source == c.source && other.row == c.row }
		if c.further.Video && !slices.ContainsFunc(asked, sameKind) {
			asked = append(asked, c)
		}
	}
	published = slices.Clone(originals)
	var videos []*sample
	for i, original := range published {
		if slices.ContainsFunc(asked, func(c sample) bool { return c.source == original.source }) {
			videos = append(videos, &published[i])
		}
	}
	for i := range asked {
		videos = append(videos, &asked[i])
	}
	lists, err := runBrowser(ctx, browser, videos)
	if err != nil {
		return nil, nil, fmt.Errorf("reading the videos in %s: %w", browser, err)
	}
	for i, video := range videos {
		video.further.List = make([]iscc.Code, len(lists[i]))
		for j, text := range lists[i] {
			if video.further.List[j], err = iscc.Parse(text); err != nil {
				return nil, nil, err
			}
		}
	}
	return published, asked, nil
}

func runBrowser(ctx context.Context, browser string, videos []*sample) ([][]string, error) {
	results := make(chan browserResult, 1)
	secret := "/" + rand.Text() // keeps the videos from the machine's other users
	server := httptest.NewServer(http.StripPrefix(secret, browserHandler(videos, results)))
	defer server.Close()
	// The page ends each video within two minutes, so this only stops a browser that hangs.
	limit := time.Duration(1+len(videos)) * 2 * time.Minute
	result, err := openPage(ctx, browser, server.URL+secret+"/", limit, results)
	if err != nil {
		return nil, err
	}
	if len(result.Lists) != len(videos) {
		return nil, fmt.Errorf("it read %d of %d videos: %s", len(result.Lists), len(videos), result.Error)
	}
	for i := range videos {
		if i < len(result.Timelines) {
			videos[i].further.Timeline = result.Timelines[i]
		}
	}
	return result.Lists, nil
}

// openPage shows an address in a new Chromium, until a result arrives or the time limit has passed.
func openPage[T any](
	ctx context.Context, browser, address string, limit time.Duration, results <-chan T,
) (none T, _ error) {
	profile, err := os.MkdirTemp("", "mir-browser-")
	if err != nil {
		return none, err
	}
	defer os.RemoveAll(profile) //nolint:errcheck // a temporary folder
	args := []string{
		"--headless", "--disable-gpu", "--no-first-run", "--disable-background-networking",
		"--disable-component-update", "--user-data-dir=" + profile,
		"--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1", address,
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // Chromium refuses to start as root with its sandbox
	}
	ctx, stop := context.WithTimeout(ctx, limit)
	defer stop()
	chromium := exec.CommandContext(ctx, browser, args...) //nolint:gosec // the user names the program
	chromium.Cancel = func() error {
		// Debian's chromium-headless-shell is a script that does not pass signals on to the browser.
		for _, pid := range processesWith(address) {
			if process, err := os.FindProcess(pid); err == nil && pid != chromium.Process.Pid {
				_ = process.Signal(os.Interrupt) // it may have ended already
			}
		}
		return chromium.Process.Signal(os.Interrupt)
	}
	chromium.WaitDelay = 5 * time.Second
	ended := make(chan error, 1)
	go func() { ended <- chromium.Run() }()
	select {
	case err := <-ended:
		return none, errors.Join(errors.New("the browser ended without a result"), err)
	case result := <-results:
		stop()
		<-ended //nolint:errcheck // the browser was stopped on purpose
		return result, nil
	}
}

func browserHandler(videos []*sample, results chan<- browserResult) http.Handler {
	files := pages.Files()
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write(browserPage) })
	mux.HandleFunc("GET /js/", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Content-Type", "text/javascript")
		_, _ = w.Write(files[r.URL.Path])
	})
	roles := make([]string, len(videos))
	for i, video := range videos {
		roles[i] = "ask"
		if video.row == "" {
			roles[i] = "publish"
		}
		mux.HandleFunc("GET /videos/"+strconv.Itoa(i), func(w http.ResponseWriter, r *http.Request) {
			http.ServeFile(w, r, video.path)
		})
	}
	mux.HandleFunc("GET /roles", func(w http.ResponseWriter, _ *http.Request) { _ = json.NewEncoder(w).Encode(roles) })
	mux.HandleFunc("POST /result", func(_ http.ResponseWriter, r *http.Request) {
		var result browserResult
		if err := json.NewDecoder(r.Body).Decode(&result); err != nil {
			result = browserResult{Error: err.Error()}
		}
		select {
		case results <- result:
		default:
		}
	})
	return mux
}
