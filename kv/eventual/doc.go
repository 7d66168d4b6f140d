// Package eventual is a key-value store without a leader, after Dynamo (DeCandia
// et al., 2007), as a pure machine. Package group runs it on a host.
//
// Each key has N owners. A write waits for W of them and a read for R. Writes
// that do not know of each other leave siblings, which a read returns together
// with a context. A write with that context replaces them.
//
// # Dots and tombstones
//
// A node counts its writes in each partition, and a write is named by that node
// and count: its dot. An entry is a dotted version vector set (Almeida et al.,
// 2014): the siblings, and the writes that are known. A write that is known and is
// not a sibling was replaced.
//
// A partition covers the writes whose effect it has, whatever their keys. Entries
// need not name these, and a tombstone that names no others is removed
// (Gonçalves et al., "DottedDB: Anti-Entropy without Merkle Trees, Deletes without
// Tombstones", 2017). The node forgets nothing by that: a late copy of a deleted
// value has a dot that is covered, and a later write has one that is not.
//
// # Sweeps
//
// One mechanism moves data in the background: a [Sweep] through the Merkle tree of
// a partition. It is anti-entropy between owners, it hands hints and the data of a
// former owner to the owners, and it fills a new owner.
//
// # Files, in reading order
//
//   - dots.go, entry.go: sets of writes, siblings, and how they merge;
//   - sum.go, tree.go: the Merkle tree that holds a partition;
//   - config.go, op.go, message.go, storage.go: settings, requests, messages,
//     records;
//   - node.go: the machine; quorum.go: reads, writes, read repair, hints;
//   - sweep.go: anti-entropy; move.go: handoff and joining; ring.go: other nodes;
//   - congestion.go: links that are full;
//   - encode.go, decode.go: bytes.
//
// The specification is spec/eventual/Eventual.tla, and docs/eventual.md says what
// the store promises. All data are in memory. A node that has lost its storage
// must come back under another number.
package eventual
