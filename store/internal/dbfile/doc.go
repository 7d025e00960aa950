// Package dbfile has what log.db and index.db have in common: a format version, and views that stay
// open between look-ups. Either may be a bbolt file or a part of a database.
//
// # Format
//
// The bucket "meta" has the key "version", whose value is a number of 8 big-endian bytes. A [Format]
// lists the steps from an empty file to the newest version. [File.Upgrade] runs each step that a
// file lacks in one transaction with its new number, and refuses a file of a later version.
//
// # Use
//
// Write through [File.Write] and not through Update, so that no kept view shows an earlier state
// afterwards.
package dbfile
