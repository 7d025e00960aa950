package kv

import (
	"fmt"
	"runtime"
	"runtime/debug"
	"strings"

	"mirnode/internal/base/contain"
)

// Guard runs fn, which reads or writes the file, and returns panics and faults on mapped pages as a
// *CorruptError: that is how bbolt and the operating system report damage. A panic of [Call] passes
// through.
func Guard(file string, fn func() error) (err error) {
	faults := debug.SetPanicOnFault(true)
	defer debug.SetPanicOnFault(faults)
	defer func() {
		reason := recover()
		if other, ok := reason.(filePanic); ok && other.file != file {
			panic(other)
		}
		if reason != nil {
			err = Damage(file, reason)
		}
	}()
	return fn()
}

// NameBug calls write within a transaction, and returns a panic of our own code as a *contain.Bug. The
// engine then rolls the transaction back, as after any error. A panic within bbolt and a fault on a
// mapped page pass through, and remain damage.
func NameBug(tx Tx, write func(Tx) error) (err error) {
	defer func() {
		switch reason := recover().(type) {
		case nil:
		case filePanic, callerPanic, Outage, interface{ Addr() uintptr }:
			panic(reason)
		default:
			if panickedInBolt() {
				panic(reason)
			}
			err = contain.Recovered(reason)
		}
	}()
	return write(tx)
}

// panickedInBolt reports whether the panic that [NameBug] is recovering has come through bbolt.
func panickedInBolt() bool {
	var callers [64]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(1, callers[:])])
	for {
		frame, more := frames.Next()
		if strings.HasPrefix(frame.Function, "go.etcd.io/bbolt") {
			return true
		}
		if !more || strings.HasSuffix(frame.Function, "/kv.NameBug") {
			return false
		}
	}
}

// Damage makes an error of the value that was recovered from a panic while the file was read. If
// the panic was one of [Call], it goes on.
func Damage(file string, recovered any) *CorruptError {
	switch p := recovered.(type) {
	case callerPanic, Outage:
		panic(p)
	case filePanic:
		file, recovered = p.file, p.reason
	}
	return &CorruptError{File: file, Reason: fmt.Sprint(recovered)}
}

// callerPanic is a panic of code that a caller passed in.
type callerPanic struct{ reason any }

// filePanic is a panic while this file was read, maybe within a Guard of another one.
type filePanic struct {
	file   string
	reason any
}

// Ascribe is deferred where a file is read within the Guard of another: a panic is that file's
// damage.
func Ascribe(file string) {
	switch reason := recover().(type) {
	case nil:
	case filePanic, Outage:
		panic(reason)
	default:
		panic(filePanic{file: file, reason: reason})
	}
}

// Call calls a function that a caller passed in, while a file is read. Its panics are not taken for
// damage. A fault on a mapped page is damage.
func Call(visit func()) {
	defer func() {
		reason := recover()
		if reason == nil {
			return
		}
		if _, fault := reason.(interface{ Addr() uintptr }); fault {
			panic(reason)
		}
		PassOutage(reason)
		panic(callerPanic{reason})
	}()
	visit()
}
