package issuers

import "container/heap"

// ranked is a heap whose items know their places, so that any of them can be moved or removed. An item is in
// at most one heap at a time.
type ranked[T interface{ place() *int }] struct {
	items  []T
	before func(a, b T) bool
}

func (r *ranked[T]) add(item T)    { heap.Push(r, item) }
func (r *ranked[T]) remove(item T) { heap.Remove(r, *item.place()) }
func (r *ranked[T]) fix(item T)    { heap.Fix(r, *item.place()) }

// first returns the item that comes before all others. The heap must not be empty.
func (r *ranked[T]) first() T { return r.items[0] }

// Len implements heap.Interface.
func (r *ranked[T]) Len() int { return len(r.items) }

// Less implements heap.Interface.
func (r *ranked[T]) Less(i, j int) bool { return r.before(r.items[i], r.items[j]) }

// Swap implements heap.Interface.
func (r *ranked[T]) Swap(i, j int) {
	r.items[i], r.items[j] = r.items[j], r.items[i]
	*r.items[i].place(), *r.items[j].place() = i, j
}

// Push implements heap.Interface.
func (r *ranked[T]) Push(x any) {
	item := x.(T)
	*item.place() = len(r.items)
	r.items = append(r.items, item)
}

// Pop implements heap.Interface. It sets the item's place to -1.
func (r *ranked[T]) Pop() any {
	last := len(r.items) - 1
	item := r.items[last]
	clear(r.items[last:])
	r.items = r.items[:last]
	*item.place() = -1
	return item
}
