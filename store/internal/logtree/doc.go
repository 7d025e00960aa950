// Package logtree reads the entries and tiles of a log from log.db, and returns only what belongs to
// the Merkle tree that the log signed.
//
// # Format
//
// The tree is stored as C2SP tiles of up to 256 hashes, beside the entries (package logdb has the
// keys). The last tile of the lowest level is stored only when it is full, since it follows from the
// entries. The partial tiles of all levels are the tree's right edge, and determine its root.
//
// # Use
//
// At the start, [Load] reads the right edge and checks it against the signed root. From then on
// the edge is in memory, and a [Tree] checks each tile against the one above it, and each entry
// against its tile.
//
// A damaged tile is computed again from the entries. A damaged entry is corrected by its hash in the
// tiles, or taken from its spare copy, its record or a peer. The package writes nothing: it returns each
// correction as a [Mended] value, which the caller stores.
package logtree
