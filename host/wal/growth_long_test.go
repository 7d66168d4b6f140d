//go:build extended

package wal

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

// A log goes through each step of growth: larger segments, one that is outgrown,
// its reuse on a full disk, and a spare of the full size. A fault strikes before
// each disk operation in turn.
func TestAFaultAtEachStepOfGrowthLosesNothing(t *testing.T) {
	for name, fault := range map[string]func(*disktest.Disk){
		"power loss":  (*disktest.Disk).Crash,
		"kill":        (*disktest.Disk).Kill,
		"failed sync": func(d *disktest.Disk) { d.FailSync("*") },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				operation := int64(1)
				for growWithFault(t, operation, fault) {
					operation++
				}
				require.Greater(t, operation, int64(100))
			})
		})
	}
}

// growWithFault reports whether the log has reached the operation.
func growWithFault(t *testing.T, operation int64, fault func(*disktest.Disk)) bool {
	n := &node{t: t, disk: disktest.New(uint64(operation)), firstBytes: kib, segmentBytes: 8 * kib}
	var done atomic.Int64
	l, err := open(hookedFolder{n.disk.Folder(), func() {
		if done.Add(1) == operation {
			fault(n.disk)
		}
	}}, n.options(), n.firstBytes)
	if err == nil {
		appendThroughGrowth(l, n.disk)
		_ = l.Close()
	}
	struck := done.Load() >= operation
	if !struck {
		require.Equal(t, 8*kib, int(l.segments[0].nominal), "the run has reached the full size")
	}

	r := &crashRun{t: t, acked: int(n.acked)}
	when := fmt.Sprint("after a fault at operation ", operation)
	for _, end := range []func(){n.disk.Kill, n.disk.Crash} {
		end()
		n.disk.Limit(0)
		n.start()
		require.False(t, n.log.Stats().Corrupt, when)
		r.acked = r.check(replay(t, n.log, 1), when)
		r.acked++
		n.append(fmt.Sprint(r.acked, strings.Repeat(".", 3000)))
		require.Equal(t, machine.Seq(1), n.acked, when)
		n.disk.Kill()
		_ = n.log.Close()
	}
	return struck
}

func appendThroughGrowth(l *Log, d *disktest.Disk) {
	for i := 1; i <= 32; i++ {
		synctest.Wait()
		switch i {
		case 1:
			d.Limit(d.Used())
		case 4:
			d.Limit(0)
		}
		record := texts(fmt.Sprint(i, strings.Repeat(".", min(150*i, 1500))))
		l.Append(1, machine.Seq(i), record)
		if i%3 == 0 {
			synctest.Wait()
			l.Replace(1, record)
		}
	}
}
