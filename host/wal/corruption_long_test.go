//go:build extended

package wal

import (
	"strings"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/harness/corrupt"
)

// longLegacyLog has the records "old" and "newer" in a segment each, and a
// prepared segment.
func longLegacyLog() corrupt.Image {
	image := legacyLog()
	end := at(1, int64(len(frames(append(entryOf(kindFirst, ""), entryOf(kindRecord, "old")...)))))
	frame := append(make([]byte, frameHeader), entryOf(kindRecord, "newer")...)
	copy(image[segmentName(2)][framesBegin:], seal(frame, 0, at(2, framesBegin), end))
	image[segmentName(3)] = append(encodeSegmentHeader(legacyVersion, 3, 0, 4096), make([]byte, 4096-segmentHeader)...)
	return image
}

// histories write logs, and return the acknowledged records of groups 1 and 2.
var histories = map[string]func(n *node) [2][]string{
	"one frame":  func(n *node) [2][]string { return [2][]string{n.fill(1)} },
	"two frames": func(n *node) [2][]string { return [2][]string{n.fill(600, 600)} },
	"a frame too large to copy": func(n *node) [2][]string {
		return [2][]string{n.fill(1, 4100)}
	},
	"a frame that empties the stage": func(n *node) [2][]string {
		n.widen()
		return [2][]string{n.fill(600, 3500)}
	},
	"a stage that is used again": func(n *node) [2][]string {
		n.widen()
		return [2][]string{n.fill(600, 3500, 1)}
	},
	"a new segment": func(n *node) [2][]string { return [2][]string{n.fill(3000, 3000, 700)} },
	"segments that grow": func(n *node) [2][]string {
		n.grow(1024, 4096)
		return [2][]string{n.fill(300, 1000, 1000)}
	},
	"an outgrown segment that is used again": func(n *node) [2][]string {
		n.grow(1024, 16<<10)
		n.fill(300)
		n.disk.Limit(n.disk.Used())
		n.fill(1000)
		n.log.Replace(1, texts("summary"))
		synctest.Wait()
		return [2][]string{append([]string{"summary"}, n.fill(350, 350)...)}
	},
	"an idle group in the oldest segment": func(n *node) [2][]string {
		n.fill(3000, 1000)
		n.log.Append(2, 1, texts("idle"))
		n.fill(3000)
		n.log.Replace(1, texts("summary"))
		return [2][]string{append([]string{"summary"}, n.fill(1, 1, 1)...), {"idle"}}
	},
	"a summary in a segment that has only staged frames": func(n *node) [2][]string {
		n.log.Append(2, 1, texts("idle"))
		n.fill(3000)
		summary := strings.Repeat("s", 1000)
		n.log.Replace(1, texts(summary))
		return [2][]string{{summary}, {"idle"}}
	},
	"a frame that was first acknowledged after a restart": func(n *node) [2][]string {
		n.disk.FailSync("*.wal")
		records := n.fill(600)
		n.restart(n.disk.Kill)
		return [2][]string{records}
	},
	"a legacy log": func(n *node) [2][]string {
		n.load(legacyLog())
		return [2][]string{{"old"}}
	},
	"a legacy log of several segments": func(n *node) [2][]string {
		n.load(longLegacyLog())
		return [2][]string{{"old", "newer"}}
	},
	"a legacy log that was continued": func(n *node) [2][]string {
		n.load(legacyLog())
		return [2][]string{append([]string{"old"}, n.fill(1, 600)...)}
	},
}

// After any one fault, the log has every acknowledged record or does not open.
func TestScenarioH41_CorruptionIsNeverSilent(t *testing.T) {
	stops := map[string]func(n *node){
		"close": func(n *node) { require.NoError(n.t, n.log.Close()) },
		"kill":  func(n *node) { n.disk.Kill() },
		"power loss during a write": func(n *node) {
			n.disk.Stall("*.wal")
			n.log.Append(3, 1, texts(strings.Repeat("u", 1200)))
			synctest.Wait()
			n.disk.Crash()
		},
	}
	for history, write := range histories {
		for how, stop := range stops {
			t.Run(history+"/"+how, func(t *testing.T) {
				scenario(t, func(n *node) {
					want := write(n)
					synctest.Wait()
					stop(n)
					_ = n.log.Close()
					checkFaults(t, n.image(), want)
				})
			})
		}
	}
}
