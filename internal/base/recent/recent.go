// Package recent has the types for fields that hold a cache of golang-lru.
//
// A field of the library's own generic type makes the compiler build all of that type's methods again
// in every package that can see the field's struct, however indirectly. An interface costs far less, and
// these have only the methods that we use, because each method still adds a little.
package recent

// Cache holds the result of lru.New. It is safe for concurrent use.
type Cache[K comparable, V any] interface {
	Add(key K, value V) (evicted bool)
	Get(key K) (value V, found bool)
	// Peek returns a key's value without counting that as a use.
	Peek(key K) (value V, found bool)
	// PeekOrAdd adds the value unless the key is there, in which case it returns the earlier value.
	PeekOrAdd(key K, value V) (earlier V, found, evicted bool)
	Contains(key K) bool
	Remove(key K) (found bool)
	RemoveOldest() (key K, value V, found bool)
	Purge()
	Len() int
}

// Unlocked holds the result of simplelru.NewLRU. Its owner must guard it against concurrent use.
type Unlocked[K comparable, V any] interface {
	Add(key K, value V) (evicted bool)
	Get(key K) (value V, found bool)
	// Peek returns a key's value without counting that as a use.
	Peek(key K) (value V, found bool)
	Remove(key K) (found bool)
	RemoveOldest() (key K, value V, found bool)
	Purge()
	Len() int
}
