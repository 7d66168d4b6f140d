package etcdsnapshot

import (
	"encoding/binary"
	"hash/fnv"
	"io"
	"slices"
)

// This file writes version 2 of bbolt's file format from front to back, which
// bbolt itself cannot do. Two meta pages and a free list are followed by the
// nodes of B+trees, each after its children. A node is a header, a table of
// elements, and their keys and values, padded to whole pages.
const (
	boltMagic, boltVersion = 0xED0CDAED, 2

	pageBytes, elementBytes = 4096, 16
	freelistID, firstNodeID = 2, 3

	branchPage, leafPage, metaPage, freelistPage = 0x01, 0x02, 0x04, 0x10
	// bucketElement marks a value that refers to a bucket's tree.
	bucketElement = 0x01
)

var native = binary.NativeEndian

// nodeBytes is the size at which a node is full. Tests lower it.
var nodeBytes = 32 << 10

// pageWriter writes consecutive pages. After an error it writes no more.
type pageWriter struct {
	out  io.Writer
	next uint64 // page ID
	err  error
}

// write writes a node or another page, and returns its ID.
func (w *pageWriter) write(kind uint16, elements int, content []byte) uint64 {
	const headerBytes = 16
	id, pages := w.next, (headerBytes+len(content)+pageBytes-1)/pageBytes
	header := native.AppendUint16(native.AppendUint64(nil, id), kind)
	header = native.AppendUint32(native.AppendUint16(header, uint16(elements)), uint32(pages-1))
	for _, part := range [][]byte{header, content, make([]byte, pages*pageBytes-headerBytes-len(content))} {
		if w.err == nil {
			_, w.err = w.out.Write(part)
		}
	}
	w.next += uint64(pages)
	return id
}

// layout is what the first pages of a file state about the rest.
type layout struct{ root, pages uint64 }

// begin writes the pages before firstNodeID.
func (w *pageWriter) begin(l layout) {
	for transaction := range uint64(2) {
		b := appendUint32s(nil, boltMagic, boltVersion, pageBytes, 0)
		b = append(b, bucketValue(l.root)...)
		for _, field := range []uint64{freelistID, l.pages, transaction} {
			b = native.AppendUint64(b, field)
		}
		hash := fnv.New64a()
		hash.Write(b)
		w.write(metaPage, 0, native.AppendUint64(b, hash.Sum64()))
	}
	w.write(freelistPage, 0, nil)
}

// bucketValue encodes a bucket: its root node, and an unused sequence number.
func bucketValue(root uint64) []byte { return native.AppendUint64(native.AppendUint64(nil, root), 0) }

func appendUint32s(b []byte, fields ...uint32) []byte {
	for _, field := range fields {
		b = native.AppendUint32(b, field)
	}
	return b
}

// element is a key with its value in a leaf, or with its child in a branch.
type element struct {
	record
	child uint64
}

// tree writes a B+tree from elements in key order. It holds the unwritten
// elements of one level, and parent holds those of the next.
type tree struct {
	pages   *pageWriter
	branch  bool
	flags   uint32 // of a leaf's elements
	parent  *tree
	pending []element
	size    int // added since the last node
	buffer  []byte
}

// put retains key and value, and does not modify them.
func (t *tree) put(key, value []byte) error {
	t.add(element{record: record{key, value}})
	return t.pages.err
}

func (t *tree) add(e element) {
	const least = 2 // bbolt requires as many children of each branch, also of the last
	t.pending, t.size = append(t.pending, e), t.size+elementBytes+len(e.key)+len(e.value)
	if t.size >= nodeBytes && len(t.pending) >= 2*least {
		t.flush(len(t.pending) - least)
	}
}

// flush makes a node of the first n pending elements.
func (t *tree) flush(n int) {
	if t.parent == nil {
		t.parent = &tree{pages: t.pages, branch: true}
	}
	t.parent.add(element{record{key: t.pending[0].key}, t.writeNode(t.pending[:n])})
	t.pending, t.size = slices.Delete(t.pending, 0, n), 0
}

// finish writes the remaining nodes, and returns the ID of the root.
func (t *tree) finish() uint64 {
	if t.parent == nil {
		return t.writeNode(t.pending)
	}
	t.flush(len(t.pending))
	return t.parent.finish()
}

func (t *tree) writeNode(elements []element) uint64 {
	b, data := t.buffer[:0], len(elements)*elementBytes
	for _, e := range elements {
		offset := uint32(data - len(b)) // from the element to its key
		if t.branch {
			b = native.AppendUint64(appendUint32s(b, offset, uint32(len(e.key))), e.child)
		} else {
			b = appendUint32s(b, t.flags, offset, uint32(len(e.key)), uint32(len(e.value)))
		}
		data += len(e.key) + len(e.value)
	}
	for _, e := range elements {
		b = append(append(b, e.key...), e.value...)
	}
	t.buffer = b
	if t.branch {
		return t.pages.write(branchPage, len(elements), b)
	}
	return t.pages.write(leafPage, len(elements), b)
}
