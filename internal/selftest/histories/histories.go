// Package histories finds the public histories that other projects have
// recorded, for Tenet's own tests. The files are not in this repository.
// index.tsv lists them with their verdicts and checksums, sources.tsv has their
// origins and licenses, and download.sh copies them to a directory.
package histories

import (
	"crypto/sha256"
	_ "embed" // for the index
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const (
	variable = "TENET_HISTORIES"
	remedy   = "run internal/selftest/histories/download.sh DIR, and set " + variable + " to the absolute path of DIR (see docs/check/checking-histories.md)"
)

//go:embed index.tsv
var index string

// File is a row of the index.
type File struct {
	// Name is relative to the directory of the histories, with slashes.
	Name string
	// Path is the file's location on this system.
	Path string
	// Format, Model and Notes describe how to check the file, and Verdict is the
	// expected result, or "?" if none is known.
	Format, Model, Notes, Verdict string

	checksum string
}

// Files returns the files whose names have the prefix. It skips the test if
// TENET_HISTORIES is not set, and fails it if a file is missing or altered.
func Files(t testing.TB, prefix string) []File {
	t.Helper()
	dir := os.Getenv(variable)
	if dir == "" {
		t.Skip("the public histories are not in this repository: " + remedy)
	}
	files, err := find(index, dir, prefix)
	if err != nil {
		t.Fatal(err)
	}
	return files
}

// Path is like [Files], and returns the location of the file with this name.
func Path(t testing.TB, name string) string {
	t.Helper()
	return Files(t, name)[0].Path
}

// find returns the files of an index that have the prefix, and verifies them.
func find(index, dir, prefix string) ([]File, error) {
	var files []File
	for _, c := range rows(index) {
		f := File{Name: c[0], Format: c[1], Model: c[2], Notes: c[3], Verdict: c[4], checksum: c[5]}
		if !strings.HasPrefix(f.Name, prefix) {
			continue
		}
		f.Path = filepath.Join(dir, filepath.FromSlash(f.Name))
		if err := f.verify(); err != nil {
			return nil, fmt.Errorf("%w: %s", err, remedy)
		}
		files = append(files, f)
	}
	if len(files) == 0 {
		return nil, fmt.Errorf("no name in internal/selftest/histories/index.tsv begins with %q", prefix)
	}
	return files, nil
}

func (f *File) verify() error {
	content, err := os.ReadFile(f.Path)
	if err != nil {
		return err
	}
	if sum := fmt.Sprintf("%x", sha256.Sum256(content)); sum != f.checksum {
		return fmt.Errorf("%s has the SHA-256 checksum %s, expected %s", f.Path, sum, f.checksum)
	}
	return nil
}

// rows returns the cells of a tab-separated table, without its header.
func rows(table string) [][]string {
	var all [][]string
	for line := range strings.Lines(table) {
		all = append(all, strings.Split(strings.TrimSpace(line), "\t"))
	}
	return all[1:]
}
