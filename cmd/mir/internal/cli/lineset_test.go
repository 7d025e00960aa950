package cli

import "testing"

// Magento writes three lines into a cell of every order, and a spreadsheet shows them as one row.
func TestARowOfSeveralLinesIsOneRowInASpreadsheet(t *testing.T) {
	var set LineSet
	set.Add(Lines{From: 8, To: 10, Shift: 4})
	set.Add(Lines{From: 14, To: 14, Shift: 8})
	set.Add(Lines{From: 15, To: 17, Shift: 8})
	const want = "8-10 (row 4 in a spreadsheet), 14-17 (row 6-7 in a spreadsheet)"
	if got := set.String(); got != want {
		t.Errorf("%s, want %s", got, want)
	}
}
