package summary

import (
	"testing"

	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"github.com/tenet-go/tenet/host/wal"
	"github.com/tenet-go/tenet/machine"
)

func TestMain(m *testing.M) { goleak.VerifyTestMain(m) }

// list is a storage whose summaries wait for release.
type list struct {
	machine.Durable
	records []machine.Record
	release chan struct{}
}

func (l *list) Add(r machine.Record) error {
	l.records = append(l.records, r)
	return nil
}

func (l *list) Records() []machine.Record {
	<-l.release
	return l.records
}

type fakeLog struct {
	segments  int
	summaries [][]machine.Record
}

func (*fakeLog) Replaced(uint64) (bool, error) { return true, nil }
func (*fakeLog) Reclaimable(uint64) bool       { return false }
func (l *fakeLog) Stats() wal.Stats            { return wal.Stats{Segments: l.segments} }

func (l *fakeLog) BeginReplace(uint64) func([]machine.Record) {
	return func(records []machine.Record) { l.summaries = append(l.summaries, records) }
}

func TestASummaryHasTheRecordsOfItsBeginning(t *testing.T) {
	records := []machine.Record{Encoded("a"), Encoded("b")}
	storage := &list{release: make(chan struct{})}
	log := &fakeLog{}
	s := New(nil, Config{Storage: storage, Log: log})
	s.Fold(records[:1])
	s.Summarize()
	s.Fold(records[1:])
	s.Summarize() // the first is in progress
	close(storage.release)
	s.Close()
	require.Equal(t, [][]machine.Record{records[:1]}, log.summaries)
	require.Equal(t, records, storage.records)
}

type compaction struct{ Encoded }

func (compaction) Compacts() {}

func TestOnlyALongLogIsSummarizedLater(t *testing.T) {
	for segments, want := range map[int]bool{usualSegments: false, usualSegments + 1: true} {
		s := New(nil, Config{Log: &fakeLog{segments: segments}, Request: func() {}})
		s.Reclaim([]machine.Record{Encoded("a")})
		require.Nil(t, s.postponed)
		s.Reclaim([]machine.Record{compaction{}})
		require.Equal(t, want, s.postponed != nil)
		s.Close()
	}
}
