package wal

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/machine"
)

func TestAReplacementCoversWhatWasAppendedWhenItBegan(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		n.log.BeginReplace(1) // never finished
		n.append("b")
		n.restart(func() { require.NoError(t, n.log.Close()) })
		n.has("a", "b")

		superseded := n.log.BeginReplace(1)
		finish := n.log.BeginReplace(1)
		n.append("c")
		require.Equal(t, machine.Seq(1), n.acked)
		finish(texts("ab"))
		superseded(texts("wrong"))
		synctest.Wait()
		n.restart(n.disk.Crash)
		n.has("ab", "c")
	})
}

// counted is a record that counts how often it is encoded.
type counted struct {
	text
	encodings *int
}

func (c counted) AppendTo(b []byte) []byte { *c.encodings++; return c.text.AppendTo(b) }

func TestAReplacementIsEncodedAsItIsWritten(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		encodings, records := 0, make([]machine.Record, 10)
		for i := range records {
			records[i] = counted{text(strings.Repeat("s", partBytes)), &encodings}
		}
		n.disk.Stall("*.wal")
		n.log.BeginReplace(1)(records)
		synctest.Wait()
		require.LessOrEqual(t, encodings, 1)

		go func() { _ = n.log.Close() }()
		synctest.Wait()
		n.disk.Resume()
		n.restart(synctest.Wait)
		require.LessOrEqual(t, encodings, 1, "Close does not wait for the rest")
		n.has("a")
	})
}

// The log may be idle afterwards, so it cannot wait for its next segment.
func TestASlowSummaryIsFollowedByAnother(t *testing.T) {
	scenario(t, func(n *node) {
		n.append("a")
		finish := n.log.BeginReplace(1)
		for range 30 {
			n.append(strings.Repeat("b", 1000))
		}
		require.Empty(t, n.asked, "a summary is in progress")

		finish(texts("a"))
		synctest.Wait()
		require.Equal(t, []uint64{1}, n.asked, "the records since its beginning pin their segments")

		n.log.BeginReplace(1)(texts("ab"))
		synctest.Wait()
		require.Equal(t, []uint64{1}, n.asked, "a prompt summary is the last")
		require.LessOrEqual(t, n.log.Stats().Segments, 2)
	})
}
