// Package nearest finds the known name that is most similar to an unknown one, for the hint of an
// error.
package nearest

// maxLength bounds the names that are compared, in bytes, because the cost is the product of the
// lengths.
const maxLength = 64

// Name returns the known name with the smallest edit distance to name, ignoring the case of ASCII
// letters. It returns "" if none is similar: up to a third of the letters may differ, and one
// always may.
func Name(name string, known []string) string {
	if len(name) > maxLength {
		return ""
	}
	best, bestDistance := "", max(1, len(name)/3)+1
	for _, k := range known {
		if d := distance(name, k); d < bestDistance {
			best, bestDistance = k, d
		}
	}
	return best
}

// distance returns the optimal string alignment distance: insertions, deletions, substitutions and
// swaps of adjacent letters.
func distance(a, b string) int {
	before, last, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range last {
		last[j] = j
	}
	for i := 1; i <= len(a); i++ {
		row[0] = i
		for j := 1; j <= len(b); j++ {
			cost := 1
			if lower(a[i-1]) == lower(b[j-1]) {
				cost = 0
			}
			row[j] = min(last[j]+1, row[j-1]+1, last[j-1]+cost)
			if i > 1 && j > 1 && lower(a[i-1]) == lower(b[j-2]) && lower(a[i-2]) == lower(b[j-1]) {
				row[j] = min(row[j], before[j-2]+1)
			}
		}
		before, last, row = last, row, before
	}
	return last[len(b)]
}

func lower(c byte) byte {
	if 'A' <= c && c <= 'Z' {
		return c + 'a' - 'A'
	}
	return c
}
