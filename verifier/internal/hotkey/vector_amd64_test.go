//go:build !purego

package hotkey

import (
	"math/big"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"unsafe"

	"filippo.io/edwards25519"
	"filippo.io/edwards25519/field"
	"golang.org/x/sys/cpu"
)

func needAVX2(t testing.TB) {
	if !cpu.X86.HasAVX2 {
		t.Skip("this processor has no AVX2, so it takes only the plain path")
	}
}

// limbSource draws limbs that crowd at their bounds. Of every eight seeds, one makes all of them as
// large as they may be.
type limbSource struct {
	*rand.Rand
	allLargest bool
}

func newLimbSource(seed uint64) limbSource {
	return limbSource{Rand: rand.New(rand.NewPCG(seed, 0)), allLargest: seed%8 == 0}
}

func (s limbSource) upTo(bound uint64) uint64 {
	if s.allLargest {
		return bound
	}
	return []uint64{0, 1, bound, bound - 1, s.Uint64N(bound), s.Uint64N(bound)}[s.IntN(6)]
}

func (s limbSource) vector(size float64) (v vector) {
	for i := range v {
		for lane := range lanes {
			v[i][lane] = s.upTo(largest(i, size))
		}
	}
	return v
}

func (s limbSource) addends() (all [lanes]addend) {
	for lane := range all {
		point := &all[lane].point
		for _, e := range []*field.Element{&point.yPlusX, &point.yMinusX, &point.xy2d} {
			for i := range limbsOf(e) {
				limbsOf(e)[i] = s.upTo(1<<52 - 1)
			}
		}
		all[lane].negative = s.IntN(2) == 1
	}
	return all
}

// value returns the number that a lane stands for, modulo p.
func (v *vector) value(lane int) *big.Int {
	sum := new(big.Int)
	for i := len(v) - 1; i >= 0; i-- {
		sum.Lsh(sum, uint(width(i)))
		sum.Add(sum, new(big.Int).SetUint64(v[i][lane]))
	}
	return sum.Mod(sum, prime)
}

// standsFor fails the test unless each lane of got is an operation's result for a and b, modulo p.
func standsFor(t *testing.T, got, a, b *vector, operation func(z, x, y *big.Int) *big.Int) {
	t.Helper()
	for lane := range lanes {
		want := operation(new(big.Int), a.value(lane), b.value(lane))
		if got.value(lane).Cmp(want.Mod(want, prime)) != 0 {
			t.Fatalf("for %x and %x, lane %d is %x, want %x", a, b, lane, got.value(lane), want)
		}
	}
}

var limbChecks = []struct {
	name string
	run  func(*testing.T, limbSource)
}{
	{"multiply", checkMultiply},
	{"sumAndDifference", checkSumAndDifference},
	{"swap", checkSwap},
	{"load", checkLoad},
	{"add", checkAdd},
	{"double", checkDouble},
}

func TestVectorsWithLimbsAtTheirBounds(t *testing.T) {
	needAVX2(t)
	for _, check := range limbChecks {
		t.Run(check.name, func(t *testing.T) {
			for seed := range uint64(2000) {
				check.run(t, newLimbSource(seed))
			}
		})
	}
}

func FuzzVectorsAgreeWithTheirTwins(f *testing.F) {
	needAVX2(f)
	f.Add(uint64(0))
	f.Fuzz(func(t *testing.T, seed uint64) {
		for _, check := range limbChecks {
			check.run(t, newLimbSource(seed))
		}
	})
}

func checkMultiply(t *testing.T, source limbSource) {
	a, b := source.vector(8), source.vector(3.25)
	want := multiplyTwin(&a, &b)
	standsFor(t, &want, &a, &b, (*big.Int).Mul)
	var apart vector
	overA, overB := a, b
	multiply(&apart, &a, &b)
	multiply(&overA, &overA, &b)
	multiply(&overB, &a, &overB)
	if apart != want || overA != want || overB != want {
		t.Fatalf("multiply(%x, %x) = %x, over a %x, over b %x; want %x", a, b, apart, overA, overB, want)
	}
}

