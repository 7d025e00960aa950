package hotkey

import (
	"encoding/hex"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"

	"filippo.io/edwards25519"
)

// A signature's k is a hash, so only a test inside the package can choose its digits.
func TestSumsEqualThoseOfTheLibrary(t *testing.T) {
	point := mixedOrderPoint(t)
	scalars := testScalars(t)
	for _, s := range []shape{largeShape, smallShape} {
		key := newTable(point, s)
		for i, k := range scalars {
			other := scalars[i*7%len(scalars)]
			var sum accumulator
			sum.setSum(key, k.Bytes(), other.Bytes())
			zInverse := invert(&sum.z)
			want := new(edwards25519.Point).VarTimeDoubleScalarBaseMult(k, point, other).Bytes()
			if got := sum.encode(&zInverse); got != [32]byte(want) {
				t.Fatalf("with %+v, [%x]P + [%x]B = %x, want %x", s, k.Bytes(), other.Bytes(), got, want)
			}
		}
	}
}

func TestEveryEntryIsTheSumUnderItsTeeth(t *testing.T) {
	point := mixedOrderPoint(t)
	powers := []*edwards25519.Point{point}
	for i := range maxDigits {
		powers = append(powers, new(edwards25519.Point).Add(powers[i], powers[i]))
	}
	for _, s := range []shape{largeShape, smallShape, baseShape} {
		for position, entry := range newTable(point, s).sums {
			block := position / s.pointsPerBlock()
			signs := s.pointsPerBlock() + position%s.pointsPerBlock()
			want := edwards25519.NewIdentityPoint()
			for tooth := range s.teeth {
				power := powers[(block*s.teeth+tooth)*s.spacing]
				if signs>>tooth&1 == 1 {
					want.Add(want, power)
				} else {
					want.Subtract(want, power)
				}
			}
			// Adding to another point than the identity uses all three coordinates of the entry.
			var sum accumulator
			sum.setIdentity()
			sum.addAll([]addend{{entry, false}, {entry, false}, {entry, true}})
			zInverse := invert(&sum.z)
			if got := sum.encode(&zInverse); got != [32]byte(want.Bytes()) {
				t.Fatalf("entry %d of %+v is %x, want %x", position, s, got, want.Bytes())
			}
		}
	}
}

// mixedOrderPoint returns a point of the order 8L, on which a scalar that is off by L would show.
func mixedOrderPoint(t *testing.T) *edwards25519.Point {
	t.Helper()
	orderEight, err := hex.DecodeString("c7176a703d4dd84fba3c0b760d10670f2a2053fa2c39ccc64ec7fd7792ac037a")
	if err != nil {
		t.Fatal(err)
	}
	point, err := new(edwards25519.Point).SetBytes(orderEight)
	if err != nil {
		t.Fatal(err)
	}
	return point.Add(point, new(edwards25519.Point).MultByCofactor(edwards25519.NewGeneratorPoint()))
}

// testScalars returns every single bit and every run of low bits, L minus each of those, and random scalars.
func testScalars(t *testing.T) (scalars []*edwards25519.Scalar) {
	t.Helper()
	add := func(wide []byte) {
		scalar, err := edwards25519.NewScalar().SetUniformBytes(wide)
		if err != nil {
			t.Fatal(err)
		}
		scalars = append(scalars, scalar, edwards25519.NewScalar().Negate(scalar))
	}
	random := rand.NewChaCha8([32]byte{})
	one := big.NewInt(1)
	wide := make([]byte, 64)
	for bit := range uint(253) {
		power := new(big.Int).Lsh(one, bit)
		for _, value := range []*big.Int{power, new(big.Int).Sub(power, one)} {
			slices.Reverse(value.FillBytes(wide))
			add(wide)
		}
		_, _ = random.Read(wide) // it never fails
		add(wide)
	}
	return scalars
}
