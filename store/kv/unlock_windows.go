package kv

// unlock has nothing to do: closing a file ends its locks.
func unlock(uintptr) error { return nil }
