// Package wal is a write-ahead log that all groups of a host share: one write
// and one sync make the records durable that all of them have appended
// meanwhile.
//
// A group appends batches of records ([Log.Append]) and is told when they are
// durable. After a restart it reads them again ([Log.Replay]). When its old
// records keep too much of the log alive, it is asked for fewer records that
// add up to the same. These replace the old ones in one step ([Log.Replace]).
//
// # Format
//
// The log is a sequence of files, the segments, which are filled with zeros
// before they are used and recycled afterwards. A segment is a sequence of
// frames. Each frame is written and synced as a whole, while the next one
// fills. A frame has a checksum, its own position, and the position up to which
// the log was durable when it was written. So an invalid frame that a later one
// calls durable is corrupt, and the log does not open ([DamageError]).
//
// The last frame has no later one. It is therefore written twice under one
// sync. A small frame goes to both pages of the stage at the start of its
// segment, and is written in place later. Another frame is written in place and
// to one of two slots. If one of the two is valid, the frame is kept. If
// neither is, a crash tore both, the frame was never acknowledged, and it is
// dropped. A frame that is too large for a slot gets a mark there instead, with
// a second sync. Marks also name the oldest and newest segment, so that missing
// files are detected. docs/corruption.md has the details and the limits.
//
// # Files
//
//   - log.go: Log and what its users call;
//   - write.go: the log's goroutine, which writes frames and drops old segments;
//   - replace.go: summaries, which replace the records of a group;
//   - pool.go: preparing and recycling segments;
//   - recover.go, scan.go, recovered.go: opening a log, finding its end, replay;
//   - stage.go, mark.go: marks and copies, written and checked;
//   - segment.go, frame.go: the format;
//   - errors.go: the errors.
package wal
