package main

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

const modulePath = "github.com/tenet-go/tenet"

// source is what the list needs to know about a checkout. The list is derived
// from it, so that a new package or fuzz target is checked without an edit here.
// Paths are relative to the root, with slashes.
type source struct {
	root string
	// modules are the directories of the modules other than the root module.
	modules []string
	// packages are the directories that have Go files.
	packages []string
	// tests describes the tests of each package that has some.
	tests map[string]*packageTests
	// racedServices and racedCheckers are the two parts of .ci/race-packages.
	racedServices []string
	racedCheckers []string
}

// packageTests describes the tests of one package.
type packageTests struct {
	// extended names the tests that need the build tag extended.
	extended []string
	// fuzzTargets names the fuzz targets.
	fuzzTargets []string
	// sampled reports whether the tests try more with TENET_FULL=1.
	sampled bool
	// readHistories reports whether the tests read the public histories.
	readHistories bool
}

var (
	fuzzTarget      = regexp.MustCompile(`\nfunc (Fuzz\w*)\(\w+ \*testing\.F\)`)
	testFunction    = regexp.MustCompile(`\nfunc ((?:Test|Fuzz)\w*)\(\w+ \*testing\.[TF]\)|\nfunc (Example\w*)\(\)`)
	buildConstraint = regexp.MustCompile(`(?m)^//go:build .*`)
	// samplingImport matches the import of a package that reads TENET_FULL.
	samplingImport = regexp.MustCompile(`\t"` + regexp.QuoteMeta(modulePath) + `/(internal/sample|explore/evidence/evidencetest|` +
		`internal/harness/faultrun/faultruntest|internal/harness/servicetest)"\r?\n`)
	historiesImport = regexp.MustCompile(`\t"` + regexp.QuoteMeta(modulePath) + `/internal/selftest/histories"\r?\n`)
	// racedPackage matches a line of .ci/race-packages that is no comment.
	racedPackage = regexp.MustCompile(`(?m)^[^#\s]\S*`)
)

// readSource reads the files below root that git does not ignore.
func readSource(ctx context.Context, root string) (*source, error) {
	raced, err := os.ReadFile(filepath.Join(root, ".ci", "race-packages"))
	if err != nil {
		return nil, fmt.Errorf("%w: run this command in the root of a checkout of Tenet", err)
	}
	services, checkers, _ := strings.Cut(string(raced), "\n# Only the soak")
	s := &source{
		root:          root,
		tests:         map[string]*packageTests{},
		racedServices: racedPackage.FindAllString(services, -1),
		// What follows the cut is the rest of that comment.
		racedCheckers: racedPackage.FindAllString("#"+checkers, -1),
	}

	files, err := output(ctx, "git", "-C", root, "ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.go", "*go.mod")
	if err != nil {
		return nil, err
	}
	for _, name := range strings.FieldsFunc(files, func(r rune) bool { return r == 0 }) {
		if err := s.add(name); err != nil {
			return nil, err
		}
	}
	slices.Sort(s.packages)
	s.packages = slices.Compact(s.packages)
	return s, nil
}

// add notes what one file contributes.
func (s *source) add(name string) error {
	if strings.Contains("/"+name, "/testdata/") {
		return nil
	}
	file := filepath.Join(s.root, filepath.FromSlash(name))
	if _, err := os.Stat(file); errors.Is(err, fs.ErrNotExist) {
		return nil // git lists a deleted file until its deletion is staged
	}

	dir := path.Dir(name)
	if path.Base(name) == "go.mod" {
		if dir != "." {
			s.modules = append(s.modules, dir)
		}
		return nil
	}
	s.packages = append(s.packages, dir)
	if !strings.HasSuffix(name, "_test.go") {
		return nil
	}

	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	if s.tests[dir] == nil {
		s.tests[dir] = &packageTests{}
	}
	s.tests[dir].add(string(text))
	return nil
}

// add notes the tests of one file.
func (p *packageTests) add(text string) {
	p.sampled = p.sampled || samplingImport.MatchString(text)
	p.readHistories = p.readHistories || historiesImport.MatchString(text)
	for _, found := range fuzzTarget.FindAllStringSubmatch(text, -1) {
		p.fuzzTargets = append(p.fuzzTargets, found[1])
	}

	// The tests with the tag proof have checks of their own.
	tags := buildConstraint.FindString(text)
	if !strings.Contains(tags, "extended") || strings.Contains(tags, "proof") {
		return
	}
	for _, found := range testFunction.FindAllStringSubmatch(text, -1) {
		p.extended = append(p.extended, found[1]+found[2])
	}
}

// testedPackages returns the packages of go.work's modules that have tests.
func (s *source) testedPackages() (dirs []string) {
	for _, dir := range s.packages {
		if s.tests[dir] != nil && inWorkspace(dir) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}

// inWorkspace reports whether a directory belongs to a module of go.work.
func inWorkspace(dir string) bool { return !isUnder(dir, "bench") && !isUnder(dir, verifierDir) }

// isUnder reports whether a path is the directory top, or is below it.
func isUnder(name, top string) bool { return strings.HasPrefix(name+"/", top+"/") }

// output runs a program, and returns its standard output without the last newline.
func output(ctx context.Context, program string, args ...string) (string, error) {
	var complaint strings.Builder
	command := exec.CommandContext(ctx, program, args...)
	command.Stderr = &complaint
	text, err := command.Output()
	if err != nil {
		return "", fmt.Errorf("%s %s: %w\n%s", program, strings.Join(args, " "), err, &complaint)
	}
	return strings.TrimSuffix(string(text), "\n"), nil
}
