// The signed frames of a video, as one bundle. The Go package internal/media/footage takes the same steps as
// the files in the folder footage, and explains them. Nothing here decodes a file.
export { revealedBy } from "./detail/reveal.js";
export { compare } from "./footage/compare.js";
export { encode } from "./footage/encode.js";
export { MAX_FRAMES, parseAll } from "./footage/frame.js";
export { Outline, PER_SECOND } from "./footage/outline.js";
