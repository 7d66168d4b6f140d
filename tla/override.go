package tla

import (
	"fmt"
	"io/fs"
	"maps"
	"path"
	"slices"

	"github.com/tenet-go/tenet/tla/semantic"
)

// OverrideWarnings returns a warning for each module that has a Java class of the
// same name. TLC replaces the module's operators by the methods of that class, and
// the TLA+ definitions are then often only placeholders. The class may be next to
// its module, next to the root module, or in one of the library directories.
func OverrideWarnings(files fs.FS, spec *semantic.Spec, library ...string) (warnings []string) {
	for _, name := range slices.Sorted(maps.Keys(spec.Modules)) {
		module := spec.Modules[name]
		if module.Standard {
			continue
		}
		places := append([]string{path.Dir(module.Syntax.File), path.Dir(spec.Root.Syntax.File)}, library...)
		const ignored = "This engine runs no Java and uses the TLA+ definitions, so its result may differ from TLC's"
		if class := findFile(files, places, name+".class"); class != "" {
			warnings = append(warnings, fmt.Sprintf("%s is a Java override of module %s. %s: use tenet spec check --engine tlc.", class, name, ignored))
		} else if source := findFile(files, places, name+".java"); source != "" {
			warnings = append(warnings, fmt.Sprintf("%s may be a Java override of module %s. %s: compile it, and use tenet spec check --engine tlc.", source, name, ignored))
		}
	}
	return warnings
}

// findFile returns the first file with this name in the directories, or "".
func findFile(files fs.FS, folders []string, name string) string {
	for _, folder := range folders {
		file := path.Join(folder, name)
		if info, err := fs.Stat(files, file); err == nil && !info.IsDir() {
			return file
		}
	}
	return ""
}
