// Package spec contains the TLA+ specifications. They are embedded, so the
// tenet command has them wherever it runs.
package spec

import (
	"embed"
	"io/fs"
	"os"
	"path/filepath"
)

// Files has the modules, the models and the certificates of proofs, by their
// paths below this directory.
//
//go:embed */*.tla */*.cfg */*.cert
var Files embed.FS

// Write writes all files into a folder, where TLC can read them.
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
