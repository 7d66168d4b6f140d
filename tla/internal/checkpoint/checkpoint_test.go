//go:build extended

package checkpoint

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
)

func encode(text string) []byte {
	var b bytes.Buffer
	w := newWriter(&b)
	w.Bytes([]byte(text))
	_ = w.close() // a Buffer returns no errors
	return b.Bytes()
}

func decode(b []byte) (string, error) {
	r := newReader(bytes.NewReader(b))
	text := r.Bytes()
	return string(text), r.close()
}

func TestEveryChangeIsNoticed(t *testing.T) {
	for _, size := range []int{0, 30, frameSize - 8, 2*frameSize + 1} {
		text := strings.Repeat("x", size)
		whole := encode(text)
		got, err := decode(whole)
		require.NoError(t, err)
		require.Equal(t, text, got)
		corrupt := [][]byte{append(slices.Clone(whole), 0)}
		for at := range whole {
			if nearEdge := (at+64)%(frameSize+8) < 128; nearEdge {
				corrupt = append(corrupt, whole[:at], slices.Concat(whole[:at], []byte{whole[at] ^ 4}, whole[at+1:]))
			}
		}
		for _, b := range corrupt {
			_, err := decode(b)
			require.ErrorIs(t, err, ErrCorrupt)
		}
	}
}

func FuzzReader(f *testing.F) {
	f.Add(encode("contents"))
	f.Fuzz(func(t *testing.T, b []byte) {
		text, err := decode(b)
		if err != nil {
			require.ErrorIs(t, err, ErrCorrupt)
		}
		require.LessOrEqual(t, len(text), len(b))
	})
}

func save(s *Store, text string) error {
	return s.Save(func(w *Writer) error {
		w.Bytes([]byte(text))
		return nil
	})
}

func open(t *testing.T, d *disktest.Disk) (s *Store, text string) {
	s, err := Open(d.Folder())
	require.NoError(t, err)
	if s.Has() {
		require.NoError(t, s.Load(t.Context(), func(r *Reader) { text = string(r.Bytes()) }))
	}
	return s, text
}

// TestFaultsLeaveAWholeCheckpoint fails each step of Save, and then cuts the power.
func TestFaultsLeaveAWholeCheckpoint(t *testing.T) {
	before, after := "before", strings.Repeat("after", frameSize)
	for name, c := range map[string]struct {
		fault func(*disktest.Disk)
		kept  []string
	}{
		"none":           {func(*disktest.Disk) {}, []string{after}},
		"write":          {func(d *disktest.Disk) { d.FailWrite(partialName) }, []string{before}},
		"full disk":      {func(d *disktest.Disk) { d.Limit(2 * frameSize) }, []string{before}},
		"sync":           {func(d *disktest.Disk) { d.FailSync(partialName) }, []string{before}},
		"directory sync": {func(d *disktest.Disk) { d.FailSync(".") }, []string{before, after}},
	} {
		for seed := range uint64(4) {
			d := disktest.New(seed)
			s, _ := open(t, d)
			require.NoError(t, save(s, before))
			c.fault(d)
			require.Equal(t, name == "none", save(s, after) == nil, name)
			d.Crash()
			_, text := open(t, d)
			require.True(t, slices.Contains(c.kept, text), name)
			names, err := d.Folder().Names()
			require.NoError(t, err)
			require.Equal(t, []string{Name}, names, name)
		}
	}
}

func TestStoreIsLockedAndInterruptible(t *testing.T) {
	d := disktest.New(1)
	s, _ := open(t, d)
	_, err := Open(d.Folder())
	require.ErrorIs(t, err, disk.ErrLocked)
	require.NoError(t, save(s, "text"))
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	require.ErrorIs(t, s.Load(ctx, func(r *Reader) { r.Bytes() }), context.Canceled)
}
