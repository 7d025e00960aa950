package vindex

// slab is a list that grows by blocks, so that its elements never move and it wastes little room.
type slab[T any] struct {
	blocks []*[blockSize]T
	len    int32
}

// blockSize is small enough for a thousand logs that are almost empty.
const blockSize = 64

func (s *slab[T]) at(n int32) *T { return &s.blocks[n/blockSize][n%blockSize] }

func (s *slab[T]) add(v T) int32 {
	if s.len%blockSize == 0 {
		s.blocks = append(s.blocks, new([blockSize]T))
	}
	*s.at(s.len) = v
	s.len++
	return s.len - 1
}
