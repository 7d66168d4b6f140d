package machinetest

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAnImageRestoresADirectory(t *testing.T) {
	dir := t.TempDir()
	want := image{
		"lock":    {},
		"wal":     {isDir: true},
		"wal.tmp": {content: []byte("a")},
		"wal/1":   {content: []byte("b")},
	}
	require.NoError(t, os.WriteFile(filepath.Join(dir, "later"), nil, 0o600))
	require.NoError(t, want.restore(dir))
	got, err := captureImage(dir)
	require.NoError(t, err)
	require.Equal(t, want, got)
}

func TestAnImageHasALimit(t *testing.T) {
	dir := t.TempDir()
	path := filepath.Join(dir, "sparse")
	require.NoError(t, os.WriteFile(path, nil, 0o600))
	require.NoError(t, os.Truncate(path, maxImageBytes+1))
	_, err := captureImage(dir)
	require.ErrorContains(t, err, "more than 512 MiB")
}

func TestOnlyAnAppendToOneFileIsTorn(t *testing.T) {
	files := func(log, index string) image {
		return image{"log": {content: []byte(log)}, "index": {content: []byte(index)}}
	}
	durable := files("ab", "1")
	for name, c := range map[string]struct{ later, want image }{
		"an append":      {files("abcdef", "1"), files("abcd", "1")},
		"no change":      {later: durable},
		"an overwrite":   {later: files("xbcdef", "1")},
		"two appends":    {later: files("abcdef", "12")},
		"a removed file": {later: image{"log": {content: []byte("abcdef")}}},
		"a renamed file": {later: image{"log": {content: []byte("abcdef")}, "other": durable["index"]}},
	} {
		t.Run(name, func(t *testing.T) {
			torn, ok := durable.tear(c.later)
			require.Equal(t, c.want != nil, ok)
			require.Equal(t, c.want, torn)
		})
	}
}
