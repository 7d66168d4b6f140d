package main

import (
	"bytes"
	"fmt"
	"go/parser"
	"go/token"
	"path"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/check/protocols/models"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/proof/proofpatches"
	"github.com/tenet-go/tenet/mutants"
	"github.com/tenet-go/tenet/mutants/matrix"
)

// An injected bug tests the tests. Each saved bug is a check of its own, which is
// due when its patch, the patched function, or the test that catches it changes.

// injectedBugs returns the checks of all saved bugs.
func (c *catalog) injectedBugs() (all []check, err error) {
	for _, s := range mutants.Subjects() {
		ofSubject, err := c.bugsOf(s)
		if err != nil {
			return nil, err
		}
		all = append(all, ofSubject...)
	}
	ofSpecs, err := c.bugsForTLC()
	if err != nil {
		return nil, err
	}
	all = append(all, ofSpecs...)
	for _, core := range proof.Proved {
		ofProof, err := c.bugsForProof(core)
		if err != nil {
			return nil, err
		}
		all = append(all, ofProof...)
	}
	return scheduled(inTurn, all...), nil
}

// bugsOf returns the bugs that tenet mutants injects into a subject.
func (c *catalog) bugsOf(s *matrix.Subject) (all []check, err error) {
	ofCode, ofSpec, err := s.Patches(c.root)
	if err != nil {
		return nil, err
	}
	b := savedMutants(s)
	suspects := testsThatLookFor(s)
	for _, p := range slices.Concat(ofCode, ofSpec) {
		one := b.check("mutants/"+s.Name+"/"+p.ID(), strings.TrimSpace(p.Scenario+" "+p.Name))
		c.dependOnPatch(&one, &p)
		one.hint = c.known[one.name].hint
		one.suspects = append(slices.Clone(suspects), tests(path.Dir(p.File)))
		all = append(all, one)
	}
	return all, nil
}

// bugsForTLC returns the bugs of specs that TLC and the Go engine must catch.
func (c *catalog) bugsForTLC() (all []check, err error) {
	var patches []matrix.Patch
	for _, dir := range c.bugDirs {
		saved, err := matrix.ReadPatches(c.root, dir)
		if err != nil {
			return nil, err
		}
		patches = append(patches, saved...)
	}
	// The members of a batch must be neighbors.
	slices.SortStableFunc(patches, func(a, b matrix.Patch) int { return strings.Compare(path.Dir(a.File), path.Dir(b.File)) })

	batches := map[string]*batch{}
	for _, p := range patches {
		if p.Property == "" {
			continue
		}
		spec := path.Base(path.Dir(p.File))
		if batches[spec] == nil {
			batches[spec] = subtests("TestMutantsAreCaught/"+spec, fullGoTest+"./spec -deep")
		}
		one := batches[spec].check("tlc/mutants/"+spec+"/"+p.ID(), p.ID())
		one.needs = []string{needsTLC}
		c.dependOnPatch(&one, &p)
		all = append(all, one)
	}
	return all, nil
}

// bugsForProof returns the patches that the proof of a package must reject, or,
// if they are refactorings, accept. The proof is the test that catches them.
func (c *catalog) bugsForProof(core string) (all []check, err error) {
	expectations, err := proofpatches.Read(c.root, core)
	if err != nil {
		return nil, err
	}
	var theProof []input
	for _, name := range c.names {
		if path.Dir(name) == core && strings.HasPrefix(path.Base(name), "proof") && !strings.HasSuffix(name, "_test.go") {
			theProof = append(theProof, files(name))
		}
	}
	b := subtests("TestInjectedBugs/"+core, testVerifier+"-bugs "+core)
	for _, e := range expectations {
		if e.Verdict == "outside" {
			continue
		}
		one := b.check("proof/bugs/"+core+"/"+e.Name, e.Name, theProof...)
		one.needs = []string{"z3"}
		one.inputs = append(slices.Clone(one.inputs), files(e.Patch))
		one.parameters = fmt.Sprintf("%s %q", e.Verdict, e.Fields)
		for _, p := range hunksOf(string(c.content[e.Patch])) {
			c.dependOnPatch(&one, &p)
		}
		all = append(all, one)
	}
	return all, nil
}

// hunksOf returns the places that a unified diff changes, with File and Before.
// Unlike a saved bug, a refactoring may change several.
func hunksOf(diff string) (all []matrix.Patch) {
	file := ""
	for line := range strings.Lines(diff) {
		switch {
		case strings.HasPrefix(line, "--- "):
			file = strings.TrimSpace(strings.TrimPrefix(line, "--- a/"))
		case strings.HasPrefix(line, "@@ "):
			all = append(all, matrix.Patch{File: file})
		case all != nil && (line[0] == ' ' || line[0] == '-'):
			all[len(all)-1].Before += line[1:]
		}
	}
	return all
}

// dependOnPatch makes a check depend on a patch, and on what the patch changes.
func (c *catalog) dependOnPatch(one *check, p *matrix.Patch) {
	one.parameters += fmt.Sprintf("%q %q %q %q %q\n", p.File, p.Before, p.After, p.Model, p.Property)
	one.watched = append(one.watched, files(p.File))
	switch path.Ext(p.File) {
	case ".go":
		one.parameters += string(declarationsAround(c.content[p.File], p.Before))
	case ".tla":
		one.inputs = append(one.inputs, tlaModule(p.File))
	default:
		one.inputs = append(one.inputs, files(p.File))
	}
	if p.Model != "" {
		model := models.Model{Name: path.Join(path.Base(path.Dir(p.File)), p.Model)}
		one.inputs = append(one.inputs, modelInputs(model)...)
	}
}

// declarationsAround returns the tokens of the declarations that overlap a piece
// of Go source. If it cannot find the piece, it returns those of the whole file.
func declarationsAround(source []byte, piece string) (tokens []byte) {
	start := bytes.Index(source, []byte(piece))
	positions := token.NewFileSet()
	file, err := parser.ParseFile(positions, "", source, parser.SkipObjectResolution)
	if start < 0 || err != nil {
		return goTokens(source)
	}
	for _, declaration := range file.Decls {
		from := positions.Position(declaration.Pos()).Offset
		to := positions.Position(declaration.End()).Offset
		if from < start+len(piece) && start < to {
			tokens = append(tokens, goTokens(source[from:to])...)
		}
	}
	return tokens
}

// fileOfTest returns the file that defines a hinted test, or "".
func (g *graph) fileOfTest(hint matrix.Hint) string {
	definition := []byte("\nfunc " + hint.Test + "(")
	for _, file := range g.members[tests(hint.Package)] {
		if path.Dir(file) == hint.Package && bytes.Contains(g.content[file], definition) {
			return file
		}
	}
	return ""
}
