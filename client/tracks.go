package client

// Tracks is what a reader has found by comparing its recording with the codes in [Match.Attachments].
type Tracks struct {
	Frames Track `json:"frames,omitzero"`
	Sound  Track `json:"sound,omitzero"`
}

// Track is the result of comparing either the frames or the sound of a recording.
type Track struct {
	// Outcome is "" if the issuer has published no code for this track.
	Outcome Comparison `json:"outcome"`
	// Count is how many frames were compared. It is 0 for sound.
	Count int `json:"count,omitzero"`
	// Gap is the longest time without a compared frame, in seconds and rounded up. A change of the picture
	// that lasts no longer can be missed. It is 0 for sound, and unless the frames had no difference.
	Gap int `json:"gap,omitzero"`
	// Share is how much of the reader's recording the signed one accounts for, up to 1.
	Share float64 `json:"share,omitzero"`
	// Changed is the share of the picture that differs, as a mean over the frames. It is 0 for sound.
	Changed float64 `json:"changed,omitzero"`
	// Differs has the times at which the reader's recording differs, in ascending order.
	Differs []Span `json:"differs,omitempty"`
	// Retimed means that something was cut, inserted or reordered, or that the speed differs.
	Retimed bool `json:"retimed,omitzero"`
	// Extended means that the reader's recording has more before or after the signed one.
	Extended bool `json:"extended,omitzero"`
}

// Span is a time in the reader's recording, in seconds from its start. For a frame, To equals From.
type Span struct {
	From float64 `json:"from"`
	To   float64 `json:"to"`
}
