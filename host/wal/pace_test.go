package wal

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/machine"
)

// throttledFile writes 100 KB a second.
type throttledFile struct{ disk.File }

func (f throttledFile) WriteAt(b []byte, offset int64) (int, error) {
	time.Sleep(time.Duration(len(b)) * 10 * time.Microsecond)
	return f.File.WriteAt(b, offset)
}

func TestASummaryYieldsToAppendsOnASlowDisk(t *testing.T) {
	scenario(t, func(n *node) {
		n.segmentBytes = 2 << 20
		n.load(nil)
		n.append("a")
		s, durable := n.log.segments[0], make(chan struct{})
		s.whole, s.file = throttledFile{s.whole}, throttledFile{s.file}
		n.log.o.Persisted = func(uint64, machine.Seq) { durable <- struct{}{} }
		write := func(batches int) time.Duration {
			begun := time.Now()
			for range batches {
				n.log.Append(2, 1, texts(strings.Repeat("b", 5000)))
				<-durable
				time.Sleep(time.Millisecond) // the caller's round trip
			}
			return time.Since(begun)
		}
		replaced := func() bool {
			done, err := n.log.Replaced(1)
			require.NoError(t, err)
			return done
		}
		summary := slices.Repeat([]string{strings.Repeat("s", 500)}, 100)

		usual := write(10)
		n.log.BeginReplace(1)(texts(summary...))
		write(1)
		require.Less(t, write(10), usual*5/4)
		require.False(t, replaced())
		write(80)
		require.True(t, replaced(), "appends do not starve a summary")

		n.log.BeginReplace(1)(texts(summary...))
		time.Sleep(5 * time.Second)
		require.True(t, replaced(), "a summary needs no appends")

		n.log.Replace(1, texts(summary...))
		write(2)
		require.True(t, replaced(), "Replace is not paced")
		n.restart(n.disk.Crash)
		n.has(summary...)
	})
}

func TestPacingCostsBoundedSpace(t *testing.T) {
	const summary, appends = 1 << 30, 1 << 20
	var p pacer
	now, grown := time.Unix(1e9, 0), 0
	for written := 0; written < summary; now = now.Add(time.Second) {
		parts := p.quota(now, appends)
		p.record(now, now.Add(time.Second), appends, parts)
		written, grown = written+parts, grown+appends
	}
	require.LessOrEqual(t, grown, summary+maxDeferred)
}
