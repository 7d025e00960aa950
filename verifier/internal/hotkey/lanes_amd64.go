//go:build !purego

package hotkey

import (
	"sync"

	"golang.org/x/sys/cpu"
)

// vectorPath exists for measurements. The linker's flag
// `-X mirnode/verifier/internal/hotkey.vectorPath=off` turns the vector path off, and nothing else.
var vectorPath = "on"

// fewestLanes is the smallest number of signatures for which the vector path is faster than the
// plain one on all processors that we measured.
const fewestLanes = 3

// computeInLanes computes the points of signatures whose keys have tables of the same shape, four
// at a time. It returns those that it leaves to the plain path, which are all of them on a
// processor without AVX2.
func computeInLanes(list []*pending) (rest []*pending) {
	if !cpu.X86.HasAVX2 || vectorPath == "off" || len(list) < fewestLanes {
		return list
	}
	w := workspaces.Get().(*workspace)
	defer workspaces.Put(w)
	for len(list) >= fewestLanes {
		count := min(lanes, len(list))
		w.compute(list[:count])
		list = list[count:]
	}
	return list
}

// workspace has the memory for four signatures, which is too much to clear for each use. It has no
// pointers, so the allocator aligns it to 32 bytes. Only the speed depends on that.
type workspace struct {
	sum        vectorAccumulator
	ofKey      [lanes][maxKeyAdditions]addend
	ofBase     [lanes][maxBaseAdditions]addend
	correction [2][lanes]addend // for k, and for s
}

var workspaces = sync.Pool{New: func() any { return new(workspace) }}

// compute does what [accumulator.setSum] does, for up to four signatures at once. Nothing ever
// passes from one lane to another.
func (w *workspace) compute(list []*pending) {
	base, key := baseTable(), list[0].key.minusA.shape
	for lane := range lanes {
		s := list[min(lane, len(list)-1)] // a spare lane repeats the last signature
		s.key.minusA.pick(w.ofKey[lane][:], s.k[:])
		base.pick(w.ofBase[lane][:], s.s[:])
		w.correction[0][lane] = correctionOf(s.key.minusA, s.k[:])
		w.correction[1][lane] = correctionOf(base, s.s[:])
	}

	p := &w.sum
	p.setIdentity()
	for offset := key.spacing - 1; offset >= 0; offset-- {
		for block := range key.blocks {
			i := offset*key.blocks + block
			p.add(&w.ofKey[0][i], &w.ofKey[1][i], &w.ofKey[2][i], &w.ofKey[3][i])
		}
		if offset < base.spacing {
			for block := range base.blocks {
				i := offset*base.blocks + block
				p.add(&w.ofBase[0][i], &w.ofBase[1][i], &w.ofBase[2][i], &w.ofBase[3][i])
			}
		}
		if offset > 0 {
			p.double()
		}
	}
	for i := range w.correction {
		c := &w.correction[i]
		p.add(&c[0], &c[1], &c[2], &c[3])
	}

	for lane, s := range list {
		s.point = p.point(lane)
	}
}

// correctionOf returns the addend that undoes the comb's rounding of an even scalar. For an odd
// one it returns the identity, because all lanes must take the same steps.
func correctionOf(t *table, scalar []byte) addend {
	if scalar[0]%2 == 0 {
		return addend{point: t.point[0], negative: true}
	}
	return addend{point: affineNiels{yPlusX: oneHalf, yMinusX: oneHalf}}
}
