//go:build !windows

package main

import "testing"

// testSmallVault signs with a vault that refuses long messages, as a hardware key does.
func testSmallVault(_ *testing.T, n *newsroom) {
	n.write("one.jpg", photo(70, 300, ""), "two.jpg", photo(71, 300, ""), "more/three.jpg", photo(72, 300, ""))
	n.run(0, "openssl pkey -in .mir/issuer-key.pem -pubout -out public.pem")
	n.env = append(n.env, `MIR_SIGN_COMMAND=test "$(wc -c)" -le 450 && `+
		`openssl pkeyutl -sign -rawin -inkey .mir/issuer-key.pem -in "$MIR_SIGN_MESSAGE"`)
	const (
		sign     = "mir assert --type ISSUED_BY --key public.pem "
		match    = "mir assertion match --key public.pem one.jpg"
		limited  = "MIR_SIGN_LIMIT=450 "
		unsigned = "the file is signed, but its codes of crops or frames are not published"
	)
	n.run(2, sign+"one.jpg", unsigned, "set MIR_SIGN_LIMIT", "mir assertion match one.jpg")
	n.run(2, match, unsigned)
	n.run(0, limited+match, "3 further codes")

	n.run(2, limited+sign+"two.jpg --detail-code", "published for 3 crops", "leaves no room for",
		"its detail code is not published", "MIR_SIGN_LIMIT allows only 450")
	n.run(0, limited+sign+"more", "(signed: 1)")
}
