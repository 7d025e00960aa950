// Package recent has the types for fields that hold a cache of golang-lru.
//
// A field of the library's own generic type makes the compiler build all of that type's methods again
// in every package that can see the field's struct, however indirectly. An interface has no such cost.
package recent

import "github.com/hashicorp/golang-lru/v2/simplelru"

// Cache holds the result of lru.New. It is safe for concurrent use.
type Cache[K comparable, V any] interface {
	simplelru.LRUCache[K, V]

	// ContainsOrAdd adds the value unless the key is there, in which case its age does not change.
	ContainsOrAdd(key K, value V) (found, evicted bool)
	// PeekOrAdd adds the value unless the key is there, in which case it returns the earlier value.
	PeekOrAdd(key K, value V) (earlier V, found, evicted bool)
}

// Unlocked holds the result of simplelru.NewLRU. Its owner must guard it against concurrent use.
type Unlocked[K comparable, V any] = simplelru.LRUCache[K, V]
