package scan

import (
	"context"
	"errors"
	"image"
	"slices"

	"mirnode/internal/media"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/likeness"
	"mirnode/iscc"
)

var (
	errSeveralTracks = errors.New("it has several video tracks, of which only one was read")
	errUnknownTrack  = errors.New("it has a track that could not be read, and that may hold pictures or sound")
)

// Video is what remains of a video after it was decoded once: up to 8 MB, and 30 MB for each of up to
// two hours. It is safe for concurrent use.
type Video struct {
	file     *convert.Recording
	code     iscc.Code // it has no bits if ffmpeg cannot make it
	film     likeness.Film
	reframed []*likeness.Film
	outline  footage.Outline
}

// Video decodes a video, unless that was tried before.
func (f *File) Video(ctx context.Context) (*Video, error) {
	if !media.IsVideo(f.mediaType) {
		return nil, media.ErrOther
	}
	if f.video == nil && f.videoErr == nil {
		f.video, f.videoErr = f.readVideo(ctx)
	}
	return f.video, f.videoErr
}

func (f *File) readVideo(ctx context.Context) (*Video, error) {
	v := &Video{file: f.tracks(ctx)}
	if v.file.LastsBeyond(ctx, convert.LongestVideo) {
		return nil, errors.New("it lasts more than ten hours")
	}
	if f.OnLongVideo != nil && v.file.LastsBeyond(ctx, footage.MaxSeconds) {
		f.OnLongVideo()
	}
	scanned, err := v.file.Scan(ctx, convert.Pass{
		Signature: true, PerSecond: likeness.FramesPerSecond, Side: likeness.FrameSide,
		Take: func(frame *image.Gray) {
			v.film.Add(frame)
			v.outline.Add(frame)
		},
	})
	if err != nil {
		return nil, err
	}
	if err := v.makeCode(scanned.Signature); err != nil {
		return nil, err
	}
	v.reframed = v.film.Reframed()
	v.outline.Aspect = scanned.Aspect
	for _, other := range v.reframed {
		v.outline.Framings = append(v.outline.Framings, other.Box())
	}
	return v, nil
}

// makeCode computes the video's own code, if there is a signature. It returns likeness.ErrBlank if the video
// shows too little to be recognised.
func (v *Video) makeCode(signature []byte) error {
	if signature == nil {
		if len(askedOf(&v.film).List) == 0 {
			return likeness.ErrBlank
		}
		return nil
	}
	frames, err := media.ReadSignature(signature)
	if err != nil {
		return err
	}
	if v.code = iscc.OfFrames(frames); v.code.Blank() {
		return likeness.ErrBlank
	}
	return nil
}

// Frames returns the frames that a signer may attach, as [footage.Encode] does.
func (v *Video) Frames(ctx context.Context) ([][]byte, error) {
	return footage.Encode(&v.outline, v.source(ctx))
}

// Compare compares the video with the attached frames of a signed one, as [footage.Compare] does. It
// returns an error instead of finding no difference if a player might show another track.
func (v *Video) Compare(ctx context.Context, attached [][]byte) (footage.Result, error) {
	result, err := footage.Compare(footage.ParseAll(attached), &v.outline, v.source(ctx))
	if result.Outcome == detail.NoDifference && len(v.file.Pictures) != 1 {
		return footage.Result{Outcome: detail.Unknown}, errSeveralTracks
	}
	if result.Outcome == detail.NoDifference && v.file.Unaccounted {
		return footage.Result{Outcome: detail.Unknown}, errUnknownTrack
	}
	return result, err
}

func (v *Video) source(ctx context.Context) footage.Source {
	return func(moments []float64, reach float64, size image.Point, take func(float64, *image.Gray)) error {
		return v.file.Around(ctx, moments, reach, size, take)
	}
}

func (v *Video) published() Codes {
	return Codes{Video: true, List: v.film.KeyFrames(v.outline.Aspect)}
}

func (v *Video) asked() Codes {
	codes := askedOf(&v.film)
	for _, other := range slices.Concat(v.reframed, []*likeness.Film{v.film.Mirrored()}) {
		if next := askedOf(other); len(next.List) > 0 {
			codes.Reframed = append(codes.Reframed, next)
		}
	}
	return codes
}

func askedOf(film *likeness.Film) Codes {
	frames, timeline, seconds := film.Timeline()
	return Codes{Video: true, List: frames, Timeline: timeline, Seconds: seconds}
}
