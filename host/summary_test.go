package host_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

type line string

func (l line) AppendTo(b []byte) []byte { return append(b, l...) }
func (l line) String() string           { return string(l) }

type compaction struct{ line }

func (compaction) Compacts() {}

// diary is a protocol whose machine stores each request and then replies. Its
// summaries wait for release, like those of a large state.
type diary struct {
	keeper           bool
	started, release chan struct{}
}

func (d diary) Empty(machine.NodeID) machine.Durable {
	if d.keeper {
		return &keptLines{lines{diary: d}}
	}
	return &lines{diary: d}
}

func (diary) Recover(machine.NodeID, machine.Durable, *machine.Output) machine.Machine {
	return &diarist{}
}
func (diary) DecodeMessage(b []byte) (machine.Message, error) { return line(b), nil }
func (diary) DecodeRecord(b []byte) (machine.Record, error)   { return line(b), nil }

type diarist struct{ machine.Journal }

func (d *diarist) Clone() machine.Machine { return new(*d) }

func (d *diarist) Step(in machine.Input, out *machine.Output) {
	if r, ok := machine.Value(in).(machine.Request); ok {
		out.Persist(d.Next(), r.Op)
		out.Reply(r.ID, r.Op, out.Seq)
	}
}

type lines struct {
	diary
	all []machine.Record
}

func (l *lines) Add(r machine.Record) error { l.all = append(l.all, r); return nil }
func (l *lines) Clone() machine.Durable     { return &lines{l.diary, slices.Clip(l.all)} }
func (l *lines) AppendTo(b []byte) []byte   { return fmt.Append(b, l.all) }

func (l *lines) Records() []machine.Record {
	l.started <- struct{}{}
	<-l.release
	return slices.Clone(l.all)
}

type keptLines struct{ lines }

func (*keptLines) Blobs() []machine.Blob { return nil }

func TestAGroupServesWhileItsSummaryIsMade(t *testing.T) {
	for _, keeper := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			d, protocol := disktest.New(1), diary{keeper, make(chan struct{}, 100), make(chan struct{})}
			open := func() (*host.Host, *host.Group) {
				h, err := host.Open(host.Config{ID: 1, Cluster: "test", Folder: d.Folder(), SegmentBytes: 4096})
				require.NoError(t, err)
				g, err := h.Recover(host.GroupConfig{ID: 1, Protocol: protocol, Codec: protocol})
				require.NoError(t, err)
				return h, g
			}
			h, g := open()
			app := newTold()
			require.NoError(t, g.Start(app))
			var want []machine.Record
			write := func(n int) {
				for range n {
					want = append(want, line(fmt.Sprint(len(want), strings.Repeat(".", 1000))))
					g.Request(1, want[len(want)-1])
					synctest.Wait()
				}
			}
			write(20)
			assert.Len(t, protocol.started, 1)
			assert.Len(t, app.replies, 20, "requests are served during the summary")
			want = append(want, compaction{"compacted"})
			g.Request(1, want[len(want)-1])
			time.Sleep(12 * time.Second)
			assert.Len(t, protocol.started, 1, "an unfinished summary is not begun again")
			close(protocol.release)
			write(35)
			assert.Len(t, protocol.started, 2, "the second summary has the records of that time")
			require.NoError(t, h.Close())

			h, g = open()
			require.Equal(t, fmt.Sprint(want), string(g.Storage().AppendTo(nil)))
			require.NoError(t, h.Close())
		})
	}
}
