package matrix

import (
	"context"
	"path"
	"path/filepath"
	"slices"
)

// OwnTests is a check by the tests of the packages that a mutant changes. For the
// source as it is, it runs those of all packages.
type OwnTests struct {
	// All are the packages that mutants change, from the module's root, with
	// slashes. If it is nil, they are those of the patches in the folder Bugs.
	All  []string
	Bugs string
	// Skip selects tests that are rungs of their own, as the flag skip of go test
	// does.
	Skip string
}

// Run implements Check.
func (o OwnTests) Run(ctx context.Context, w *Workspace) (Result, error) {
	packages, err := o.packages(w)
	if err != nil {
		return Result{}, err
	}
	sum := Result{Outcome: Passed}
	for _, pkg := range packages {
		tests, err := filepath.Glob(filepath.Join(w.Root, filepath.FromSlash(pkg), "*_test.go"))
		if err != nil {
			return sum, err
		}
		if len(tests) == 0 {
			continue
		}
		// Rapid draws the same in every run, and keeps no files of what fails.
		r, err := GoTest{
			Package: pkg, Tests: "^(Test|Example)", Skip: o.Skip, Args: []string{"-test.short"},
			Env: []string{"RAPID_SEED=1", "RAPID_NOFAILFILE=true", "RAPID_SHRINKTIME=0s"},
		}.Run(ctx, w)
		if err != nil {
			return r, err
		}
		if r.Outcome == NotRun && w.Hint != (Hint{}) {
			continue // the hinted test is in another package
		}
		sum = Result{Outcome: r.Outcome, Why: r.Why, Package: r.Package, Test: r.Test, Seconds: sum.Seconds + r.Seconds}
		if r.Outcome.Catches() {
			break
		}
	}
	return sum, nil
}

func (o OwnTests) packages(w *Workspace) ([]string, error) {
	if w.Mutant != nil {
		var own []string
		for file := range w.Mutant.Files {
			own = append(own, path.Dir(file))
		}
		slices.Sort(own)
		return slices.Compact(own), nil
	}
	if o.All != nil {
		return o.All, nil
	}
	patches, err := ReadPatches(w.Root, o.Bugs)
	return PackagesOf(patches), err
}

// PackagesOf returns the packages that patches change.
func PackagesOf(patches []Patch) (all []string) {
	for i := range patches {
		all = append(all, path.Dir(patches[i].File))
	}
	slices.Sort(all)
	return slices.Compact(all)
}
