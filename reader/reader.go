// Package reader gives a program the answer that a person gets from a node's page: who has said what
// about a file, or about the file that it is a copy of.
//
//	nodes, err := reader.New("https://mir.example.com,news.example", reader.Options{})
//	if err != nil { … }
//	result, err := nodes.Check(ctx, "upload.jpg")
//	if err != nil { … } // this never means that nothing is on record
//	fmt.Println(result.Headline)
//
// [Reader.CheckContent] takes a stream instead of a path, and [Reader.CheckHashes] a list of hashes.
//
// The file stays on this machine. Its hash and its content codes go to one of the named nodes at a
// time, and no credentials are sent. The statements in an answer are verified here, for which their
// domains are asked for their keys. With [Options.OwnMirror], the keys come from that mirror, and
// nothing else is contacted. docs/guides/check-uploads.md has a whole example.
//
// This package contains picture decoders. A program that only calls the API needs just package client.
package reader

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"math"
	"net/http"
	"net/url"
	"os"
	"slices"

	"golang.org/x/sync/semaphore"

	"mirnode/client"
	"mirnode/discovery"
	"mirnode/internal/format/language"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/media/mediatype"
	"mirnode/internal/reading/check"
	"mirnode/internal/reading/gather"
	"mirnode/internal/reading/nearby"
	"mirnode/internal/reading/ownmirror"
	"mirnode/internal/reading/position"
	"mirnode/internal/reading/report"
	"mirnode/internal/reading/verify"
	"mirnode/internal/reading/words"
)

// ErrUnreadable is wrapped by the error for a picture or a recording whose copies cannot be searched for,
// because it is damaged, blank, or needs a program that is not installed. Trying again does not help.
var ErrUnreadable = errors.New("the file has no content code")

// mostAtOnce bounds the checks that ask public nodes at the same time. With more, some would lose every
// race for the rate limit, and fail.
const mostAtOnce = 8

// Options are the settings of a [Reader]. The zero value is ready for use.
type Options struct {
	// HTTP reaches the nodes that are named by address. If it is nil, a request may take ten seconds.
	HTTP *http.Client
	// Discovery has the resolvers, authorities and private address ranges for looking up domains' keys,
	// and for nodes that are named by domain. If its Proxy is nil, HTTPS_PROXY and NO_PROXY apply.
	Discovery discovery.Config
	// OnlyHash sends nothing but the file's hash, so only the exact file is found.
	OnlyHash bool
	// SearchSound also sends codes of a recording's sound, which find denied voice messages and excerpts of
	// speeches. They reveal something about what is said. Sound is compared without this option too.
	SearchSound bool
	// NoKeyLookup asks no issuer's domain for its keys, so every statement remains the node's word.
	NoKeyLookup bool
	// Language is that of the sentences, such as "es" or "pt-BR". They are in English if it is "", or has
	// no translation.
	Language string
	// OwnMirror is the URL of a mirror that you run (`mir mirror`). It takes the place of the nodes, and is
	// trusted for domains' keys, so nothing else is contacted. No proxy is used unless the transport of HTTP
	// has one. A question fails if the address is not a mirror's. Plain HTTP beyond loopback adds a warning
	// to each result.
	OwnMirror string
}

// Reader asks the fastest of some nodes. It moves on when a node is down, busy, not current, or does
// not keep a record. If no other node answers, each request waits for a busy one for up to ten seconds.
// A Reader is safe for concurrent use. Keep one for the life of the program, since it remembers which
// nodes answer well, and caches domains' keys.
type Reader struct {
	nodes       *nearby.Nodes
	domains     *verify.Domains     // nil if none may be asked
	mirror      *declaredMirror     // nil if there is none
	turns       *semaphore.Weighted // of the checks that are asking a node
	onlyHash    bool
	searchSound bool
	language    *language.Language // nil for English
}

