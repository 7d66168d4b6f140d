//go:build proof

package lock

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
	"pgregory.net/rapid"

	"github.com/tenet-go/tenet/internal/wire"
)

// field is a value of a snapshot.
type field struct {
	kind   fieldKind
	number uint64
	text   string
}

type fieldKind int

const (
	numberField fieldKind = iota
	countField
	textField
)

// savedTable is a table as the proof of Restore expects Snapshot to write it.
type savedTable struct {
	fields  []field
	names   []string
	queueAt map[string]int
}

func save(table *Table) *savedTable {
	s := &savedTable{names: table.names(), queueAt: map[string]int{}}
	s.addNumbers(table.tick, table.last)
	s.addCount(len(table.sessions))
	for _, one := range table.sessions {
		isLast := uint64(0)
		if one.last {
			isLast = 1
		}
		s.addNumbers(one.id, one.ttl, one.renewed, isLast)
	}
	s.addCount(len(s.names))
	for _, name := range s.names {
		s.addText(name)
		s.queueAt[name] = len(s.fields)
		s.addRequests(table.locks[name].holding)
		s.addRequests(table.locks[name].waiting)
	}
	if table.origin != "" {
		s.addText(table.origin)
	}
	return s
}

func (s *savedTable) addNumbers(numbers ...uint64) {
	for _, n := range numbers {
		s.fields = append(s.fields, field{kind: numberField, number: n})
	}
}

func (s *savedTable) addCount(n int) {
	s.fields = append(s.fields, field{kind: countField, number: uint64(n)})
}

func (s *savedTable) addText(text string) {
	s.fields = append(s.fields, field{kind: textField, text: text})
}

func (s *savedTable) addRequests(requests []request) {
	s.addCount(len(requests))
	for _, r := range requests {
		s.addNumbers(r.session, r.number, r.limit, uint64(r.grant.Token), r.grant.Permit)
		s.addText(r.note)
	}
}

func (s *savedTable) encode() []byte {
	b := []byte(snapshotFormat)
	for _, f := range s.fields {
		if f.kind == textField {
			b = wire.AppendString(b, f.text)
		} else {
			b = wire.AppendUints(b, f.number)
		}
	}
	return b
}

// restore runs the theorem.
func (s *savedTable) restore(w *watcher) error {
	saved := fields{
		numbers: func(at int) uint64 { return s.fields[at].number },
		texts:   func(at int) string { return s.fields[at].text },
		queueAt: s.queueAt[w.name],
	}
	return restoresTable(NewTable(), bytes.NewReader(s.encode()), saved, w.name, w.holder)
}

// runRestore checks that Snapshot writes the fields that the theorem speaks of. It runs
// the theorem on them, and on copies in which one number has the value of another field.
func runRestore(t *testing.T, random *rand.Rand, table *Table, w *watcher) {
	s := save(table)
	require.Equal(t, written(t, table), s.encode())
	require.NoError(t, s.restore(w))
	for range 4 {
		corrupt := *s
		corrupt.fields = slices.Clone(s.fields)
		f := &corrupt.fields[random.IntN(len(s.fields))]
		if f.kind == numberField { // another count would move the later fields
			f.number = s.fields[random.IntN(len(s.fields))].number
			_ = corrupt.restore(w) // the theorem has claims for both results
		}
	}
}

// checkReader checks the assumed contracts of proof_fields.go, most of which only the
// verifier can execute.
func checkReader(t *rapid.T) {
	content := rapid.SliceOf(rapid.ByteRange(0, 3)).Draw(t, "content")
	prefix := rapid.SampledFrom([]string{snapshotFormat, ""}).Draw(t, "prefix")
	r, err := openSnapshot(strings.NewReader(prefix + string(content)))
	if prefix == "" {
		require.Error(t, err)
		return
	}
	require.NoError(t, err)
	reads := []func(){
		func() { r.Uvarint("a number") },
		func() { r.Bool("a Boolean") },
		func() { _ = r.String("a string") },
		func() { r.More() },
		func() {
			count := r.CountOf("a count", 1)
			require.True(t, 0 <= count && count <= len(content), "the count is %d", count)
		},
		func() {
			r.Fail("a failure")
			require.True(t, r.Failed())
		},
	}
	for _, read := range rapid.SliceOf(rapid.SampledFrom(reads)).Draw(t, "reads") {
		hadFailed := r.Failed()
		read()
		require.True(t, r.Failed() || !hadFailed, "a Reader keeps its error")
	}
	if r.Failed() {
		require.Error(t, r.End())
	}
}
