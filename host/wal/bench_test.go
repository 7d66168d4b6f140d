package wal

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/machine"
)

// BenchmarkAppend lets several groups each append a record when their last one
// is durable, on the disk with the folder for temporary files. TMPDIR chooses
// it.
func BenchmarkAppend(b *testing.B) {
	for _, size := range []int{16, 1024} {
		for _, appenders := range []int{1, 16, 256} {
			b.Run(fmt.Sprintf("%dB/%d", size, appenders), func(b *testing.B) { benchmarkAppend(b, size, appenders) })
		}
	}
}

func benchmarkAppend(b *testing.B, size, appenders int) {
	folder, err := disk.OS(b.TempDir())
	require.NoError(b, err)
	durable := make([]chan struct{}, appenders)
	for i := range durable {
		durable[i] = make(chan struct{}, 1)
	}
	var l *Log
	var work diskWork
	l, err = Open(countedFolder{folder, &work}, Options{
		Persisted: func(group uint64, _ machine.Seq) { durable[group] <- struct{}{} },
		Summarize: func(group uint64) { l.Replace(group, nil) },
	})
	require.NoError(b, err)
	records := texts(strings.Repeat("r", size))
	b.ReportAllocs()
	b.ResetTimer()
	var all sync.WaitGroup
	for i := range appenders {
		all.Go(func() {
			for n := i; n < b.N; n += appenders {
				l.Append(uint64(i), machine.Seq(n/appenders+1), records)
				<-durable[i]
			}
		})
	}
	all.Wait()
	b.StopTimer()
	b.ReportMetric(float64(b.N)/b.Elapsed().Seconds(), "records/s")
	b.ReportMetric(float64(l.Stats().Syncs)/b.Elapsed().Seconds(), "syncs/s")
	require.NoError(b, l.Close())
	b.ReportMetric(float64(work.syncs.Load())/float64(b.N), "disk-syncs/op")
	b.ReportMetric(float64(work.bytes.Load())/float64(b.N), "disk-B/op")
}

// diskWork counts all syncs of files, and the bytes written. Unlike Stats, it
// includes the preparation of segments.
type diskWork struct{ syncs, bytes atomic.Int64 }

type countedFolder struct {
	disk.Folder
	work *diskWork
}

func (f countedFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return countedFile{file, f.work}, err
}

func (f countedFolder) Open(name string) (disk.File, error) {
	file, err := f.Folder.Open(name)
	return countedFile{file, f.work}, err
}

type countedFile struct {
	disk.File
	work *diskWork
}

func (f countedFile) WriteAt(b []byte, at int64) (int, error) {
	f.work.bytes.Add(int64(len(b)))
	return f.File.WriteAt(b, at)
}

func (f countedFile) Sync() error {
	f.work.syncs.Add(1)
	return f.File.Sync()
}

// BenchmarkEncode appends without using the disk.
func BenchmarkEncode(b *testing.B) {
	l := &Log{o: Options{MaxRecord: 1 << 20}, groups: map[uint64]*group{}}
	records := texts(strings.Repeat("r", 100))
	b.ReportAllocs()
	for b.Loop() {
		l.Append(1, 1, records)
		if f := l.frames[0]; len(f.buf) > 1<<20 {
			f.reset()
		}
	}
}
