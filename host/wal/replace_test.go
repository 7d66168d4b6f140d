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

func TestALargeSummaryIsNotWorthRepeatingInEverySegment(t *testing.T) {
	const segment = 256 * kib
	for name, c := range map[string]struct {
		summary int
		// worthAt is the first segment in which another summary is worth writing.
		worthAt uint32
	}{
		"an eighth of a segment":     {summary: segment / 8, worthAt: 2},
		"three eighths of a segment": {summary: segment * 3 / 8, worthAt: 3},
	} {
		t.Run(name, func(t *testing.T) {
			scenario(t, func(n *node) {
				n.grow(segment, segment)
				n.append("a")
				n.log.Replace(1, texts(strings.Repeat("s", c.summary)))
				synctest.Wait()

				n.reach(c.worthAt - 1)
				require.False(t, n.log.Reclaimable(1))
				n.reach(c.worthAt)
				require.True(t, n.log.Reclaimable(1))
			})
		})
	}
}
