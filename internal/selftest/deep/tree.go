package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// tree is a checkout at one moment. The checks and their inputs are derived
// from it. Paths are relative to its root.
type tree struct {
	root string
	// names are the sorted keys of content.
	names   []string
	content map[string][]byte
	// modules are the directories of the nested modules.
	modules []string
	// packages are the directories that have Go files.
	packages []string
	// benches are the subdirectories of bench that have tests.
	benches []string
	// sampled are the packages whose tests leave something to the deep tier.
	sampled []string
	// raced are the packages of the race detector, and racedDeep those of them
	// that the section race of .ci/run leaves out.
	raced, racedDeep []string
	targets          []target
	// bugDirs are the directories of saved bugs.
	bugDirs []string
	// testFiles has the Go test files of each package.
	testFiles map[string][]string
}

// target is a fuzz target.
type target struct{ dir, name string }

var (
	fuzzTarget   = regexp.MustCompile(`\nfunc (Fuzz\w*)\(\w+ \*testing\.F\)`)
	testFunction = regexp.MustCompile(`\nfunc ((?:Test|Fuzz)\w*)\(\w+ \*testing\.[TF]\)|\nfunc (Example\w*)\(\)`)
	constraint   = regexp.MustCompile(`(?m)^//go:build .*`)
	// listed matches a directory in .ci/race-packages.
	listed = regexp.MustCompile(`(?m)^[^#\s]\S*$`)
	// samples matches the import of a package that reads TENET_FULL.
	samples = regexp.MustCompile(`\t"github\.com/tenet-go/tenet/(internal/sample|explore/evidence/evidencetest|internal/harness/faultrun/faultruntest|internal/harness/servicetest)"\r?\n`)
)

func git(ctx context.Context, args ...string) (string, error) {
	var complaint strings.Builder
	command := exec.CommandContext(ctx, "git", args...)
	command.Stderr = &complaint
	output, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("git %s: %w: the deep tier needs git and a clone\n%s", args[0], err, &complaint)
	}
	return string(output), nil
}

// readCheckout reads the files of the current directory that git does not
// ignore, so that a clone gets the same hashes.
func readCheckout(ctx context.Context) (*tree, error) {
	list, err := git(ctx, "ls-files", "-z", "--cached", "--others", "--exclude-standard")
	if err != nil {
		return nil, err
	}
	return readTree(".", strings.FieldsFunc(list, func(r rune) bool { return r == 0 }))
}

// readTree reads those of the named files that exist and are regular.
func readTree(root string, names []string) (*tree, error) {
	content := map[string][]byte{}
	for _, name := range names {
		file := filepath.Join(root, filepath.FromSlash(name))
		info, err := os.Stat(file)
		if errors.Is(err, fs.ErrNotExist) || err == nil && !info.Mode().IsRegular() {
			continue
		}
		if content[name], err = os.ReadFile(file); err != nil {
			return nil, err
		}
	}
	return newTree(root, content), nil
}

func newTree(root string, content map[string][]byte) *tree {
	t := &tree{root: root, content: content, names: slices.Sorted(maps.Keys(content)), testFiles: map[string][]string{}}
	list := string(content[".ci/race-packages"])
	_, deep, _ := strings.Cut(list, "\n# Deep tier")
	t.raced, t.racedDeep = listed.FindAllString(list, -1), listed.FindAllString(deep, -1)
	for _, name := range t.names {
		t.index(name)
	}
	return t
}

// index adds what a file contributes to the lists.
func (t *tree) index(name string) {
	dir := path.Dir(name)
	if strings.HasSuffix(dir, "/testdata/bugs") && path.Ext(name) == ".patch" {
		t.bugDirs = appendNew(t.bugDirs, dir)
	}
	if strings.HasPrefix(name, ".") || strings.Contains("/"+name, "/testdata/") {
		return
	}
	if path.Base(name) == "go.mod" && dir != "." {
		t.modules = append(t.modules, dir)
	}
	if path.Ext(name) == ".go" {
		t.packages = appendNew(t.packages, dir)
	}
	if !strings.HasSuffix(name, "_test.go") {
		return
	}
	t.testFiles[dir] = append(t.testFiles[dir], name)
	if parts := strings.Split(dir, "/"); len(parts) > 1 && parts[0] == "bench" {
		t.benches = appendNew(t.benches, parts[1])
	}
	if samples.Match(t.content[name]) {
		t.sampled = appendNew(t.sampled, dir)
	}
	for _, found := range fuzzTarget.FindAllSubmatch(t.content[name], -1) {
		t.targets = append(t.targets, target{dir, string(found[1])})
	}
}

func appendNew(list []string, s string) []string {
	if slices.Contains(list, s) {
		return list
	}
	return append(list, s)
}

// moduleOf returns the directory of the module that contains a directory.
func (t *tree) moduleOf(dir string) string {
	for dir != path.Dir(dir) && !slices.Contains(t.modules, dir) {
		dir = path.Dir(dir)
	}
	return dir
}

// testsBelow returns the tests of all packages in and below a directory.
func (t *tree) testsBelow(top string) (all []input) {
	for _, dir := range t.packages {
		if strings.HasPrefix(dir+"/", top+"/") {
			all = append(all, tests(dir))
		}
	}
	return all
}

// codeBelow returns the packages in and below a directory, without their tests.
func (t *tree) codeBelow(top string) (all []input) {
	for _, in := range t.testsBelow(top) {
		all = append(all, code(in.path))
	}
	return all
}

// below returns the packages in and below a directory, with their tests. If the
// directory is a module, its requirements are among them.
func (t *tree) below(top string) []input {
	all := append(t.testsBelow(top), t.codeBelow(top)...)
	if slices.Contains(t.modules, top) {
		all = append(all, files(top+"/go.mod"))
	}
	return all
}

// testsIn returns the names of a package's tests, fuzz targets and examples: those
// that need the build tag extended, and those that need no tag of ours.
func (t *tree) testsIn(dir string) (extended, quick []string) {
	for _, file := range t.testFiles[dir] {
		tags := string(constraint.Find(t.content[file]))
		for _, found := range testFunction.FindAllSubmatch(t.content[file], -1) {
			name := string(found[1]) + string(found[2])
			switch {
			case strings.Contains(tags, "proof"):
			case strings.Contains(tags, "extended"):
				extended = append(extended, name)
			default:
				quick = append(quick, name)
			}
		}
	}
	return extended, quick
}
