package kv

import (
	"fmt"
	"runtime/debug"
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
