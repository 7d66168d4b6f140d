package kv_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/kv"
)

const benchKeys = 100_000

func benchKey(i int) string { return fmt.Sprintf("registry/pods/%09d", i*7919%benchKeys) }

// filled returns a state with many keys, and a command that puts each of them.
func filled(b testing.TB) (*kv.State, []string) {
	s, commands := kv.NewState(), make([]string, benchKeys)
	value := strings.Repeat("v", 100)
	for i := range commands {
		commands[i] = kv.Command{Do: &kv.Txn{Then: []kv.Op{kv.Put(benchKey(i), value)}}}.Encode()
		require.NoError(b, decoded(b, s.Apply(0, commands[i])).Err())
	}
	return s, commands
}

func BenchmarkPut(b *testing.B) {
	s, commands := filled(b)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		s.Apply(0, commands[i%benchKeys])
	}
}

// BenchmarkPutDuringSnapshots has a snapshot begin with each 10,000th put, which
// then have to copy what they change.
func BenchmarkPutDuringSnapshots(b *testing.B) {
	s, commands := filled(b)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if i%10_000 == 0 {
			s.Snapshot()
		}
		s.Apply(0, commands[i%benchKeys])
	}
}

func BenchmarkGet(b *testing.B) {
	s, _ := filled(b)
	keys := make([]string, benchKeys)
	for i := range keys {
		keys[i] = benchKey(i)
	}
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		s.Get(kv.Get(kv.Span{Key: keys[i%benchKeys]}))
	}
}

func BenchmarkRange100(b *testing.B) {
	s, _ := filled(b)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		at := i * 7919 % (benchKeys - 100)
		s.Query(kv.Get(kv.Span{fmt.Sprintf("registry/pods/%09d", at), fmt.Sprintf("registry/pods/%09d", at+100)}).Question())
	}
}

func BenchmarkCompareAndSet(b *testing.B) {
	s := kv.NewState()
	b.ReportAllocs()
	for b.Loop() {
		c := kv.Command{Do: &kv.Txn{If: []kv.Condition{kv.Unchanged("key", s.Revision())}, Then: []kv.Op{kv.Put("key", "value")}}}
		if s.Revision() == 1 {
			c.Do.(*kv.Txn).If = nil
		}
		s.Apply(0, c.Encode())
	}
}
