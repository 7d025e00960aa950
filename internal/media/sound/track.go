package sound

// track has a value for each frame in each row. Row 0 is the mean of the bands, and row v is their
// cosine coefficient v. Tracks share their values, which are never changed.
type track [shapes + 1][]float32

func (rows *track) length() int { return len(rows[0]) }

// middle returns about so many frames from the middle of the track.
func (rows *track) middle(frames int) *track {
	margin := max(rows.length()-frames, 0) / 2
	var part track
	for v, row := range rows {
		part[v] = row[margin : len(row)-margin]
	}
	return &part
}

// averaged returns a track in which each frame is the mean of so many frames, which may be a fraction.
func (rows *track) averaged(frames float64) *track {
	if frames == 1 {
		return rows
	}
	means := newTrack(int(float64(rows.length()) / frames))
	for t := range means.length() {
		from, to := float64(t)*frames, float64(t+1)*frames
		for f := int(from); float64(f) < to && f < rows.length(); f++ {
			share := float32((min(to, float64(f+1)) - max(from, float64(f))) / frames)
			for v := range means {
				means[v][t] += share * rows[v][f]
			}
		}
	}
	return means
}

// lowered returns the track as it was before its pitch was multiplied by a factor. It rebuilds the bands
// from the rows and weighs them again, which comes to one weight for each pair of rows.
func (rows *track) lowered(pitch float64) *track {
	if pitch == 1 {
		return rows
	}
	plain, shifted := sharedAnalyser().cosines, cosinesAt(pitch)
	result := newTrack(rows.length())
	for v, sums := range result {
		for u, row := range rows {
			weight := bands * dot(shifted[v][:], plain[u][:])
			if u > 0 {
				weight *= 2
			}
			for t, value := range row {
				sums[t] += weight * value
			}
		}
	}
	return result
}

func newTrack(frames int) *track {
	var rows track
	for v := range rows {
		rows[v] = make([]float32, frames)
	}
	return &rows
}

// dot returns the sum of the products. The length of the shorter list must be a multiple of four.
func dot(a, b []float32) (sum float32) {
	for ; len(a) >= 4 && len(b) >= 4; a, b = a[4:], b[4:] {
		sum += a[0]*b[0] + a[1]*b[1] + a[2]*b[2] + a[3]*b[3]
	}
	return sum
}

// weigh applies weights around frame t. The first and the last frame repeat beyond the ends.
func weigh(row, weights []float32, t int) (sum float32) {
	from := t - len(weights)/2
	if from >= 0 && from+len(weights) <= len(row) {
		return dot(weights, row[from:])
	}
	for i, w := range weights {
		sum += w * row[min(max(from+i, 0), len(row)-1)]
	}
	return sum
}