// New returns a reader of up to 16 nodes, whose addresses or domains are separated by commas. It sends
// nothing. With [Options.OwnMirror], the nodes are ignored, and may be "".
func New(nodes string, o Options) (*Reader, error) {
	if o.Discovery.Proxy == nil {
		o.Discovery.Proxy = http.ProxyFromEnvironment
	}
	r := &Reader{onlyHash: o.OnlyHash, searchSound: o.SearchSound, language: language.Match(o.Language)}
	r.turns = semaphore.NewWeighted(mostAtOnce)
	var err error
	if o.OwnMirror != "" {
		r.turns = semaphore.NewWeighted(math.MaxInt64) // a mirror has no rate limit
		if r.mirror, err = declareMirror(&o); err != nil {
			return nil, err
		}
		nodes = o.OwnMirror
	}
	r.nodes, err = nearby.New(nodes, o.HTTP, o.Discovery)
	if err != nil {
		return nil, err
	}
	if !o.NoKeyLookup && r.mirror == nil {
		r.domains = verify.NewDomains(o.Discovery)
	}
	return r, nil
}

// Result is the answer about a file. Show people its Headline, or all its Sentences and the Caveat. Let
// programs decide by Shown, which has each statement with its Domain, its Assertion and its Match. Node
// and Coverage say who answered, and how current that node is. docs/reference/answers.md describes
// every field.
type Result struct {
	report.Report

	// Codes are the file's content codes. Keep them with its Hash for [client.Changes.Concerns].
	Codes []string `json:"codes"`
	// Matched has the hashes of the other files that the answer is about. Keep them too.
	Matched []string `json:"matched"`
	// Warnings name the steps of the search that were left out, and an unprotected connection to a mirror.
	Warnings []string `json:"warnings,omitempty"`
}

// Check hashes a file, searches for the files that it may be a copy of, compares it with them, and
// returns the answer. If no node has a complete answer, it returns the best one, whose sentences say so.
// Up to eight checks ask public nodes at a time, and further ones wait for their turn.
//
// Each statement says whether it was Verified here. If its signed records refute a node's answer, the next
// node is asked. If none is left, the error names the node, and wraps [client.ErrAnswer].
//
// A search that fails is an error. If nodes have refused, the error wraps a *[client.Error], which says
// when to try again. Only with [ErrUnreadable] is there a result too, which covers the exact file.
func (r *Reader) Check(ctx context.Context, path string) (*Result, error) {
	file, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer file.Close() //nolint:errcheck // it was only read
	// Closing the file is what interrupts the hashing of a long video.
	defer context.AfterFunc(ctx, func() { _ = file.Close() })()
	return r.CheckContent(ctx, path, file)
}

// CheckContent is [Reader.Check] for a file that you have as a stream or in memory, such as an upload. The name
// is for errors and helps to tell the file's type, and it may be "". A picture or a recording is copied into a
// temporary file for the length of the call. The context does not interrupt the reading of the content.
func (r *Reader) CheckContent(ctx context.Context, name string, content io.Reader) (*Result, error) {
	hash, spool, err := r.identify(name, content)
	if err != nil {
		return nil, errors.Join(ctx.Err(), err)
	}
	defer spool.Close()
	file := new(gather.File)
	if !r.onlyHash {
		file = gather.Of(ctx, spool.Open(ctx))
	}
	if r.searchSound {
		file.SearchSound(ctx)
	}
	result, err := r.ask(ctx, hash, file)
	if err == nil && file.Unreadable != nil {
		err = fmt.Errorf("%s: %w: %w", cmp.Or(name, "the content"), ErrUnreadable, file.Unreadable)
	}
	return result, err
}

// ask puts the question about a file to the nodes, when it is its turn.
func (r *Reader) ask(ctx context.Context, hash string, file *gather.File) (*Result, error) {
	if err := r.turns.Acquire(ctx, 1); err != nil {
		return nil, err
	}
	defer r.turns.Release(1)
	question := check.Question{Hash: hash, File: file, Domains: r.domains, OwnMirror: r.mirror != nil}
	reply, err := nearby.AskPatiently(ctx, r.nodes, func(node nearby.Node) (nearby.Reply[*Result], error) {
		return r.checkAt(ctx, node, question)
	})
	return reply.Value, err
}