func checkSumAndDifference(t *testing.T, source limbSource) {
	a, b := source.vector(8), source.vector(1.99)
	wantSum, wantDifference := sumAndDifferenceTwin(&a, &b)
	standsFor(t, &wantSum, &a, &b, (*big.Int).Add)
	standsFor(t, &wantDifference, &a, &b, (*big.Int).Sub)
	var sum, difference vector
	sumAndDifference(&sum, &difference, &a, &b)
	if sum != wantSum || difference != wantDifference {
		t.Fatalf("sumAndDifference(%x, %x) = %x, %x; want %x, %x", a, b, sum, difference, wantSum, wantDifference)
	}
	sumAndDifference(&b, &a, &a, &b)
	if b != wantSum || a != wantDifference {
		t.Fatalf("sumAndDifference over its operands = %x, %x; want %x, %x", b, a, wantSum, wantDifference)
	}
}

func checkSwap(t *testing.T, source limbSource) {
	a, b := source.vector(8), source.vector(3.25)
	where := laneSet{source.Uint64(), source.Uint64(), source.Uint64(), source.Uint64()}
	wantA, wantB := a, b
	swapTwin(&wantA, &wantB, &where)
	swap(&a, &b, &where)
	if a != wantA || b != wantB {
		t.Fatalf("swap in the lanes %x = %x, %x; want %x, %x", where, a, b, wantA, wantB)
	}
}

func checkLoad(t *testing.T, source limbSource) {
	addends := source.addends()
	for lane := range addends { // Go does not promise that padding is zero
		(*[128]byte)(unsafe.Pointer(&addends[lane]))[127] = 0xff
	}
	var got vectorAddend
	load(&got, &addends[0], &addends[1], &addends[2], &addends[3])
	if want := loadTwin(&addends); got != want {
		t.Fatalf("load(%v) = %x, want %x", addends, got, want)
	}
}

// The formulas are polynomials, so the two paths must also agree on coordinates that are on no curve.
func (s limbSource) accumulator() *vectorAccumulator {
	return &vectorAccumulator{x: s.vector(1.01), y: s.vector(1.01), z: s.vector(1.01), t: s.vector(1.01)}
}

func (p *accumulator) coordinates() [4][32]byte {
	return [4][32]byte{[32]byte(p.x.Bytes()), [32]byte(p.y.Bytes()), [32]byte(p.z.Bytes()), [32]byte(p.t.Bytes())}
}

func checkAdd(t *testing.T, source limbSource) {
	p, addends := source.accumulator(), source.addends()
	before := *p
	p.add(&addends[0], &addends[1], &addends[2], &addends[3])
	for lane, a := range addends {
		got, want := p.point(lane), before.point(lane)
		want.add(&a.point, a.negative)
		if got.coordinates() != want.coordinates() {
			t.Fatalf("the sum in lane %d is %x, want %x", lane, got.coordinates(), want.coordinates())
		}
	}
}

func checkDouble(t *testing.T, source limbSource) {
	p := source.accumulator()
	before := *p
	p.double()
	for lane := range lanes {
		got, want := p.point(lane), before.point(lane)
		want.double()
		for _, coordinate := range []*field.Element{&want.x, &want.y, &want.z, &want.t} {
			coordinate.Negate(coordinate)
		}
		if got.coordinates() != want.coordinates() {
			t.Fatalf("the double in lane %d is %x, want %x", lane, got.coordinates(), want.coordinates())
		}
	}
}

