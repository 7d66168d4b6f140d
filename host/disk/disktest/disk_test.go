package disktest_test

import (
	"bytes"
	"maps"
	"slices"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/host/disk"
	"github.com/tenet-go/tenet/host/disk/disktest"
	"github.com/tenet-go/tenet/internal/harness/corrupt"
)

const sector = 512

func create(t *testing.T, d *disktest.Disk, name string) disk.File {
	f, err := d.Folder().Create(name)
	require.NoError(t, err)
	return f
}

func write(t *testing.T, f disk.File, b byte, offset, n int) {
	_, err := f.WriteAt(bytes.Repeat([]byte{b}, n), int64(offset))
	require.NoError(t, err)
}

func content(t *testing.T, d *disktest.Disk, name string) []byte {
	f, err := d.Folder().Open(name)
	require.NoError(t, err)
	size, err := f.Size()
	require.NoError(t, err)
	b := make([]byte, size)
	if size > 0 {
		_, err = f.ReadAt(b, 0)
		require.NoError(t, err)
	}
	return b
}

// TestCrash looks for everything that a power cut can do to a file of two
// sectors, one of which is overwritten and not synced.
func TestCrash(t *testing.T) {
	seen := map[string]bool{}
	for seed := range uint64(100) {
		d := disktest.New(seed)
		f := create(t, d, "f")
		write(t, f, 'a', 0, 2*sector)
		require.NoError(t, f.Sync())
		require.NoError(t, d.Folder().Sync())
		write(t, f, 'b', 0, 3*sector)
		write(t, f, 'c', 0, sector)
		create(t, d, "g")
		d.Crash()
		_, err := f.Size()
		require.ErrorIs(t, err, disktest.ErrDead)
		var short []byte
		for rest := content(t, d, "f"); len(rest) > 0; rest = rest[sector:] {
			require.Equal(t, sector, bytes.Count(rest[:sector], rest[:1]), "a sector is whole")
			short = append(short, rest[0])
		}
		names, err := d.Folder().Names()
		require.NoError(t, err)
		seen[string(short)] = true
		seen[string(short[:1])] = true
		seen[names[len(names)-1]] = true
	}
	for _, s := range []string{"aa", "ba", "ab", "cbb", "ca\x00", "a", "b", "c", "f", "g"} {
		require.True(t, seen[s], "%q is possible: %v", s, seen)
	}
}

func TestNothingIsWrittenAfterAFailedSync(t *testing.T) {
	lost := 0
	for seed := range uint64(20) {
		d := disktest.New(seed)
		f := create(t, d, "f")
		write(t, f, 'a', 0, sector)
		require.NoError(t, f.Sync())
		require.NoError(t, d.Folder().Sync())
		write(t, f, 'b', 0, sector)
		d.FailSync("f")
		require.ErrorIs(t, f.Sync(), syscall.EIO)
		require.NoError(t, f.Sync(), "as if nothing had happened")
		d.Kill()
		require.Equal(t, byte('b'), content(t, d, "f")[0])
		d.Crash()
		if content(t, d, "f")[0] == 'a' {
			lost++
		}
	}
	require.Positive(t, lost)
}

func TestLimit(t *testing.T) {
	d := disktest.New(1)
	f := create(t, d, "f")
	d.Limit(8192)
	n, err := f.WriteAt(make([]byte, 10_000), 0)
	require.ErrorIs(t, err, syscall.ENOSPC)
	require.Equal(t, 8192, n)
	write(t, f, 'a', 0, 8192)
	require.NoError(t, d.Folder().Remove("f"))
	write(t, create(t, d, "g"), 'a', 0, 8192)
}

// during runs a sync, and calls meanwhile when it has begun.
func during(d *disktest.Disk, sync func() error, meanwhile func()) error {
	hangs, result := d.Stall("*"), make(chan error)
	go func() { result <- sync() }()
	<-hangs
	meanwhile()
	d.Resume()
	return <-result
}

