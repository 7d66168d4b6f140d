package blob_test

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"runtime"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/blob"
	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/machine"
)

func open(t *testing.T, d *disktest.Disk) *blob.Store {
	s, err := blob.Open(d.Folder())
	require.NoError(t, err)
	return s
}

func read(t *testing.T, s *blob.Store, b machine.Blob) []byte {
	r, err := s.Open(b)
	require.NoError(t, err)
	got, err := io.ReadAll(r)
	require.NoError(t, err)
	require.NoError(t, r.Close())
	return got
}

func bytesOf(n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(i % 251)
	}
	return b
}

// parts sends the bytes of b from an offset on.
func parts(t *testing.T, s *blob.Store, b machine.Blob, data []byte, from, to int) {
	const size = 3000
	for at := from; at < to; at += size {
		piece := data[at:min(at+size, to)]
		require.NoError(t, s.WritePart(machine.Part{Blob: b, Offset: uint64(at), Length: uint64(len(piece))}, piece))
	}
}

func TestScenarioH09_ABlobIsDurableWhenItHasItsHandle(t *testing.T) {
	for seed := range uint64(20) {
		d := disktest.New(seed)
		data := bytesOf(20_000)
		b := make1(t, open(t, d), 1, data)
		d.Crash()
		require.Equal(t, data, read(t, open(t, d), b))
	}
}

func TestScenarioH10_NoCrashLeavesAWrongBlob(t *testing.T) {
	data := bytesOf(20_000)
	b := make1(t, open(t, disktest.New(1)), 1, data)
	names := map[string]int{}
	for seed := range uint64(60) {
		// The power is cut in the sync of the bytes or of the folder.
		d := disktest.New(seed)
		s := open(t, d)
		w, err := s.Create()
		require.NoError(t, err)
		_, err = w.Write(data)
		require.NoError(t, err)
		stalled := []string{"*.writing", "."}[seed%2]
		hangs := d.Stall(stalled)
		done := make(chan error, 1)
		go func() {
			_, err := w.Commit(1)
			done <- err
		}()
		select {
		case <-hangs:
		case err := <-done:
			require.Fail(t, "committed without a sync", "%s: %v", stalled, err)
		}
		d.Crash()
		require.ErrorIs(t, <-done, disktest.ErrDead)
		s = open(t, d)
		r, err := s.Open(b)
		if err != nil {
			require.ErrorIs(t, err, fs.ErrNotExist)
			names["gone, cut in "+stalled]++
			continue
		}
		names["there, cut in "+stalled]++
		require.NoError(t, r.Close())
		require.Equal(t, data, read(t, s, b))
	}
	require.Positive(t, names["gone, cut in *.writing"])
	require.Zero(t, names["there, cut in *.writing"])
	require.Positive(t, names["there, cut in ."])
}

func TestScenarioH11_AnUnfinishedBlobIsNotThere(t *testing.T) {
	d := disktest.New(1)
	s := open(t, d)
	data := bytesOf(10_000)
	b := make1(t, s, 1, data)
	require.NoError(t, s.Retain(nil))

	parts(t, s, b, data, 0, 9000)
	_, err := s.Open(b)
	require.ErrorIs(t, err, fs.ErrNotExist, "the last part is missing")

	w, err := s.Create()
	require.NoError(t, err)
	_, err = w.Write(data)
	require.NoError(t, err)
	d.Kill()
	s = open(t, d)
	_, err = s.Open(b)
	require.ErrorIs(t, err, fs.ErrNotExist, "it was not committed")
	names, err := d.Folder().Names()
	require.NoError(t, err)
	require.Len(t, names, 1, "what Create had not finished is removed: %v", names)

	parts(t, s, b, data, 9000, 10_000)
	require.Equal(t, data, read(t, s, b))
}

func TestScenarioH11_WrongBytesAreNotABlob(t *testing.T) {
	d := disktest.New(1)
	s := open(t, d)
	data := bytesOf(10_000)
	b := make1(t, s, 1, data)
	require.NoError(t, s.Retain(nil))
	wrong := bytes.Clone(data)
	wrong[5] ^= 1
	parts(t, s, b, wrong, 0, 9000)
	last := machine.Part{Blob: b, Offset: 9000, Length: 1000}
	require.ErrorIs(t, s.WritePart(last, data[9000:]), blob.ErrDamaged)
	_, err := s.Open(b)
	require.ErrorIs(t, err, fs.ErrNotExist)
	parts(t, s, b, data, 0, len(data)) // sent again from the beginning
	require.Equal(t, data, read(t, s, b))
}

func TestScenarioH13_ASnapshotThatDoesNotFitIsAnError(t *testing.T) {
	d := disktest.New(1)
	s := open(t, d)
	old := make1(t, s, 1, bytesOf(10_000))
	d.Limit(d.Used() + 8192)
	w, err := s.Create()
	require.NoError(t, err)
	_, err = w.Write(bytesOf(20_000))
	require.ErrorIs(t, err, syscall.ENOSPC)
	_, err = w.Commit(2)
	require.ErrorIs(t, err, syscall.ENOSPC, "a caller who overlooked the first error gets it again")
	require.Equal(t, bytesOf(10_000), read(t, s, old))
	make1(t, s, 2, bytesOf(8000)) // the space was given back
}

