// Package meta is the server's replicated metadata table: a small map from
// string to string for member attributes, alarms, users and roles. The table is
// outside the key space, so a change creates no revision and no watch event.
package meta

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"fmt"
	"iter"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/tenet-go/tenet/internal/wire"
)

// MaxBytes limits the encoded size of a table.
const MaxBytes = 4 << 20

// ErrFull means that a change would make the table larger than MaxBytes.
var ErrFull = fmt.Errorf("the metadata table would exceed %d MiB: delete users, roles or permissions", MaxBytes>>20)

// Table is an immutable state of the table. The zero value is empty.
type Table struct {
	entries []entry // sorted by key
	encoded string
	hash    [sha256.Size]byte // of encoded, or zero if the table is empty
	// authGeneration is the value of FenceKey, which every request and command needs.
	authGeneration uint64
}

type entry struct{ key, value string }

// Changes maps keys to their new values. An empty value deletes the key.
type Changes map[string]string

func (t *Table) find(key string) (int, bool) {
	return slices.BinarySearchFunc(t.entries, key, func(e entry, key string) int { return cmp.Compare(e.key, key) })
}

// Get returns the value of a key, or "" if there is none.
func (t *Table) Get(key string) string {
	if i, found := t.find(key); found {
		return t.entries[i].value
	}
	return ""
}

// Under yields the entries whose keys begin with prefix, in key order. It
// removes the prefix from the keys.
func (t *Table) Under(prefix string) iter.Seq2[string, string] {
	return func(yield func(string, string) bool) {
		first, _ := t.find(prefix)
		for _, e := range t.entries[first:] {
			if rest, found := strings.CutPrefix(e.key, prefix); !found || !yield(rest, e.value) {
				return
			}
		}
	}
}

// With returns a copy of the table with changes, or ErrFull.
func (t *Table) With(changes Changes) (*Table, error) {
	all := maps.Collect(t.Under(""))
	maps.Copy(all, changes)
	maps.DeleteFunc(all, func(_, value string) bool { return value == "" })
	return Decode(string(appendEntries(nil, all)))
}

// Encode returns the table's canonical encoding. An empty table encodes to "".
func (t *Table) Encode() string { return t.encoded }

// Decode decodes the output of [Table.Encode].
func Decode(encoded string) (*Table, error) {
	if encoded == "" {
		return &Table{}, nil
	} else if len(encoded) > MaxBytes {
		return nil, ErrFull
	}
	b := []byte(encoded)
	entries, err := readEntries(b)
	if err == nil && slices.ContainsFunc(entries, func(e entry) bool { return e.value == "" }) {
		err = errors.New("a value is empty")
	}
	if err != nil {
		return nil, fmt.Errorf("decode the metadata table: %w", err)
	}
	t := &Table{entries: entries, encoded: encoded, hash: sha256.Sum256(b)}
	t.authGeneration, _ = strconv.ParseUint(t.Get(FenceKey), 10, 62) // 0 without the key
	return t, nil
}

func appendEntries(b []byte, all map[string]string) []byte {
	for _, key := range slices.Sorted(maps.Keys(all)) {
		b = wire.AppendString(wire.AppendString(b, key), all[key])
	}
	return b
}

func readEntries(b []byte) (entries []entry, err error) {
	r := wire.InPlace(b)
	for r.More() && !r.Failed() {
		e := entry{r.String("key"), r.String("value")}
		if n := len(entries); n > 0 && e.key <= entries[n-1].key {
			r.Fail("key %.100q is out of order", e.key)
		}
		entries = append(entries, e)
	}
	return entries, r.End()
}
