// Package checkpoint writes and reads the checkpoint of a search, for Tenet's
// own tests and model checker. It knows nothing of the contents.
//
// A checkpoint is one file. It is written under another name, synced and
// renamed, so that a crash at any moment leaves the old checkpoint or the new
// one. The file is a line of text and a sequence of frames:
//
//	length (4 bytes) | payload | CRC-32C of all lengths and payloads so far (4 bytes)
//
// Numbers are little-endian. An empty frame ends the file. A frame is verified
// before any of its bytes are returned.
package checkpoint
