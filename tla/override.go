package tla

import (
	"bytes"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/tenet-go/tenet/tla/semantic"
)

// OverrideError reports a Java class for a module. TLC replaces the module's
// operators by the methods of that class, and the TLA+ definitions are then often
// only placeholders. This engine runs no Java, so its verdict could be wrong.
type OverrideError struct {
	Module, File string
	// Loadable says that TLC loads the file without further options. It does not
	// load a source file, or a class in a package.
	Loadable bool
}

func (e *OverrideError) Error() string {
	remedy := "run TLC itself, with the compiled class on its class path"
	if e.Loadable {
		remedy = "check the model with tenet spec check --engine tlc"
	}
	return fmt.Sprintf("%s is a Java override of module %s, which Tenet cannot run: %s, or use the TLA+ definitions (IgnoreJava, --ignore-java)",
		e.File, e.Module, remedy)
}

// overridePackages are the directories of the Java packages in which TLC looks for
// overrides, besides the unnamed package.
var overridePackages = []string{"tlc2/module", "tlc2/overrides"}

// JavaOverrides returns an error for each module that has a Java class of the same
// name. The class may be next to its module, next to the root module, or in one of
// the library directories.
func JavaOverrides(files fs.FS, spec *semantic.Spec, library ...string) (found []*OverrideError) {
	for _, name := range slices.Sorted(maps.Keys(spec.Modules)) {
		module := spec.Modules[name]
		if module.Standard {
			continue
		}
		folders := append([]string{path.Dir(module.Syntax.File), path.Dir(spec.Root.Syntax.File)}, library...)
		if override := findOverride(files, folders, name); override != nil {
			found = append(found, override)
		}
	}
	return found
}

// findOverride returns the override of a module in some directories, or nil.
func findOverride(files fs.FS, folders []string, module string) *OverrideError {
	for _, folder := range folders {
		if class := path.Join(folder, module+".class"); isFile(files, class) {
			return &OverrideError{Module: module, File: class, Loadable: true}
		}
	}
	for _, folder := range folders {
		for _, inner := range append([]string{"."}, overridePackages...) {
			stem := path.Join(folder, inner, module)
			if isFile(files, stem+".class") {
				return &OverrideError{Module: module, File: stem + ".class"}
			}
			// An override computes with TLC's classes. A source that does not name
			// their package is some other program, such as the implementation.
			if isFile(files, stem+".java") && mayMention(files, stem+".java", "tlc2") {
				return &OverrideError{Module: module, File: stem + ".java"}
			}
		}
	}
	return nil
}

func isFile(files fs.FS, name string) bool {
	info, err := fs.Stat(files, name)
	return err == nil && info.Mode().IsRegular()
}

// mayMention reports whether a file contains a word, or cannot be read.
func mayMention(files fs.FS, name, word string) bool {
	text, err := fs.ReadFile(files, name)
	return err != nil || bytes.Contains(text, []byte(word))
}