func TestLayouts(t *testing.T) {
	var a addend
	var v vectorAddend
	for _, c := range []struct {
		what      string
		got, want uintptr
	}{
		{"the size of a field.Element", unsafe.Sizeof(field.Element{}), 40},
		{"the offset of an addend's point", unsafe.Offsetof(a.point), 0},
		{"the offset of its yPlusX", unsafe.Offsetof(a.point.yPlusX), 0},
		{"the offset of its yMinusX", unsafe.Offsetof(a.point.yMinusX), 40},
		{"the offset of its xy2d", unsafe.Offsetof(a.point.xy2d), 80},
		{"the offset of its sign", unsafe.Offsetof(a.negative), 120},
		{"the size of an addend", unsafe.Sizeof(a), 128},
		{"the offset of a vectorAddend's yPlusX", unsafe.Offsetof(v.yPlusX), 0},
		{"the offset of its yMinusX", unsafe.Offsetof(v.yMinusX), 320},
		{"the offset of its xy2d", unsafe.Offsetof(v.xy2d), 640},
		{"the offset of its signs", unsafe.Offsetof(v.negative), 960},
		{"the address of a workspace, modulo 32", reflect.ValueOf(workspaces.New()).Pointer() % 32, 0},
	} {
		if c.got != c.want {
			t.Errorf("%s is %d, want %d", c.what, c.got, c.want)
		}
	}
	for bit := range 255 {
		var encoding [32]byte
		encoding[bit/8] = 1 << (bit % 8)
		e, err := new(field.Element).SetBytes(encoding[:])
		if err != nil {
			t.Fatal(err)
		}
		var want [5]uint64
		want[bit/51] = 1 << (bit % 51)
		if got := *limbsOf(e); got != want {
			t.Fatalf("the limbs of 2^%d are %x, want %x", bit, got, want)
		}
	}
}

func TestTablesHaveTheLimbsThatLoadTakes(t *testing.T) {
	for _, table := range []*table{baseTable(), newTable(mixedOrderPoint(t), largeShape)} {
		for i, entry := range slices.Concat(table.sums, table.point[:]) {
			limbs := slices.Concat(limbsOf(&entry.yPlusX)[:], limbsOf(&entry.yMinusX)[:], limbsOf(&entry.xy2d)[:])
			if got := slices.Max(limbs); got >= 1<<52 {
				t.Fatalf("entry %d of %+v has the limb %#x, want less than 2^52", i, table.shape, got)
			}
		}
	}
}

// A signature's k is a hash, so only a test inside the package can choose its digits.
func TestEachLaneHasTheSumOfTheLibrary(t *testing.T) {
	needAVX2(t)
	points := []*edwards25519.Point{mixedOrderPoint(t), edwards25519.NewGeneratorPoint(), edwards25519.NewIdentityPoint()}
	scalars := testScalars(t)
	for _, shape := range []shape{largeShape, smallShape} {
		var keys []*Key
		for _, point := range points {
			keys = append(keys, &Key{minusA: newTable(point, shape)})
		}
		var list []*pending
		var sums [][32]byte
		for i, k := range scalars {
			s := scalars[i*7%len(scalars)]
			list = append(list, &pending{key: keys[i%len(keys)], k: [32]byte(k.Bytes()), s: [32]byte(s.Bytes())})
			sum := new(edwards25519.Point).VarTimeDoubleScalarBaseMult(k, points[i%len(keys)], s)
			sums = append(sums, [32]byte(sum.Bytes()))
		}
		for first := range lanes { // which moves each pair of scalars through all lanes
			rest := computeInLanes(list[first:])
			for i := first; i < len(list)-len(rest); i++ {
				zInverse := invert(&list[i].point.z)
				if got := list[i].point.encode(&zInverse); got != sums[i] {
					t.Fatalf("with %+v, lane %d has [%x]P + [%x]B = %x, want %x",
						shape, (i-first)%lanes, list[i].k, list[i].s, got, sums[i])
				}
			}
		}
	}
}

// The tests that compare batches with crypto/ed25519 rely on this, to see the vector path's answers.
func TestTheVectorPathLeavesAtMostTwoSignatures(t *testing.T) {
	needAVX2(t)
	key := &Key{minusA: newTable(mixedOrderPoint(t), smallShape)}
	var list []*pending
	for size := 1; size <= BatchSize; size++ {
		list = append(list, &pending{key: key})
		want := size % lanes % fewestLanes
		if got := computeInLanes(list); !slices.Equal(got, list[size-want:]) {
			t.Errorf("of %d signatures, the vector path left %d, want the last %d", size, len(got), want)
		}
	}
}
