package main

import (
	"io/fs"
	"path"
	"regexp"
	"slices"
	"strings"
)

// tree is what the checks of a checkout are derived from. Paths are relative to
// its root.
type tree struct {
	files fs.FS
	// modules are the directories of the nested modules.
	modules []string
	// benches are the subdirectories of bench that have tests.
	benches []string
	// sampled are the packages whose tests leave something to the deep tier.
	sampled []string
	// raced are the packages of the race detector, and racedDeep those of them
	// that the section race of .ci/run leaves out.
	raced, racedDeep []string
	targets          []target
}

// target is a fuzz target.
type target struct{ dir, name string }

var (
	fuzzTarget = regexp.MustCompile(`(?m)^func (Fuzz\w*)\(\w+ \*testing\.F\)`)
	// listed matches a directory in .ci/race-packages.
	listed = regexp.MustCompile(`(?m)^[a-z]\S*$`)
	// samples matches the import of a package that reads TENET_FULL.
	samples = regexp.MustCompile(`(?m)^\t"github\.com/tenet-go/tenet/(internal/sample|explore/evidence/evidencetest|internal/faultrun/faultruntest)"$`)
)

func readTree(files fs.FS) (*tree, error) {
	t := &tree{files: files}
	list, err := fs.ReadFile(files, ".ci/race-packages")
	if err != nil {
		return nil, err
	}
	_, deep, _ := strings.Cut(string(list), "\n# Deep tier")
	t.raced, t.racedDeep = listed.FindAllString(string(list), -1), listed.FindAllString(deep, -1)
	return t, fs.WalkDir(files, ".", t.visit)
}

func (t *tree) visit(name string, entry fs.DirEntry, err error) error {
	dir, base := path.Dir(name), path.Base(name)
	switch {
	case err != nil:
		return err
	case entry.IsDir() && name != "." && (base[0] == '.' || base == "testdata"):
		return fs.SkipDir
	case base == "go.mod" && dir != ".":
		t.modules = append(t.modules, dir)
	case strings.HasSuffix(base, "_test.go"):
		source, err := fs.ReadFile(t.files, name)
		if err != nil {
			return err
		}
		if parts := strings.Split(dir, "/"); len(parts) > 1 && parts[0] == "bench" && !slices.Contains(t.benches, parts[1]) {
			t.benches = append(t.benches, parts[1])
		}
		if samples.Match(source) && !slices.Contains(t.sampled, dir) {
			t.sampled = append(t.sampled, dir)
		}
		for _, found := range fuzzTarget.FindAllSubmatch(source, -1) {
			t.targets = append(t.targets, target{dir, string(found[1])})
		}
	}
	return nil
}
