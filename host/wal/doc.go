// Package wal is the write-ahead log of package host, for protocol authors. All
// groups of a host share it, so one write and one sync commit the pending
// records of all groups.
//
// A group appends batches of records with [Log.Append], and is notified when
// they are durable. After a restart it reads them with [Log.Replay]. When its
// old records pin too many segments, the log requests a summary: fewer records
// that produce the same state. [Log.Replace] swaps them in atomically.
//
// # Format
//
// The log is a sequence of segment files, which are allocated before use and
// recycled afterwards. By default, the first ones are small: see
// [Options.SegmentBytes]. A segment is a sequence of frames. Each frame is written
// and synced as a whole, while the next one fills. It stores a checksum, its
// own position, and the position up to which the log was durable when it was
// written. An invalid frame below a later frame's durable position is therefore
// corrupt, and Open fails with a [DamageError].
//
// The last frame has no later one. It is therefore written twice under one
// sync. A small frame goes to both pages of the stage at the start of its
// segment, and is written in place later. Another frame is written in place and
// to one of two slots. If one of the two is valid, the frame is kept. If
// neither is, a crash tore both, the frame was never acknowledged, and it is
// dropped. A frame that is too large for a slot gets a mark there instead, with
// a second sync. Under load, so do most frames of over 16 KiB, unless syncs are
// slow. Marks also name the oldest and newest segment, so that missing files are
// detected. [docs/internals/wal.md] has the details and the limits.
//
// [docs/internals/wal.md]: https://github.com/tenet-go/tenet/blob/main/docs/internals/wal.md
package wal
