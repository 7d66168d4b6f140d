package matrix

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/explore/evidence"
)

// Of returns a protocol of this module with the bugs that are kept with its
// tests, in <folder>/<name>test/testdata/bugs.
func Of(p *evidence.Protocol) *Subject {
	tests := path.Join(p.Folder(), p.Name+"test")
	packages := p.Packages
	if packages == nil {
		packages = []string{p.Folder()}
	}
	return &Subject{
		Name: p.Name, Packages: packages, Bugs: path.Join(tests, "testdata/bugs"),
		Liveness: p.Specification.Liveness,
		Rungs:    func(scratch string) []Rung { return protocolRungs(p, packages, tests, scratch) },
	}
}

// protocolRungs returns the rungs that look for mistakes in a protocol: the
// tests of its packages, and those of evidencetest.Rungs.
func protocolRungs(p *evidence.Protocol, packages []string, tests, scratch string) []Rung {
	code := []string{Syntax, Scenario}
	spec := protocolSpecification(p, tests, scratch)
	rung := func(name string, checks ...Check) Rung { return Rung{Name: name, Groups: code, Checks: checks} }
	named := func(name string, args ...string) Rung {
		return rung(name, GoTest{Package: tests, Tests: "^TestRungs$/^" + name + "$", Args: args})
	}
	var units, scenarios []Check
	for _, pkg := range packages {
		// Not every package links rapid, and so has its flags.
		env := []string{"RAPID_CHECKS=50", "RAPID_SEED=1", "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=0s"}
		units = append(units, GoTest{Package: pkg, Tests: "^(Test|Example)", Skip: "^TestScenario", Env: env})
		scenarios = append(scenarios, scenariosOf(pkg))
	}
	if !slices.Contains(packages, p.Folder()) { // the package that runs the core may have its scenarios
		scenarios = append(scenarios, scenariosOf(p.Folder()))
	}
	rungs := []Rung{
		rung("unit tests", units...),
		rung("scenarios", scenarios...),
		named("exhaustive"),
		{Name: "refinement", Groups: append(slices.Clone(code), Spec), Checks: []Check{spec.Refines()}},
		named("walk"),
		named("rapid", Drawing(200)...),
		named("machinetest", Drawing(30)...),
		{Name: "spec check", Groups: []string{Spec}, Checks: []Check{spec}},
	}
	if len(p.Rules) > 0 {
		rungs = append(rungs, named("rules"))
	}
	return rungs
}

// scenariosOf is a check by the scenario tests of a package, which may have none.
type scenariosOf string

// Run implements Check.
func (pkg scenariosOf) Run(ctx context.Context, w *Workspace) (Result, error) {
	r, err := GoTest{Package: string(pkg), Tests: "^TestScenario"}.Run(ctx, w)
	if errors.Is(err, errNoTests) {
		return Result{Outcome: Passed}, nil
	}
	return r, err
}

// Drawing returns the flags with which rapid makes that many checks, the same
// in every run. Failures are not shrunk and not kept.
func Drawing(checks int) []string {
	return []string{fmt.Sprintf("-rapid.checks=%d", checks), "-rapid.seed=1", "-rapid.nofailfile", "-rapid.shrinktime=0s"}
}

// protocolSpecification says how the specification is checked: by the quick
// models, and by those that patches name.
func protocolSpecification(p *evidence.Protocol, tests, scratch string) *Specification {
	s := &Specification{
		Scratch: scratch, Variable: "TENET_GRAPHS",
		Refinement: GoTest{Package: tests, Tests: "^TestRungs$/^refinement$"},
	}
	for _, m := range p.Models {
		if m.Quick && !m.CodeOnly {
			s.Models = append(s.Models, m.Name)
		}
	}
	folders := []string{path.Join("spec", p.Specification.Folder), path.Join("spec", p.Specification.Library)}
	s.Lay = func(root string, changed map[string][]byte, folder string) error {
		return lay(root, folders, changed, folder)
	}
	return s
}

// lay copies the files of a specification, some of them changed, to a folder.
func lay(root string, folders []string, changed map[string][]byte, folder string) error {
	for _, from := range folders {
		dir := filepath.Join(root, filepath.FromSlash(from))
		entries, err := os.ReadDir(dir)
		if err != nil {
			return err
		}
		for _, entry := range entries {
			base := entry.Name()
			if entry.IsDir() || strings.HasSuffix(base, ".md") {
				continue
			}
			content, mutated := changed[path.Join(from, base)]
			if !mutated {
				if content, err = os.ReadFile(filepath.Join(dir, base)); err != nil {
					return err
				}
			}
			if err := os.WriteFile(filepath.Join(folder, base), content, 0o600); err != nil {
				return err
			}
		}
	}
	return nil
}
