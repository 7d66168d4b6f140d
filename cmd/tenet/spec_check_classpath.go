package main

import (
	"archive/zip"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// overridePatterns match the classes that TLC may load as overrides.
var overridePatterns = []string{"*.class", "tlc2/module/*.class", "tlc2/overrides/*.class"}

// knownLibraries are files that identify TLC's own jar and that of the
// CommunityModules. The engine has their operators built in, or refuses them.
var knownLibraries = []string{"tlc2/TLC.class", "SequencesExt.tla"}

// refuseOverrides returns an error if a Java class path has classes with which TLC
// would replace operators.
func refuseOverrides(classPath string) error {
	for _, entry := range filepath.SplitList(classPath) {
		places := []string{entry}
		if filepath.Base(entry) == "*" { // all jars of a directory
			places, _ = filepath.Glob(entry + ".jar") // a malformed pattern has no files
		}
		for _, place := range places {
			if class := overrideAt(place); class != "" {
				return fmt.Errorf("%s in %s may be a Java override, which Tenet cannot run: run TLC itself, or use the TLA+ definitions with --ignore-java",
					class, place)
			}
		}
	}
	return nil
}

// overrideAt returns a possible override in a directory or a jar, or "".
func overrideAt(place string) string {
	if isFolder(place) {
		return overrideIn(os.DirFS(place))
	}
	if !isFile(place) {
		return ""
	}
	jar, err := zip.OpenReader(place)
	if err != nil {
		return "" // Java skips it too
	}
	defer func() { _ = jar.Close() }() // it was only read
	return overrideIn(jar)
}

func overrideIn(files fs.FS) string {
	for _, name := range knownLibraries {
		if _, err := fs.Stat(files, name); err == nil {
			return ""
		}
	}
	for _, pattern := range overridePatterns {
		if classes, _ := fs.Glob(files, pattern); len(classes) > 0 { // the patterns are well-formed
			return classes[0]
		}
	}
	return ""
}
