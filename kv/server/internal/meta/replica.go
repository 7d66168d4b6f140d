package meta

import (
	"bufio"
	"crypto/sha256"
	"encoding/binary"
	"fmt"
	"io"
	"strings"
	"sync/atomic"
)

// Version is the application version that shows that a member knows the table's command.
// Version 1 does not, because a store without the table has that too.
const Version = 2

// swapTag begins the command that changes the table. The hash of the expected
// table follows, and then the changes. No command of package kv begins with it.
const swapTag = "\x7f"

// Results of the commands that [Replica.Apply] handles. No result of package kv
// is equal to one of them.
const (
	// Swapped means that the table was changed.
	Swapped = "\xffswapped"
	// Stale means that the command was based on another state of the table. The
	// command had no effect.
	Stale = "\xffstale"
	// Invalid means that the command is malformed or would exceed MaxBytes.
	Invalid = "\xffinvalid"
)

// Swap returns the command that makes changes if the table still equals t.
func (t *Table) Swap(changes Changes) string {
	return string(appendEntries(append([]byte(swapTag), t.hash[:]...), changes))
}

// IsSwap reports whether a command has the form of a result of [Table.Swap].
func IsSwap(command string) bool {
	return strings.HasPrefix(command, swapTag) && len(command) >= len(swapTag)+sha256.Size
}

// Replica holds a node's copy of the table. An application passes its commands,
// snapshots and restores through it. Only Table and Watch are safe for
// concurrent use.
//
// An application with state on disk stores Table().Encode() in the transaction
// of the commands that changed it, and calls Set when it opens its database.
type Replica struct {
	current atomic.Pointer[generation]
	redact  atomic.Pointer[func(*Table) *Table]
}

type generation struct {
	table    *Table
	replaced chan struct{}
}

// NewReplica returns a replica with an empty table.
func NewReplica() *Replica {
	r := &Replica{}
	r.Set(&Table{})
	return r
}

// Table returns the local table, which may be stale. It returns the same
// pointer until the table changes.
func (r *Replica) Table() *Table { return r.current.Load().table }

// Watch returns the local table and a channel that is closed when the table is
// replaced.
func (r *Replica) Watch() (*Table, <-chan struct{}) {
	g := r.current.Load()
	return g.table, g.replaced
}

// Set replaces the table.
func (r *Replica) Set(t *Table) {
	if old := r.current.Swap(&generation{t, make(chan struct{})}); old != nil {
		close(old.replaced)
	}
}

// Apply must see every command first. If handled is false, the command belongs
// to the key-value store.
func (r *Replica) Apply(command string) (result string, handled bool) {
	t := r.Table()
	if !IsSwap(command) {
		if t.fences(command) {
			return Stale, true
		}
		return "", false
	}
	rest, expected := strings.CutPrefix(command[len(swapTag):], string(t.hash[:]))
	if !expected {
		return Stale, true
	}
	entries, err := readEntries([]byte(rest))
	if err != nil {
		return Invalid, true
	}
	changes := Changes{}
	for _, e := range entries {
		changes[e.key] = e.value
	}
	if t, err = t.With(changes); err != nil {
		return Invalid, true
	}
	r.Set(t)
	return Swapped, true
}

// snapshotFormat begins the snapshot of a store whose table is not empty. The
// table's length follows in 4 bytes, then the table, then the store's snapshot.
const snapshotFormat = "tenet kv, metadata 1\n"

// Header returns what precedes the store's bytes in a snapshot. For an empty
// table it is "", so that earlier versions can read the snapshot.
func (t *Table) Header() string {
	if t.encoded == "" {
		return ""
	}
	return string(binary.BigEndian.AppendUint32([]byte(snapshotFormat), uint32(len(t.encoded)))) + t.encoded
}

// ReadHeader reads the table at the start of a snapshot, and returns the rest.
func ReadHeader(snapshot io.Reader) (t *Table, store io.Reader, err error) {
	in := bufio.NewReaderSize(snapshot, 1<<16)
	head, err := in.Peek(len(snapshotFormat) + 4)
	if err != nil && err != io.EOF { //nolint:errorlint // an error that wraps it means truncation
		return nil, nil, err
	}
	if err != nil || !strings.HasPrefix(string(head), snapshotFormat) {
		return &Table{}, in, nil
	}
	size := binary.BigEndian.Uint32(head[len(snapshotFormat):])
	if size > MaxBytes {
		return nil, nil, fmt.Errorf("the snapshot's metadata table has %d bytes, expected at most %d", size, MaxBytes)
	}
	whole := make([]byte, len(head)+int(size))
	if _, err := io.ReadFull(in, whole); err != nil {
		return nil, nil, fmt.Errorf("read the snapshot's metadata table: %w", err)
	}
	t, err = Decode(string(whole[len(head):]))
	return t, in, err
}

// Snapshot adds the current table to a snapshot of the store. Closing the
// result closes the store's snapshot.
func (r *Replica) Snapshot(store io.WriterTo) io.WriterTo {
	if redact := r.redact.Load(); redact != nil {
		return snapshot{(*redact)(r.Table()), store}
	}
	return snapshot{r.Table(), store}
}

// Redact makes Snapshot write another table, until it is called with nil.
func (r *Replica) Redact(redact func(*Table) *Table) {
	if redact == nil {
		r.redact.Store(nil)
		return
	}
	r.redact.Store(&redact)
}

type snapshot struct {
	table *Table
	store io.WriterTo
}

func (s snapshot) WriteTo(w io.Writer) (int64, error) {
	header, err := strings.NewReader(s.table.Header()).WriteTo(w)
	if err != nil {
		return header, err
	}
	rest, err := s.store.WriteTo(w)
	return header + rest, err
}

func (s snapshot) Close() error {
	if closer, is := s.store.(io.Closer); is {
		return closer.Close()
	}
	return nil
}

// Restore restores the table from a snapshot, and the store with restore. The
// table changes first, so that no reader sees new keys with old permissions.
func (r *Replica) Restore(snapshot io.Reader, restore func(io.Reader) error) error {
	t, store, err := ReadHeader(snapshot)
	if err != nil {
		return err
	}
	r.Set(t)
	return restore(store)
}
