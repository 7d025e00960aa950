package signing

import (
	"context"
	"errors"
	"fmt"

	"mirnode/internal/media/attachment"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/footage"
	"mirnode/internal/media/likeness"
	"mirnode/internal/media/likeness/scan"
	"mirnode/internal/media/sound"
	"mirnode/iscc"
)

// Codes has the families that have been made of one file. It can be saved as JSON.
type Codes map[Family]Made

// Made is one family of a file's codes.
type Made struct {
	Records []Record `json:"records,omitempty"` // none if the file has too little detail for the family
	// Document means that the further codes find only whole copies, because the picture has little detail.
	Document bool `json:"-"`
	// Caution is something that the signer should know about the records, or "".
	Caution string `json:"caution,omitzero"`
}

// Make computes a family of a file's codes, unless it is ready. The error says why the family has no records.
// If the file itself is the cause, the family is noted as empty, and a second call returns nil. An error
// concerns other families only if they need the same part of the file.
func (c Codes) Make(ctx context.Context, file *scan.File, family Family) error {
	if c.IsReady(family) {
		return nil
	}
	if err := file.CheckRegular(); err != nil {
		return err
	}
	made, err := makers[family](ctx, file)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err == nil || isLasting(err) {
		c[family] = made
	}
	return err
}

// IsReady reports whether a family has been made, and still has the values of its records.
func (c Codes) IsReady(family Family) bool {
	made, isKnown := c[family]
	return isKnown && (len(made.Records) == 0 || made.Records[0].hasValue())
}

// Forget drops what is not needed once the records are published. It keeps what tells a later run that nothing
// is missing: which families are empty, and the names of each series.
func (c Codes) Forget() {
	for family, made := range c {
		if len(made.Records) == 1 {
			delete(c, family)
			continue
		}
		for i, r := range made.Records {
			made.Records[i] = Record{Name: r.Name}
		}
	}
}

// OfFrames returns the codes of a video from its key frames and its detailed frames, for a caller that has
// computed those without a file.
func OfFrames(keyFrames []iscc.Code, detailed [][]byte) Codes {
	return Codes{Further: ofFurther(scan.Codes{Video: true, List: keyFrames}), Frames: ofSeries(Frames, detailed)}
}

var makers = map[Family]func(context.Context, *scan.File) (Made, error){
	Code: makeCode, Further: makeFurther, Detail: makeDetail, Keypoints: makeKeypoints, Frames: makeFrames,
	Sound: makeSound,
}

// unfitError is why a picture that could be read has no detail code.
type unfitError struct{ error }

// isLasting reports whether an error is due to the file, so that trying again is useless.
func isLasting(err error) bool {
	for _, lasting := range []error{likeness.ErrBlank, footage.ErrUnfit, scan.ErrPlainSound, sound.ErrTooLong} {
		if errors.Is(err, lasting) {
			return true
		}
	}
	_, isUnfit := errors.AsType[unfitError](err)
	return isUnfit
}

func makeCode(ctx context.Context, file *scan.File) (Made, error) {
	code, err := file.Code(ctx)
	if err != nil {
		return Made{}, err
	}
	return Made{Records: []Record{{Name: string(Code), Codes: []string{code.String()}}}}, nil
}

// checkFindable returns an error if no search could lead to the pictures of a file.
func checkFindable(ctx context.Context, file *scan.File) error {
	if _, err := file.Code(ctx); !errors.Is(err, convert.ErrNoSignature) {
		return err
	}
	return nil
}

func makeFurther(ctx context.Context, file *scan.File) (Made, error) {
	if err := checkFindable(ctx, file); err != nil {
		return Made{}, err
	}
	codes, err := file.Publish(ctx)
	return ofFurther(codes), err
}

func ofFurther(codes scan.Codes) Made {
	made := Made{Document: codes.Document}
	if len(codes.List) > 0 {
		made.Records = []Record{{Name: string(Further), Codes: iscc.Strings(codes.List), Video: codes.Video}}
	}
	return made
}

func makeDetail(ctx context.Context, file *scan.File) (Made, error) {
	if err := checkFindable(ctx, file); err != nil {
		return Made{}, err
	}
	code, err := file.Detail(ctx)
	if err != nil {
		return Made{}, unfitError{err}
	}
	return Made{Records: []Record{{Name: string(Detail), Data: code}}}, nil
}

// makeKeypoints fails as makeDetail does, because keypoints only lead to a detail code.
func makeKeypoints(ctx context.Context, file *scan.File) (Made, error) {
	if _, err := makeDetail(ctx, file); err != nil {
		return Made{}, err
	}
	if data := file.Keypoints(ctx); data != nil {
		return Made{Records: []Record{{Name: string(Keypoints), Data: data}}}, nil
	}
	return Made{}, nil
}

func makeFrames(ctx context.Context, file *scan.File) (Made, error) {
	video, err := file.Video(ctx)
	if err != nil {
		return Made{}, err
	}
	frames, err := video.Frames(ctx)
	return ofSeries(Frames, frames), err
}

// makeSound gives a silent video no code and no error.
func makeSound(ctx context.Context, file *scan.File) (Made, error) {
	heard, err := file.Sound(ctx)
	if err != nil {
		return Made{}, err
	}
	made := ofSeries(Sound, heard.Encode())
	switch {
	case made.Records == nil && scan.IsSound(file.MediaType()):
		return made, scan.ErrPlainSound
	case made.Records != nil && heard.Tracks > 1:
		made.Caution = fmt.Sprintf("has %d sound tracks. Its sound codes describe track %d, which most players play. "+
			"Readers who have another track are told that the sound differs", heard.Tracks, heard.Track)
	}
	return made, nil
}

func ofSeries(family Family, parts [][]byte) (made Made) {
	for _, named := range attachment.Series(string(family), parts) {
		made.Records = append(made.Records, Record{Name: named.Name, Data: named.Data})
	}
	return made
}
