package matrix

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/mutants/syntax"
)

// The groups of mutants.
const (
	// Syntax is the group of mutants enumerated from the syntax tree.
	Syntax = "syntax"
	// Scenario is the group of mutants of the code after failures that real
	// systems had.
	Scenario = "scenario"
	// Spec is the group of mutants of the specification.
	Spec = "spec"
)

// Subject is a protocol whose mutants are tried.
type Subject struct {
	Name string
	// Packages are the folders whose syntax is mutated, from the module's root,
	// with slashes.
	Packages []string
	// Bugs is a folder of patches for ReadPatches, from the module's root, with
	// slashes. Those of files below spec/ are of the group Spec, the others of
	// Scenario.
	Bugs string
	// Liveness are models about whole behaviors. Patches that show in them are left
	// out: go test -tags extended ./spec -deep tries them.
	Liveness []string
	// Code and Specification are further patches of the groups Scenario and Spec.
	Code, Specification []Patch
	// Rungs returns the rungs that look for the mistakes. Scratch is a folder
	// for files that all mutants share.
	Rungs func(scratch string) []Rung
	// Survivors is the file that says why mutants that no rung catches are not
	// bugs, from the module's root, with slashes. "" is survivors.txt in the
	// folder Bugs.
	Survivors string
}

// Mutants returns the mutants of those groups, nil for all, patches first, and
// how many changes were dropped because they do not compile.
func (s *Subject) Mutants(ctx context.Context, root string, groups []string) (mutants []Mutant, dropped int, err error) {
	wanted := func(group string) bool { return groups == nil || slices.Contains(groups, group) }
	code, specification, err := s.Patches(root)
	if err != nil {
		return nil, 0, err
	}
	var errs []error
	for _, patched := range []struct {
		group   string
		patches []Patch
	}{{Scenario, code}, {Spec, specification}} {
		if wanted(patched.group) {
			some, err := Patched(root, patched.group, patched.patches)
			mutants, errs = append(mutants, some...), append(errs, err)
		}
	}
	if err := errors.Join(errs...); err != nil || !wanted(Syntax) {
		return mutants, 0, err
	}
	names := map[string]bool{}
	for _, pkg := range s.Packages {
		enumerated, rejected, err := enumerate(ctx, root, pkg)
		if err != nil {
			return nil, 0, err
		}
		for i := range enumerated {
			m := &enumerated[i]
			if names[m.Name] { // another package has a file and a function of the same names
				m.Name = pkg + "/" + m.Name
			}
			names[m.Name] = true
		}
		mutants, dropped = append(mutants, enumerated...), dropped+rejected
	}
	return mutants, dropped, nil
}

// Patches returns all patches of code and specification.
func (s *Subject) Patches(root string) (code, specification []Patch, err error) {
	if s.Bugs == "" {
		return s.Code, s.Specification, nil
	}
	code, specification = slices.Clone(s.Code), slices.Clone(s.Specification)
	kept, err := ReadPatches(root, s.Bugs)
	for _, p := range kept {
		if slices.Contains(s.Liveness, p.Model) {
			continue
		}
		if strings.HasPrefix(p.File, "spec/") {
			p.Name = "spec: " + p.Name
			specification = append(specification, p)
		} else {
			code = append(code, p)
		}
	}
	return code, specification, err
}

// enumerate makes mutants of the syntax tree of a package. They are built once,
// together.
func enumerate(ctx context.Context, root, pkg string) (mutants []Mutant, dropped int, err error) {
	p, err := syntax.Load(ctx, filepath.Join(root, filepath.FromSlash(pkg)))
	if err != nil {
		return nil, 0, err
	}
	found, dropped := p.Mutants()
	instrumented, err := p.Instrument(found)
	if err != nil {
		return nil, 0, err
	}
	files := map[string][]byte{}
	for name, content := range instrumented {
		files[path.Join(pkg, name)] = content
	}
	for i := range found {
		m := &found[i]
		mutants = append(mutants, Mutant{
			Name: m.Name, Group: Syntax, Mistake: m.Before + " -> " + m.After, Files: files,
			Build: "syntax+" + fileName(pkg), Env: []string{fmt.Sprintf("%s=%d", syntax.Variable, i+1)},
			Place: Place{File: path.Join(pkg, m.File), Line: m.Line, Column: m.Column},
		})
	}
	return mutants, dropped, nil
}

// ReadSurvivors reads the file of arguments.
func (s *Subject) ReadSurvivors(root string) ([]Survivor, error) {
	name := cmp.Or(s.Survivors, path.Join(s.Bugs, "survivors.txt"))
	content, err := os.ReadFile(filepath.Join(root, filepath.FromSlash(name)))
	if s.Survivors == "" && errors.Is(err, fs.ErrNotExist) {
		return nil, nil // there is no file if all mutants are caught
	}
	if err != nil {
		return nil, err
	}
	all, err := ReadSurvivors(content)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return all, nil
}
