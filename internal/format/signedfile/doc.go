// Package signedfile keeps, outside of the store's folder, the last checkpoint that this node signed
// of each of its logs. With it the node notices when the folder is restored from an older copy, or
// lost, and does not sign a second history.
//
// # Format
//
// Each log has two slots of 1,024 bytes. A slot is one line, which is filled up with spaces:
//
//	mir-signed CRC {"size":4,"root":"…","checkpoint":"…"}
//
// CRC is the CRC-32C of the JSON, as 8 hex digits. The checkpoint's first line names the log.
//
// The two slots are written in turn, in place, so a torn write destroys only the older of them.
// Nothing is synced before an answer: after a power cut the file may be a second behind the log, and
// it is never ahead of it.
package signedfile
