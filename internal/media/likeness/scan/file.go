package scan

import (
	"context"
	"errors"
	"fmt"
	"image"
	"os"

	"mirnode/internal/media"
	"mirnode/internal/media/convert"
	"mirnode/internal/media/detail"
	"mirnode/internal/media/keypoint"
	"mirnode/internal/media/likeness"
	"mirnode/internal/media/picture"
	"mirnode/iscc"
)

// PDF is the media type of the documents whose first page is treated as their picture.
const PDF = "application/pdf"

// Has reports whether files of a media type can have codes: pictures, videos and PDFs.
func Has(mediaType string) bool { return media.Has(mediaType) || mediaType == PDF }

// File makes the codes of one file. It decodes the file once, on first use, and then holds a megabyte
// or two of grey values, or a [Video]. It is not safe for concurrent use.
//
// The errors of its methods say why the file cannot be read and what the user can do. They are
// media.ErrOther if this kind of file never has what was asked for.
type File struct {
	// OnLongVideo, unless it is nil, is called before decoding a video that is too long for its frames to
	// be compared. Such a video still gets content codes, which can take many minutes.
	OnLongVideo func()

	source

	picture picture.Picture
	err     error // why the picture cannot be decoded

	// The picture's codes are kept once they are computed.
	own    iscc.Code
	crops  *Codes
	detail []byte

	recording *convert.Recording // see tracks
	video     *Video
	videoErr  error
}

// source is what a [File] knows without reading anything.
type source struct {
	name, path, mediaType string
	spoolErr              error // why the content of a pipe could not be kept
}

// NewFile describes a regular file with a media type like image/jpeg. It reads nothing yet.
func NewFile(path, mediaType string) *File {
	return &File{source: source{name: path, path: path, mediaType: mediaType}}
}

// Name returns what messages call the file.
func (f *File) Name() string { return f.name }

// Path returns where the file can be read. For a pipe, that is its temporary copy.
func (f *File) Path() string { return f.path }

// MediaType returns the type that [NewFile] was given.
func (f *File) MediaType() string { return f.mediaType }

// CheckRegular returns an error unless the file can be read again, for which a pipe needs a [Spool].
func (f *File) CheckRegular() error {
	if f.spoolErr != nil {
		return fmt.Errorf("it comes from a pipe, and cannot be kept in a temporary file (%w)", f.spoolErr)
	}
	if info, err := os.Stat(f.path); err != nil || !info.Mode().IsRegular() {
		return errors.New("it comes from a pipe: name the file instead")
	}
	return nil
}

// Forget frees what was decoded, since one command can name thousands of files.
func (f *File) Forget() { *f = File{OnLongVideo: f.OnLongVideo, source: f.source} }

// decode fills in f.picture, unless that was tried before.
func (f *File) decode(ctx context.Context) error {
	switch {
	case f.picture.Whole != nil || f.err != nil:
	case !Has(f.mediaType) || media.IsVideo(f.mediaType):
		f.err = media.ErrOther
	case f.mediaType == PDF:
		f.picture, f.err = picture.ReadFirstPage(ctx, f.path)
	default:
		f.picture, f.err = picture.ReadReduced(ctx, f.path)
	}
	return f.err
}

// Picture returns the picture upright and with its border, as [picture.ReadReduced] does. The caller
// must not change it. A video has none.
func (f *File) Picture(ctx context.Context) (*image.Gray, error) {
	err := f.decode(ctx)
	return f.picture.Whole, err
}

// Code returns the file's own content code, or likeness.ErrBlank. For a large picture, it can differ
// from the exact code of media.Code by a few bits. After convert.ErrNoSignature, a video still has all its
// other codes.
func (f *File) Code(ctx context.Context) (iscc.Code, error) {
	if media.IsVideo(f.mediaType) {
		video, err := f.Video(ctx)
		if err != nil {
			return iscc.Code{}, err
		}
		if video.code.Bits == 0 {
			return iscc.Code{}, convert.ErrNoSignature
		}
		return video.code, nil
	}
	if err := f.decode(ctx); err != nil {
		return iscc.Code{}, err
	}
	if f.own.Bits == 0 {
		f.own = likeness.OwnCode(f.picture.Cropped)
	}
	if f.own.Blank() {
		return iscc.Code{}, likeness.ErrBlank
	}
	return f.own, nil
}

// Publish returns the further codes that a signer publishes.
func (f *File) Publish(ctx context.Context) (Codes, error) {
	if !media.IsVideo(f.mediaType) {
		if err := f.decode(ctx); err != nil {
			return Codes{}, err
		}
		if f.crops == nil {
			f.crops = new(f.published(likeness.Crops(f.picture.Cropped)))
		}
		return *f.crops, nil
	}
	video, err := f.Video(ctx)
	if err != nil {
		return Codes{}, err
	}
	return video.published(), nil
}

// Ask returns the further codes that a reader looks up.
func (f *File) Ask(ctx context.Context) (Codes, error) {
	if !media.IsVideo(f.mediaType) {
		if err := f.decode(ctx); err != nil {
			return Codes{}, err
		}
		return f.asked(likeness.OwnCode(f.picture.Cropped), likeness.Views(f.picture.Cropped)), nil
	}
	video, err := f.Video(ctx)
	if err != nil {
		return Codes{}, err
	}
	return video.asked(), nil
}

// All returns what Code, Publish and Ask return, in less time and without a video's other framings. A
// picture with too little detail is no error here: its own code is blank. That of a video has no bits if
// ffmpeg cannot make it.
func (f *File) All(ctx context.Context) (own iscc.Code, published, asked Codes, err error) {
	if !media.IsVideo(f.mediaType) {
		if err := f.decode(ctx); err != nil {
			return own, published, asked, err
		}
		code, crops, views := likeness.AllCodes(f.picture.Cropped)
		f.own = code
		f.crops = new(f.published(crops))
		return code, *f.crops, f.asked(code, views), nil
	}
	video, err := f.Video(ctx)
	if err != nil {
		return own, published, asked, err
	}
	return video.code, video.published(), askedOf(&video.film), nil
}

// Detail returns the picture's detail code. A video has none.
func (f *File) Detail(ctx context.Context) ([]byte, error) {
	if err := f.decode(ctx); err != nil {
		return nil, err
	}
	var err error
	if f.detail == nil {
		f.detail, err = detail.Encode(f.picture.Whole)
	}
	return f.detail, err
}

// Keypoints returns the keypoints that a signer publishes after the detail code. It returns nil if the
// picture has too few, or if [File.Picture] fails.
func (f *File) Keypoints(ctx context.Context) []byte {
	if f.decode(ctx) != nil {
		return nil
	}
	return keypoint.Encode(f.picture.Whole)
}

// published returns a signer's codes for the decoded picture, given its crops.
func (f *File) published(crops []iscc.Code) Codes {
	if len(crops) == 0 {
		return Codes{Document: true, List: likeness.DocumentCrops(f.picture.Whole)}
	}
	return Codes{List: crops}
}

// asked returns a reader's codes for the decoded picture, given its own code and its views.
func (f *File) asked(own iscc.Code, views []iscc.Code) Codes {
	return Codes{List: likeness.AppendDocumentViews(views, own, f.picture.Whole)}
}
