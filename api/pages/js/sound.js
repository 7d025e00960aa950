// Sound codes, as one bundle. The Go package internal/media/sound takes the same steps as the files in
// the folder sound, and explains them. Nothing here decodes a file.
export { toBase64url } from "./mir/bytes.js";
export { encode, isSteady, parse } from "./sound/code.js";
export { compare, inVideo } from "./sound/compare.js";
export { listen, RATE } from "./sound/listen.js";
export { askedMarks } from "./sound/marks.js";
