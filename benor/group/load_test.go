package group_test

import (
	"bytes"
	"context"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/benor/group"
	"github.com/tenet-go/tenet/host"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/sample"
)

// watchedFolder calls before with each write to a file that it has created.
type watchedFolder struct {
	disk.Folder
	before func(name string, b []byte)
}

type watchedFile struct {
	disk.File
	before func(b []byte)
}

func (f watchedFolder) Sub(name string) (disk.Folder, error) {
	sub, err := f.Folder.Sub(name)
	return watchedFolder{sub, f.before}, err
}

func (f watchedFolder) Create(name string) (disk.File, error) {
	file, err := f.Folder.Create(name)
	return watchedFile{file, func(b []byte) { f.before(name, b) }}, err
}

func (f watchedFile) WriteAt(b []byte, offset int64) (int, error) {
	f.before(b)
	return f.File.WriteAt(b, offset)
}

func openAlone(t *testing.T, before func(name string, b []byte)) *host.Host {
	h, err := host.Open(host.Config{ID: 1, Cluster: "test", SegmentBytes: 1 << 20, Folder: watchedFolder{disktest.New(1).Folder(), before}})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, h.Close()) })
	return h
}

// offer proposes in new decisions, and returns how many have succeeded.
func offer(t *testing.T, h *host.Host, first, count uint64, gap time.Duration) int {
	var served atomic.Int32
	var all sync.WaitGroup
	for i := range count {
		d, err := group.Start(h, group.Config{ID: first + i})
		require.NoError(t, err)
		all.Go(func() {
			defer d.Close()
			ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
			defer cancel()
			if _, err := d.Propose(ctx, true); err == nil {
				served.Add(1)
			}
		})
		time.Sleep(gap)
	}
	all.Wait()
	return int(served.Load())
}

func TestOverload(t *testing.T) {
	sample.Deep(t)
	synctest.Test(t, func(t *testing.T) {
		var perByte atomic.Int64
		h := openAlone(t, func(_ string, b []byte) {
			time.Sleep(time.Duration(perByte.Load() * int64(len(b)-bytes.Count(b, []byte{0}))))
		})
		time.Sleep(time.Second)
		perByte.Store(int64(40 * time.Microsecond))
		defer perByte.Store(0)
		require.Equal(t, 300, offer(t, h, 0, 300, 0), "a burst that fits into its deadlines")
		served := offer(t, h, 1000, 10000, time.Millisecond)
		t.Log("served:", served)
		require.Greater(t, served, 800)
	})
}

func TestADecisionDoesNotWaitForTheDestructionOfAnother(t *testing.T) {
	var once sync.Once
	writing, resume, destroyed := make(chan struct{}), make(chan struct{}), make(chan error)
	h := openAlone(t, func(name string, _ []byte) {
		if name == "NODE-GROUPS.new" {
			once.Do(func() { close(writing) })
			<-resume
		}
	})
	go func() { destroyed <- h.DestroyGroup(1) }()
	<-writing
	_, err := group.Start(h, group.Config{ID: 2})
	close(resume)
	require.NoError(t, err)
	require.NoError(t, <-destroyed)
}
