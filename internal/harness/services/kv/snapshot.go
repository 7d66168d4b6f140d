package kv

import (
	"bytes"
	"cmp"
	"io"
	"reflect"
	"time"

	"github.com/tenet-go/tenet/internal/harness/service"
	"github.com/tenet-go/tenet/kv"
)

// wrongSnapshot is the event that a snapshot does not restore the state that it was taken of.
type wrongSnapshot struct{ Got, Want, Err string }

// probeSnapshot takes a snapshot before some commands, and before each compaction,
// which rewrites the most. check restores it after the command.
func (r reporter) probeSnapshot(command string) (check func()) {
	c, _ := kv.DecodeCommand(command) // the workload reports what is malformed
	_, compacts := c.Do.(kv.Compact)
	var want *content
	r.View(func(s *kv.State) {
		if s.Usage().Total < 256<<10 && (compacts || r.p.Rand().IntN(64) == 0) {
			want = new(contentOf(s))
		}
	})
	if want == nil {
		return func() {}
	}
	snapshot := r.Service.Snapshot()
	return func() {
		var data bytes.Buffer
		restored := kv.NewState()
		_, err := snapshot.WriteTo(&data)
		err = cmp.Or(err, restored.Restore(&data))
		if got := contentOf(restored); err != nil || !reflect.DeepEqual(got, *want) {
			state, expected := showBoth(got, *want)
			r.p.Report(wrongSnapshot{state, expected, show(err)})
		}
	}
}

// Snapshot delays the writing, so that commands are applied meanwhile.
func (r reporter) Snapshot() io.WriterTo { return slowSnapshot{r.Service.Snapshot(), r.p} }

type slowSnapshot struct {
	io.WriterTo
	p *service.Process
}

func (s slowSnapshot) WriteTo(w io.Writer) (int64, error) {
	s.p.Sleep(s.p.Jitter(100 * time.Millisecond >> s.p.Rand().IntN(6)))
	return s.WriterTo.WriteTo(w)
}
