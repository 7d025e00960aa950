package assertionapi

// This file says how many reads a search for copies counts as.

const (
	// SimilarRead is how many reads a look-up by content code counts as.
	SimilarRead = 10
	// wordsPerRead is how many keypoints or marks of sound count as one further read.
	wordsPerRead = 8
	// codesPerRead is the size of an index in which searching for one view takes about as long as a read.
	codesPerRead = 2_500_000
)

// readsOfViews returns how many further reads some views or frames count as, in an index of so many
// codes. The price follows the work, so that a small node does not hold up a reader with a folder of
// pictures. Each costs between a quarter of a read and two reads.
func readsOfViews(views, indexed int) int {
	size := min(max(int64(indexed), codesPerRead/4), 2*codesPerRead)
	return int(int64(views) * size / codesPerRead)
}