// TestASyncCoversWhatPrecedesIt changes a value from a to b, calls a sync, and
// changes the value to c. It collects the values that a power loss leaves.
func TestASyncCoversWhatPrecedesIt(t *testing.T) {
	type value struct {
		advance func()
		sync    func() error
		read    func() string
	}
	kinds := map[string]func(*disktest.Disk, disk.File) value{
		"content": func(d *disktest.Disk, f disk.File) value {
			advance := func() { write(t, f, content(t, d, "a")[0]+1, 0, 1) }
			return value{advance, f.Sync, func() string { return string(content(t, d, "a")) }}
		},
		"size": func(d *disktest.Disk, f disk.File) value {
			size := func() int { return len(content(t, d, "a")) }
			return value{func() { write(t, f, 'x', size(), 1) }, f.Sync, func() string { return "abc"[size()-1 : size()] }}
		},
		"name": func(d *disktest.Disk, _ disk.File) value {
			name := func() string {
				names, err := d.Folder().Names()
				require.NoError(t, err)
				return names[len(names)-1]
			}
			advance := func() { require.NoError(t, d.Folder().Rename(name(), string(name()[0]+1))) }
			return value{advance, d.Folder().Sync, name}
		},
	}
	for _, c := range []struct {
		name      string
		meanwhile func(*disktest.Disk, value)
		err       error
		want      []string
	}{
		{"it returns", func(*disktest.Disk, value) {}, nil, []string{"b", "c"}},
		{"the process is killed", func(d *disktest.Disk, _ value) { d.Kill() }, disktest.ErrDead, []string{"a", "b", "c"}},
		{"a later sync returns first", func(d *disktest.Disk, v value) {
			d.Stall("nothing") // does not wake the first sync
			require.NoError(t, v.sync())
		}, nil, []string{"c"}},
	} {
		for kind, open := range kinds {
			seen := map[string]bool{}
			for seed := range uint64(100) {
				d := disktest.New(seed)
				f := create(t, d, "a")
				write(t, f, 'a', 0, 1)
				require.NoError(t, f.Sync())
				require.NoError(t, d.Folder().Sync())
				v := open(d, f)
				v.advance()
				err := during(d, v.sync, func() {
					v.advance()
					c.meanwhile(d, v)
				})
				require.ErrorIs(t, err, c.err)
				d.Crash()
				seen[v.read()] = true
			}
			require.Equal(t, c.want, slices.Sorted(maps.Keys(seen)), "%s: %s", kind, c.name)
		}
	}
}

func TestDamageInANestedDirectoryOutlastsASync(t *testing.T) {
	d := disktest.New(1)
	outer, err := d.Folder().Sub("outer")
	require.NoError(t, err)
	inner, err := outer.Sub("inner")
	require.NoError(t, err)
	f, err := inner.Create("f")
	require.NoError(t, err)
	require.NoError(t, inner.Sync())
	write(t, f, 'a', 0, 2)
	d.Damage("outer/inner/f", 1)
	require.NoError(t, f.Sync())
	d.Crash()
	image, err := corrupt.Read(d.Folder())
	require.NoError(t, err)
	require.Regexp(t, "^a[^a]$", string(image["outer/inner/f"]))
}

func TestACrashOfAForkLosesOnlyItsOwnUnsyncedData(t *testing.T) {
	root := disktest.New(1).Folder()
	f, err := root.Create("a")
	require.NoError(t, err)
	require.NoError(t, root.Sync())
	_, err = f.WriteAt([]byte("x"), 0)
	require.NoError(t, err)
	sizes := map[int64]bool{}
	for seed := range uint64(20) {
		d := root.(interface{ Fork(uint64) *disktest.Disk }).Fork(seed)
		d.Crash()
		forked, err := d.Folder().Open("a")
		require.NoError(t, err)
		size, err := forked.Size()
		require.NoError(t, err)
		sizes[size] = true
	}
	require.Equal(t, map[int64]bool{0: true, 1: true}, sizes)
	size, err := f.Size()
	require.NoError(t, err)
	require.EqualValues(t, 1, size)
}
