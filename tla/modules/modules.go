// Package modules is the built-in library of TLA+ modules, for protocol
// authors. Specifications can extend these modules without having a copy.
//
// The package directory has the community modules (SequencesExt, FiniteSetsExt,
// Functions, Folds, Bitwise, Relation and others), TLAPS, and the theorem
// modules that proofs extend. They are plain TLA+, so TLC can use them too,
// with -DTLA-Library=tla/modules. The subdirectory standard has modules such as
// Naturals, Sequences, TLC and Json, which package eval implements in Go.
package modules

import (
	"embed"
	"io/fs"
	"path"
	"strings"
)

//go:embed *.tla standard/*.tla
var embedded embed.FS

// FS has the modules as files: the community modules in its root, and the
// others in the directory standard.
var FS fs.FS = embedded

// Find returns the text of a module, and whether the library has it.
func Find(name string) (text []byte, found bool) {
	if strings.Contains(name, "/") {
		return nil, false
	}
	for _, dir := range [...]string{"standard", "."} {
		if text, err := embedded.ReadFile(path.Join(dir, name+".tla")); err == nil {
			return text, true
		}
	}
	return nil, false
}
