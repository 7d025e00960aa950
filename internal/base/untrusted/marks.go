package untrusted

import "unicode"

// checkMarks has the ticks, and the characters that pass for one: the square root, a tick in a box, a
// shield and the padlocks.
var checkMarks = &unicode.RangeTable{
	R16: []unicode.Range16{
		{Lo: 0x221a, Hi: 0x221a, Stride: 1}, // square root
		{Lo: 0x237b, Hi: 0x237b, Stride: 1}, // "not" check mark
		{Lo: 0x2611, Hi: 0x2611, Stride: 1}, // ballot box with check
		{Lo: 0x2705, Hi: 0x2705, Stride: 1}, // white heavy check mark
		{Lo: 0x2713, Hi: 0x2714, Stride: 1}, // check marks
	},
	R32: []unicode.Range32{
		{Lo: 0x10102, Hi: 0x10102, Stride: 1}, // Aegean check mark
		{Lo: 0x1f50f, Hi: 0x1f510, Stride: 1}, // locks with a pen and with a key
		{Lo: 0x1f512, Hi: 0x1f512, Stride: 1}, // lock
		{Lo: 0x1f5f8, Hi: 0x1f5f9, Stride: 1}, // light check mark, ballot box with bold check
		{Lo: 0x1f6e1, Hi: 0x1f6e1, Stride: 1}, // shield
		{Lo: 0x1fbb1, Hi: 0x1fbb1, Stride: 1}, // inverse check mark
	},
}

// IsCheckMark reports whether readers could take a character for a mark of verification. Unlike
// [IsName], this is no rule of the protocol: signed records with such characters stay valid.
func IsCheckMark(r rune) bool { return unicode.Is(checkMarks, r) }
