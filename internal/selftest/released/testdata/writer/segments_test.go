package released

// This file must use only the API that all releases since 234cdcbd have.
// TestLogSegments checks that the logs are in the intended states.

import (
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

func writeSegments(t *testing.T) {
	each(t, []fixture{{name: "segments-stopped"}}, writeStoppedLog)
	each(t, []fixture{{name: "segments-recycled"}}, writeRecycledLog)
	each(t, []fixture{{name: "segments-unfinished"}}, writeUnfinishedLog)
	each(t, []fixture{{name: "segments-default"}}, writeDefaultLog)
}

// growUntil writes until a condition holds for the files of the idle log.
func (n loneNode) growUntil(word string, done func() bool) {
	for i := 0; !done(); i++ {
		require.Less(n.e, i, 1000, "the log does not reach the intended state")
		n.grow(word, 5<<10)
		settle()
	}
}

// finish writes the last command, and saves the journal.
func (n loneNode) finish() {
	must(n.Do(n.e.ctx(), lastCommand))
	n.e.save(n.e.name+".txt", n.text())
	synctest.Wait()
}

func (e *env) spares() int { return len(e.logFiles("*.spare")) }

// fillAndCompact leaves two spare files, which are full of staleWord.
func fillAndCompact(e *env) {
	e.snapshotBytes = snapshotNever
	e.runLoneNode(func(n loneNode) {
		n.growUntil(staleWord, func() bool { return len(e.segments(1)) == 4 })
	})
	e.snapshotBytes = snapshotOften
	e.runLoneNode(func(n loneNode) {
		n.growUntil(staleWord, func() bool { return e.spares() == 2 })
	})
	e.snapshotBytes = snapshotNever
}

func writeStoppedLog(e *env) {
	fillAndCompact(e)
	e.runLoneNode(func(n loneNode) {
		n.growUntil(liveWord, func() bool { return e.spares() == 1 })
		n.finish()
	})
	e.saveDirectories()
}

func writeRecycledLog(e *env) {
	fillAndCompact(e)
	e.runLoneNode(func(n loneNode) {
		// The two spare files become the current segment and the prepared one.
		n.growUntil(liveWord, func() bool { return e.spares() == 0 })
		n.finish()
		e.saveDirectories() // what a killed process leaves
	})
}

// writeUnfinishedLog uses a simulated disk, which can stall the next segment.
func writeUnfinishedLog(e *env) {
	d := disktest.New(1)
	e.disks = map[machine.NodeID]disk.Folder{1: d.Folder()}
	e.snapshotBytes = snapshotNever
	e.segmentBytes = 1 << 20
	e.runLoneNode(func(n loneNode) {
		settle()
		stalled := d.Stall("new")
		defer d.Resume()
		n.growUntil(liveWord, func() bool {
			select {
			case <-stalled:
				return true
			default:
				return false
			}
		})
		n.finish()
		copyFolder(e, must(disk.OS(e.config(1).Dir)), d.Folder())
	})
	e.saveDirectories()
}

func writeDefaultLog(e *env) {
	e.segmentBytes = 0
	e.runLoneNode(func(n loneNode) {
		for range 10 {
			n.grow(liveWord, 5<<10)
		}
		n.finish()
		e.saveDirectories() // what a killed process leaves
	})
}
