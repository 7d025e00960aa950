package assertion

import (
	"crypto/ed25519"
	"slices"

	"mirnode/assertions/proof"
	"mirnode/translog"
)

// The receipts of a run have the same home and issuer, so this file asks each question about them once.

// maxRemembered bounds the answers of one kind that are kept.
const maxRemembered = 1024

// askingOnce returns options that remember what domains and nodes have answered, including failures.
// They are safe for concurrent use.
func askingOnce(o proof.Options) proof.Options {
	keys := remembering(o.Keys)
	o.Keys = func(domain string) ([]ed25519.PublicKey, error) {
		found, err := keys(domain)
		return slices.Clone(found), err // the caller may change its list
	}
	if o.Domains != nil {
		o.Domains = remembering(o.Domains)
	}
	if o.Latest != nil {
		o.Latest = remembering(o.Latest)
	}
	if o.Retired != nil {
		o.Retired = rememberedVouchers{o.Retired, newMemory[signedTree, []string]()}
	}
	return o
}

func remembering[V any](ask func(string) (V, error)) func(string) (V, error) {
	m := newMemory[string, V]()
	return func(question string) (V, error) {
		return m.recall(question, func() (V, error) { return ask(question) })
	}
}

// memory keeps the answers to questions. It is safe for concurrent use.
type memory[Q comparable, V any] struct {
	turn    chan struct{}     // a lock that is held across requests, where a mutex would stop a test's clock
	answers map[Q]recalled[V] // guarded by turn
}

type recalled[V any] struct {
	value V
	err   error
}

func newMemory[Q comparable, V any]() *memory[Q, V] {
	return &memory[Q, V]{turn: make(chan struct{}, 1), answers: map[Q]recalled[V]{}}
}

// recall returns the answer to a question, and calls ask if it has none.
func (m *memory[Q, V]) recall(question Q, ask func() (V, error)) (V, error) {
	m.turn <- struct{}{}
	defer func() { <-m.turn }()
	answer, known := m.answers[question]
	if !known {
		if len(m.answers) == maxRemembered {
			clear(m.answers)
		}
		answer.value, answer.err = ask()
		m.answers[question] = answer
	}
	return answer.value, answer.err
}

// signedTree identifies a checkpoint and the key that has signed it.
type signedTree struct {
	key, origin string
	size        uint64
	root        translog.Hash
}

// rememberedVouchers asks once about each checkpoint. The vouchers' lists of keys are read once anyway.
type rememberedVouchers struct {
	proof.RetiredKeys
	memory *memory[signedTree, []string]
}

// Vouchers implements proof.RetiredKeys.
func (r rememberedVouchers) Vouchers(key ed25519.PublicKey, c translog.Checkpoint) ([]string, error) {
	return r.memory.recall(signedTree{string(key), c.Origin, c.Size, c.Root}, func() ([]string, error) {
		return r.RetiredKeys.Vouchers(key, c)
	})
}
