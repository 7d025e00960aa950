//go:build !windows

package kv

// mapBytes is how much address space a file's memory map takes at once. It costs no memory, and
// saves the stop of all readers that growing the map would be.
const mapBytes = 64 << 30

// trimPadding has nothing to do, because only Windows extends a file to the size of its map.
func trimPadding(string) {}