// checkAt asks one node.
func (r *Reader) checkAt(ctx context.Context, node nearby.Node, q check.Question) (none nearby.Reply[*Result], _ error) {
	address, err := url.Parse(node.URL)
	if err != nil {
		return none, err
	}
	if err := r.mirror.confirm(ctx, node); err != nil {
		return none, err
	}
	exact, err := lookUpWithRecords(ctx, node.Client, q.Hash)
	if err != nil {
		return none, err
	}
	if r.mirror != nil && (exact.Coverage == nil || exact.Coverage.MirrorOf == "") {
		r.mirror.confirmed.Store(false) // another node has taken over the address
		return none, ownmirror.ErrNoMirror
	}
	if err := check.Exact(exact, q.Hash); err != nil {
		return none, fmt.Errorf("%w: %w", client.ErrAnswer, err)
	}
	checked, err := check.At(ctx, node.Client, node.URL, q, exact)
	if err = cmp.Or(checked.SearchErr, err); err != nil {
		return none, err
	}
	found, answer := &checked.Found, checked.Answer
	worded := report.NewIn(r.language, answer, node.URL, address.Host)
	result := &Result{Report: worded, Codes: []string{}, Warnings: found.Warnings}
	if found.SoundUnsearched && len(answer.Shown) == 0 {
		result.Warnings = append(result.Warnings, words.Text("miss.sound", "Options.SearchSound"))
	}
	if r.mirror != nil && r.mirror.warning != "" {
		result.Warnings = append(result.Warnings, r.mirror.warning)
	}
	codes := q.File.Codes()
	if codes.Code != "" {
		result.Codes = []string{codes.Code}
	}
	result.Codes = append(result.Codes, slices.Concat(codes.Views, codes.Frames)...)
	result.Matched = matchedFiles(answer)
	return check.Reply(result, checked), nil
}

func matchedFiles(a *position.Answer) []string {
	files := []string{}
	for _, said := range position.Mentioned(a) {
		if said.File != a.Hash && !slices.Contains(files, said.File) {
			files = append(files, said.File)
		}
	}
	return files
}

// identify returns a file's SHA-256, and a spool from which it can be read again even if it is a pipe.
func (r *Reader) identify(name string, file io.Reader) (hash string, _ *scan.Spool, _ error) {
	start, err := io.ReadAll(io.LimitReader(file, mediatype.SniffBytes))
	if err != nil {
		return "", nil, err
	}
	spool := new(scan.Spool)
	if !r.onlyHash {
		spool = scan.NewSpool(file, name, mediatype.Of(name, start))
	}
	sum := sha256.New()
	if _, err := io.Copy(io.MultiWriter(sum, spool), io.MultiReader(bytes.NewReader(start), file)); err != nil {
		spool.Close()
		return "", nil, err
	}
	return hex.EncodeToString(sum.Sum(nil)), spool, nil
}

// Ask reads anything else, such as a claim, from the first node that has a current answer. It returns
// that answer and the node's URL. The question returns the answer's coverage too, or nil. It may be called
// for several nodes in turn, so it must not write. The errors are those of [Reader.Check].
func Ask[T any](
	ctx context.Context, r *Reader, question func(*client.Client) (T, *client.Coverage, error),
) (answer T, node string, err error) {
	reply, err := nearby.AskPatiently(ctx, r.nodes, func(node nearby.Node) (nearby.Reply[T], error) {
		if err := r.mirror.confirm(ctx, node); err != nil {
			return nearby.Reply[T]{}, err
		}
		value, coverage, err := question(node.Client)
		return nearby.Reply[T]{Value: value, Coverage: coverage}, err
	})
	return reply.Value, reply.Node.URL, err
}
