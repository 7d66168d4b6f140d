package main

import (
	"cmp"
	"context"
	"math"
	"path"
	"slices"
	"strings"
)

// This file orders the checks of the merge gate. The order decides only which
// checks fit into its time, and never a verdict.

// importGraph has the imports between the packages of the workspace, by directory.
type importGraph struct {
	// code has an entry for each package.
	code map[string][]string
	// tests has what a package's tests import.
	tests map[string][]string
}

// unrelated is the distance of a check that no change reaches.
const unrelated = math.MaxInt

func readImports(ctx context.Context) (importGraph, error) {
	const format = `{{.ImportPath}}|{{join .Imports " "}}|{{join .TestImports " "}} {{join .XTestImports " "}}`
	listing, err := output(ctx, "go", "list", "-tags", "extended", "-f", format, "work")
	if err != nil {
		return importGraph{}, err
	}

	g := importGraph{code: map[string][]string{}, tests: map[string][]string{}}
	for line := range strings.Lines(listing) {
		columns := strings.Split(line, "|")
		dir := ownDirs(columns[0])[0]
		g.code[dir] = ownDirs(columns[1])
		g.tests[dir] = ownDirs(columns[2])
	}
	return g, nil
}

// ownDirs returns the directories of Tenet's packages in a list of import paths.
func ownDirs(importPaths string) (dirs []string) {
	for importPath := range strings.FieldsSeq(importPaths) {
		if isUnder(importPath, modulePath) {
			dirs = append(dirs, path.Clean("./"+strings.TrimPrefix(importPath, modulePath)))
		}
	}
	return dirs
}

// sortByDistance puts the checks that are nearest to the changed files first.
//
// The distance of a check is 0 if a change is in one of its paths. Otherwise it is
// the length of the shortest chain of imports from one of them to changed code.
func (g importGraph) sortByDistance(checks []check, changed []string) {
	places := g.distances(changed)
	distance := map[string]int{}
	for _, c := range checks {
		distance[c.name] = unrelated
		for place, steps := range places {
			if slices.ContainsFunc(c.near, func(near string) bool { return covers(near, place) }) {
				distance[c.name] = min(distance[c.name], steps)
			}
		}
	}
	slices.SortStableFunc(checks, func(a, b check) int { return cmp.Compare(distance[a.name], distance[b.name]) })
}

// covers reports whether one of a check's paths includes a file or a package.
func covers(near, place string) bool {
	if top, isTree := strings.CutSuffix(near, "/..."); isTree {
		return top == "." || isUnder(place, top)
	}
	return near == place
}

// distances returns the distance of each file and package that a change reaches.
func (g importGraph) distances(changed []string) map[string]int {
	// Importers are affected only by a package's code, and not by its tests.
	ofCode := map[string]int{}
	all := map[string]int{}
	for _, file := range changed {
		dir, _, isTestData := strings.Cut("./"+path.Dir(file)+"/", "/testdata/")
		dir = path.Clean(dir)
		all[file] = 0
		if path.Ext(file) == ".md" && !isTestData {
			continue // a README is no part of the package beside it
		}
		all[dir] = 0
		if !isTestData && !strings.HasSuffix(file, "_test.go") {
			ofCode[dir] = 0
		}
	}

	// Each round adds the packages that are one import further away.
	for steps := 1; ; steps++ {
		reached := importersAt(g.code, ofCode, steps-1)
		for _, dir := range slices.Concat(reached, importersAt(g.tests, ofCode, steps-1)) {
			if _, known := all[dir]; !known {
				all[dir] = steps
			}
		}

		before := len(ofCode)
		for _, dir := range reached {
			if _, known := ofCode[dir]; !known {
				ofCode[dir] = steps
			}
		}
		if len(ofCode) == before {
			return all
		}
	}
}

// importersAt returns the packages that import one whose distance is steps.
func importersAt(imports map[string][]string, distance map[string]int, steps int) (dirs []string) {
	isAtSteps := func(dir string) bool {
		found, known := distance[dir]
		return known && found == steps
	}
	for dir, imported := range imports {
		if slices.ContainsFunc(imported, isAtSteps) {
			dirs = append(dirs, dir)
		}
	}
	return dirs
}
