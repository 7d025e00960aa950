package claim

import "testing"

// TestListedIDs checks that cells that programs fill in are refused as IDs, and that similar IDs
// are accepted.
func TestListedIDs(t *testing.T) {
	for _, id := range []string{
		"#N/A", "#NV", "#N/D", "#NAME?", "#NOM ?", "#WERT!", "#¿NOMBRE?", "#DIV/0!", "#SPILL!", "######", "Err:502",
		"NULL", "null", "(null)", "<NULL>", `\N`, "None", "NaN", "n/a", "undefined",
		"'0004711", "'K-4711", "'anna'", `"0004711"`, "„anna“", "«anna»", `="0004711"`, "=A2",
		"4711,00", "4711.0", "4.711,00", " 4711.00 ", "0004\u200b711", "\u200e4711", "an\u00adna", "a\ufeffb",
	} {
		if CheckListedID(id) == nil {
			t.Errorf("%q is taken", id)
		}
	}
	for _, id := range []string{
		"4711", "0004711", "4.711", "4,711", "12.345.678", "12.345.678-9", "3.10", "1.2.0", "192.168.1.0", "-1", "#1", "#anna", "#FF0000",
		"O'Neil", "'t Hooft", "'s-Gravenhage", `Jane "JJ" Doe`, "Null", "Nan", "none", "nullius", "a=b", "YWJj=", "auth0|5f0c2b1e",
		"cn=anna,ou=people", "Doe, Jane", "ann@example.org", "Köln", "می\u200cخواهم", "👩\u200d💻", "+41 44 668 18 00", "7e12",
	} {
		if err := CheckListedID(id); err != nil {
			t.Errorf("CheckListedID(%q) = %v, want no error", id, err)
		}
	}
}

func TestTitleOfAList(t *testing.T) {
	for _, pair := range [][2]string{
		{"CustomerNo", "0004711"}, {"Kundennummer", "K-0004711"}, {"N° client", "4711"}, {"Клиент", "4711"}, {"User ID", "anna"},
		{"E-Mail", "ann@example.org"}, {"customer_id", "f81d4fae-7dec-11d0-a765-00a0c91e6bf6"}, {" id ", "anna"},
	} {
		if !isColumnTitle(pair[0], pair[1]) {
			t.Errorf("%q above %q is taken for an ID", pair[0], pair[1])
		}
	}
	for _, pair := range [][2]string{
		{"anna", "bert42"}, {"anna", "Bert Meier"}, {"anna", "bert@example.org"}, {"0004711", "0004712"}, {"ann@example.org", "4711"},
		{"K-1", "K-2"}, {"deadbeef-cafe-feed", "f81d4fae-7dec-11d0"}, {"a", "b"}, {"AB", "C1D"},
	} {
		if isColumnTitle(pair[0], pair[1]) {
			t.Errorf("%q above %q is taken for a title", pair[0], pair[1])
		}
	}
}
