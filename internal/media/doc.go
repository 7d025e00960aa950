// Package media makes the content codes of files. It decodes the common picture formats itself, and
// has ffmpeg and libheif read videos and other pictures. All its functions are safe for concurrent
// use.
//
// The packages below it lead from a picture, a video or a recording to the statements about the file
// that it is a copy of. api/pages/js takes the same steps in a browser.
//
// # From the file to its codes
//
// [mirnode/internal/media/mediatype] tells what a file is. [mirnode/internal/media/likeness/scan] then decodes it
// once, and makes all the codes that a signer publishes or a reader sends. Files stay with their owners, so a node
// handles only codes.
//
// A picture is read by [mirnode/internal/media/picture] into grey values, and
// [mirnode/internal/media/extent] says whether those show the whole file. [mirnode/internal/media/likeness] makes
// the content codes of the picture and of its crops. If the signer agrees, [mirnode/internal/media/detail] adds a
// code that shows where a copy was changed, and [mirnode/internal/media/keypoint] adds points that survive a crop.
//
// A video is read by ffmpeg, which [mirnode/internal/media/convert] runs. Package likeness makes the content codes
// of its frames, and [mirnode/internal/media/footage] the detail codes of six of them.
//
// A recording's sound is also read by ffmpeg, and coded by [mirnode/internal/media/sound].
//
// Keypoints, detailed frames and sound are published as a statement's attachments, which
// [mirnode/internal/media/attachment] names.
//
// # From the codes to the match
//
//  1. A node finds the published content codes that are near the reader's ([mirnode/internal/base/hamming]), and
//     package likeness grades each such match. The node also finds the warnings whose keypoints or sound have words
//     in common with the reader's.
//  2. The reader's device compares its own file with each match's detail code, frames or sound. The package that
//     has made a code also compares it.
//  3. [mirnode/internal/reading/position] decides from these outcomes what the reader is told.
//
// If nothing is on record, [mirnode/internal/media/labels] reports what the file says about itself.
package media
