package javascript_test

import (
	"bytes"
	"encoding/json"
	"testing"
	"time"

	"mirnode/conformance/cases"
	"mirnode/conformance/program"
	"mirnode/internal/base/patience"
	"mirnode/internal/base/screen"
	"mirnode/internal/testkit/proctest"
	"mirnode/internal/testkit/testtier"
)

// TestSigner: signClaim passes every case for signers, including those that are only recommended.
func TestSigner(t *testing.T) {
	testtier.Long(t)
	embedded, err := cases.Embedded()
	if err != nil {
		t.Fatal(err)
	}
	signer, err := program.NewSigner(proctest.NodeProgram(t)+" signer.mjs {key}", program.Options{Timeout: patience.Scale(time.Minute)})
	if err != nil {
		t.Fatal(err)
	}
	tried := 0
	for i := range embedded {
		if c := &embedded[i]; c.Signer != nil {
			tried++
			if f := signer.Sign(t.Context(), c); !f.Passed {
				t.Errorf("%s: signing gives %s%s, want a pass", c.ID, f.Message, f.Skipped)
			}
		}
	}
	if tried == 0 {
		t.Fatal("the suite has no cases for signers")
	}
}

// TestScreensAgree: JavaScript and Go find the same personal data in a text.
func TestScreensAgree(t *testing.T) {
	texts := []string{
		"alice@example.com", "alice%40example.com", "björn@exämple.de", "alice＠example.com", "ali\u200bce@exam\u200bple.com",
		"react@18.2.0", "user@localhost", "https://example.com/@handle",
		"+14155552671", "+1 (415) 555-2671", "tel:+442079460958", "0044 20 7946 0958", "415‑555‑2671", "06.12.34.56.78",
		"＋49 30 12345678", "4155552671", "+12345678", "+12345678.90", "01.02.2026 10:30", "INV-415-555-2671", "415-555-26711",
		"4111 1111 1111 1111", "5500-0000-0000-0004", "2221000000000009", "3782 822463 10005", "6011000990139424",
		"3530111333300000", "30569309025904", "4111111111111112", "1760000000000000", "00000000000000004111111111111111",
		"DE89 3704 0044 0532 0130 00", "IBAN:FR1420041010050500013M02606, thank you", "no9386011117947",
		"DE89370400440532013001", "XX89370400440532013000",
		"123-45-6789", "SSN 078 05 1120", "078051120", "666-12-3456", "123-00-4567", "123-45 6789", "1123-45-6789",
		"2026-02-16T15:30:00.123456789+01:00", "019a2b3c-4155-7552-8671-000000000001", "978-0-306-40615-7", "",
	}
	var members [][2]string
	for _, name := range []string{"note", "contactPhone", "ssn", "telemetry"} {
		for _, text := range texts {
			members = append(members, [2]string{name, text})
		}
	}
	input, err := json.Marshal(members)
	if err != nil {
		t.Fatal(err)
	}
	node := proctest.NodeJS(t.Context(), t, "--input-type=module", "-e", `
		import { readFileSync } from "node:fs";
		import { screen } from "../../api/pages/js/mir/screen.js";
		console.log(JSON.stringify(JSON.parse(readFileSync(0)).map(([name, text]) => {
			try {
				screen({ kind: "string", text }, "x", name);
				return "";
			} catch (error) {
				return /looks like (.*), and/.exec(error.message)[1];
			}
		})));`)
	node.Stdin, node.Stderr = bytes.NewReader(input), t.Output()
	output, err := node.Output()
	var found []string
	if err != nil || json.Unmarshal(output, &found) != nil || len(found) != len(members) {
		t.Fatalf("the script gives %v: %s, want a JSON list with a result for each member", err, output)
	}
	for i, m := range members {
		if want := screen.Text(m[0], m[1]); found[i] != want {
			t.Errorf("%s %q: JavaScript finds %q, and Go %q", m[0], m[1], found[i], want)
		}
	}
}