func TestScenarioH21_ADamagedBlobIsAnError(t *testing.T) {
	d := disktest.New(1)
	s := open(t, d)
	b := make1(t, s, 1, bytesOf(10_000))
	names, err := d.Folder().Names()
	require.NoError(t, err)
	d.Damage(names[0], 7000)
	r, err := s.Open(b)
	require.NoError(t, err)
	_, err = io.ReadAll(r)
	require.ErrorIs(t, err, blob.ErrDamaged)
	require.NoError(t, r.Close())
}

func TestScenarioH22_ABlobThatIsBeingReadCanBeRemoved(t *testing.T) {
	d := disktest.New(1)
	s := open(t, d)
	data := bytesOf(10_000)
	b := make1(t, s, 1, data)
	r, err := s.Open(b)
	require.NoError(t, err)
	require.NoError(t, s.Retain(nil))
	got, err := io.ReadAll(r)
	require.NoError(t, err)
	require.Equal(t, data, got)
	require.NoError(t, r.Close())
	require.Zero(t, d.Used())
}

func TestScenarioH23_ABlobArrivesAcrossRestarts(t *testing.T) {
	data := bytesOf(30_000)
	b := make1(t, open(t, disktest.New(1)), 1, data)
	for seed := range uint64(30) {
		d := disktest.New(seed)
		s := open(t, d)
		parts(t, s, b, data, 0, 12_000)
		// The power is cut while the next part is written.
		hangs := d.Stall("*.part")
		done := make(chan error)
		go func() { done <- s.WritePart(machine.Part{Blob: b, Offset: 12_000, Length: 6000}, data[12_000:18_000]) }()
		<-hangs
		d.Crash()
		require.Error(t, <-done)
		s = open(t, d)
		// The machine knows of 12,000 bytes. The file may be longer, and wrong.
		parts(t, s, b, data, 12_000, len(data))
		d.Crash()
		require.Equal(t, data, read(t, open(t, d), b))
	}
}

func TestScenarioH24_ABlobIsSyncedInSmallSteps(t *testing.T) {
	d := disktest.New(1)
	w, err := open(t, d).Create()
	require.NoError(t, err)
	d.FailSync("*.writing")
	for i := range 2 << 20 / 4096 {
		if _, err = w.Write(make([]byte, 4096)); err != nil {
			require.LessOrEqual(t, (i+1)*4096, 1<<20, "a sync long before the end")
			break
		}
	}
	require.ErrorIs(t, err, syscall.EIO)
	_, err = w.Commit(1)
	require.ErrorIs(t, err, syscall.EIO)
}

func TestScenarioH26_ABlobIsNeverWholeInMemory(t *testing.T) {
	folder, err := disk.OS(t.TempDir())
	require.NoError(t, err)
	s, err := blob.Open(folder)
	require.NoError(t, err)
	const size = 32 << 20
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	w, err := s.Create()
	require.NoError(t, err)
	_, err = io.Copy(w, io.LimitReader(zeros{}, size))
	require.NoError(t, err)
	b, err := w.Commit(1)
	require.NoError(t, err)
	r, err := s.Open(b)
	require.NoError(t, err)
	n, err := io.Copy(io.Discard, r)
	require.NoError(t, err)
	require.Equal(t, int64(size), n)
	require.NoError(t, r.Close())
	runtime.ReadMemStats(&after)
	require.Less(t, after.TotalAlloc-before.TotalAlloc, uint64(1<<20))
}

type zeros struct{}

func (zeros) Read(b []byte) (int, error) {
	clear(b)
	return len(b), nil
}

func TestPartsThatDoNotFitAreRefused(t *testing.T) {
	s := open(t, disktest.New(1))
	data := bytesOf(100)
	b := make1(t, open(t, disktest.New(1)), 1, data)
	require.ErrorIs(t, s.WritePart(machine.Part{Blob: b, Offset: 50, Length: 50}, data[50:]), blob.ErrGap)
	for _, p := range []machine.Part{{Blob: b, Offset: 0, Length: 99}, {Blob: b, Offset: 1, Length: 100}, {Blob: b, Offset: ^uint64(0), Length: 100}} {
		require.ErrorContains(t, s.WritePart(p, data), "outside the blob", fmt.Sprint(p))
	}
	empty := make1(t, open(t, disktest.New(2)), 3, nil)
	require.NoError(t, s.WritePart(machine.Part{Blob: empty}, nil))
	require.Empty(t, read(t, s, empty))
}

func TestRetainKeepsWhatIsNeededAndWhatIsWritten(t *testing.T) {
	d := disktest.New(1)
	s := open(t, d)
	a, b := make1(t, s, 1, []byte("a")), make1(t, s, 2, []byte("b"))
	w, err := s.Create()
	require.NoError(t, err)
	require.NoError(t, s.Retain([]machine.Blob{b}))
	_, err = w.Write([]byte("c"))
	require.NoError(t, err)
	c, err := w.Commit(3)
	require.NoError(t, err)
	require.Equal(t, "b", string(read(t, s, b)))
	require.Equal(t, "c", string(read(t, s, c)))
	_, err = s.Open(a)
	require.ErrorIs(t, err, fs.ErrNotExist)
}
