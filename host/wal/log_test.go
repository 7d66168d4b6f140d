package wal

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/machine"
)

type text string

func (t text) AppendTo(b []byte) []byte { return append(b, t...) }
func (t text) String() string           { return string(t) }

func texts(t ...string) []machine.Record {
	var records []machine.Record
	for _, s := range t {
		records = append(records, text(s))
	}
	return records
}

func replay(t testing.TB, l *Log, group uint64) []string {
	var found []string
	require.NoError(t, l.Replay(group, func(b []byte) error { found = append(found, string(b)); return nil }))
	return found
}

// slowFile pauses after each sync.
type slowFile struct{ disk.File }

func (f slowFile) Sync() error {
	defer time.Sleep(2 * time.Second) // of the bubble
	return f.File.Sync()
}

// The race detector checks this test. Each Replay runs after a sync, and before
// the log's goroutine takes a lock again.
func TestReplayRunsWhileAnotherGroupAppends(t *testing.T) {
	for _, size := range []int{1, 9000} { // the second makes its segment grow
		scenario(t, func(n *node) {
			n.append("a")
			n.restart(n.disk.Kill)
			synctest.Wait()
			for _, s := range slices.Concat(n.log.segments, n.log.pool.ready) {
				s.whole = slowFile{s.whole}
			}
			n.log.Append(2, 1, texts(strings.Repeat("b", size)))
			for range 10 {
				time.Sleep(time.Second)
				n.has("a")
				time.Sleep(time.Second)
			}
			synctest.Wait()
			require.Equal(t, machine.Seq(1), n.acked)
		})
	}
}

func TestOnTheRealDisk(t *testing.T) {
	folder, err := disk.OS(t.TempDir())
	require.NoError(t, err)
	durable := make(chan machine.Seq, 1000)
	o := Options{SegmentBytes: 8 << 10, Persisted: func(_ uint64, seq machine.Seq) { durable <- seq }}
	l, err := Open(folder, o)
	require.NoError(t, err)
	var want []string
	for i := range 1000 {
		r := fmt.Sprintf("record %d", i)
		want = append(want, r)
		l.Append(7, machine.Seq(i+1), texts(r))
		if i%10 == 0 {
			for seq := range durable {
				if seq == machine.Seq(i+1) {
					break
				}
			}
		}
		if i == 600 {
			l.Replace(7, texts("summary 1", "summary 2"))
			want = []string{"summary 1", "summary 2"}
		}
	}
	require.NoError(t, l.Close())
	l, err = Open(folder, o)
	require.NoError(t, err)
	require.Equal(t, []uint64{7}, l.Groups())
	require.Equal(t, want, replay(t, l, 7))
	require.NoError(t, l.Close())
}
