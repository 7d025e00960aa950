package mapped

import "slices"

const (
	// blockLength is how many elements of a [List] share a file.
	blockLength = 1 << 17
	// tailLength is how many elements are written at once. It divides blockLength, and is small
	// enough for a thousand short lists.
	tailLength = 512
)

// List is an array that only grows at its end. Its last few elements are in ordinary memory, so a
// short list needs no file. The zero value is empty. Reads may run at the same time, but not beside
// a change.
type List[T any] struct {
	blocks []block[T]
	stored int // the number of elements in the blocks
	tail   []T // the elements that follow them
}

type block[T any] struct {
	elements []T
	file     *file // nil if the elements are in ordinary memory
}

// Len returns the number of elements.
func (l *List[T]) Len() int { return l.stored + len(l.tail) }

// At returns an element, counting from 0.
func (l *List[T]) At(i int) T { return l.From(i)[0] }

// From returns element i and some of those that follow it. They must not be changed, and are valid
// until the list changes.
func (l *List[T]) From(i int) []T {
	if i >= l.stored {
		return l.tail[i-l.stored:]
	}
	return l.blocks[i/blockLength].elements[i%blockLength:]
}

// Append adds an element. If the list needs another file, it is created in the folder. A block that
// cannot be written is kept in ordinary memory, and the next block tries the disk again.
func (l *List[T]) Append(in *Folder, element T) {
	l.tail = append(l.tail, element)
	if len(l.tail) < tailLength {
		return
	}
	if l.stored%blockLength == 0 {
		l.blocks = append(l.blocks, newBlock[T](in))
	}
	l.blocks[len(l.blocks)-1].append(in, l.tail)
	l.stored += tailLength
	l.tail = l.tail[:0]
}

// Clear empties the list and frees its files.
func (l *List[T]) Clear() {
	for _, b := range l.blocks {
		if b.file != nil {
			b.file.free()
		}
	}
	*l = List[T]{}
}

func newBlock[T any](in *Folder) block[T] {
	if in == nil {
		return block[T]{}
	}
	f, err := create(in, sizeOf[T](blockLength))
	if err != nil {
		in.warn(err)
		return block[T]{}
	}
	return block[T]{elements: elementsOf[T](f.data)[:0], file: f}
}

func (b *block[T]) append(in *Folder, added []T) {
	if b.file != nil {
		err := b.file.write(bytesOf(added))
		if err == nil {
			b.elements = b.elements[:len(b.elements)+len(added)]
			return
		}
		in.warn(err)
		b.moveToMemory()
	}
	if len(b.elements) == cap(b.elements) { // unlike append, this never grows beyond blockLength
		room := min(2*len(b.elements)+len(added), blockLength)
		b.elements = append(make([]T, 0, room), b.elements...)
	}
	b.elements = append(b.elements, added...)
}

func (b *block[T]) moveToMemory() {
	b.elements = slices.Clip(append([]T(nil), b.elements...))
	b.file.free()
	b.file = nil
}
