// Package spec embeds Tenet's TLA+ specifications, for protocol authors and for
// the tenet command. [README.md] lists them, and explains how to check them.
//
// [README.md]: https://github.com/tenet-go/tenet/blob/main/spec/README.md
package spec

import (
	"embed"
	"io/fs"
	"os"
	"path/filepath"
)

//go:generate go test -tags extended -run TestCopiesEqualTheAbstractSpecs -update

// Files holds the modules, model configurations and proof certificates, by
// their paths relative to this directory.
//
//go:embed */*.tla */*.cfg */*.cert
var Files embed.FS

// Write copies all files into a directory, for example for TLC.
func Write(folder string) error {
	return fs.WalkDir(Files, ".", func(name string, entry fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		path := filepath.Join(folder, filepath.FromSlash(name))
		if entry.IsDir() {
			return os.MkdirAll(path, 0o755)
		}
		content, err := fs.ReadFile(Files, name)
		if err != nil {
			return err
		}
		return os.WriteFile(path, content, 0o644)
	})
}
