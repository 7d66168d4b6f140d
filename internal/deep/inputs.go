package main

import (
	"crypto/sha256"
	"fmt"
	"go/scanner"
	"go/token"
	"maps"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const modulePath = "github.com/tenet-go/tenet"

// input is a group of files on which the result of a check depends. It is
// defined by names alone, so that a deleted file still belongs to its inputs.
type input struct {
	kind inputKind
	path string
}

type inputKind string

const (
	codeKind  inputKind = "code"
	testsKind inputKind = "tests"
	filesKind inputKind = "files"
	tlaKind   inputKind = "tla"
)

// code is a package without its tests. It depends on what it imports or embeds.
func code(dir string) input { return input{codeKind, dir} }

// tests are the test files and the testdata of a package. They depend on the
// package, on what they import, and on what they name by a relative path.
func tests(dir string) input { return input{testsKind, dir} }

// files is one file, or everything below a directory.
func files(name string) input { return input{filesKind, name} }

// tlaModule is a .tla file. It depends on the modules that it extends or
// instantiates.
func tlaModule(file string) input { return input{tlaKind, file} }

var (
	// markdown is all pages. They belong to no other input.
	markdown = files("*.md")
	// everything is the input of checks that read the whole checkout.
	everything = files(".")
)

// inputsOf returns the inputs that a file belongs to.
func inputsOf(file string) (all []input) {
	owner, _, isTestdata := strings.Cut("./"+file, "/testdata/")
	switch {
	case file == resultsFile:
		return nil
	case path.Ext(file) == ".md":
		return []input{markdown}
	case isTestdata:
		all = append(all, tests(path.Clean(owner)))
	case strings.HasSuffix(file, "_test.go"):
		all = append(all, tests(path.Dir(file)))
	case path.Ext(file) == ".go":
		all = append(all, code(path.Dir(file)))
	case path.Ext(file) == ".tla":
		all = append(all, tlaModule(file))
	}
	for name := file; name != path.Dir(name); name = path.Dir(name) {
		all = append(all, files(name))
	}
	return append(all, everything)
}

// graph has the dependencies between the inputs of a checkout. They come from
// the source and not from go list, so they cover all modules and build
// constraints, need no downloads, and are the same on every system.
type graph struct {
	*tree
	// members are the files of each input.
	members map[input][]string
	// edges and sums cache the methods dependencies and sum.
	edges map[input][]input
	sums  map[input]string
}

func newGraph(t *tree) *graph {
	g := &graph{tree: t, members: map[input][]string{}, edges: map[input][]input{}, sums: map[input]string{}}
	for _, file := range t.names {
		for _, in := range inputsOf(file) {
			g.members[in] = append(g.members[in], file)
		}
	}
	return g
}

// closure returns all inputs of a check, each with its distance: 0 for those
// that the check declares, 1 for their dependencies, and so on.
func (g *graph) closure(c *check) map[input]int {
	distance := map[input]int{}
	for _, in := range c.inputs {
		distance[in] = 0
	}
	for queue := slices.Clone(c.inputs); len(queue) > 0; queue = queue[1:] {
		for _, next := range g.dependencies(queue[0]) {
			if _, seen := distance[next]; !seen {
				distance[next] = distance[queue[0]] + 1
				queue = append(queue, next)
			}
		}
	}
	return distance
}

// filesOf returns the sorted names of all files on which a check depends.
func (g *graph) filesOf(c *check) (names []string) {
	for in := range g.closure(c) {
		names = append(names, g.members[in]...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// hash identifies a check's definition and the contents of its inputs.
func (g *graph) hash(c *check) string {
	sums := map[string]bool{}
	for in := range g.closure(c) {
		if len(g.members[in]) > 0 {
			sums[g.sum(in)] = true
		}
	}
	h := sha256.New()
	fmt.Fprintf(h, "%q %q %q %s", c.command, c.expect, c.parameters, slices.Sorted(maps.Keys(sums)))
	return fmt.Sprintf("%.8x", h.Sum(nil))
}

// sum is the checksum of the names and contents of an input's files.
func (g *graph) sum(in input) string {
	if g.sums[in] == "" {
		h := sha256.New()
		for _, file := range g.members[in] {
			fmt.Fprintf(h, "%q %x\n", file, sha256.Sum256(g.content[file]))
		}
		g.sums[in] = fmt.Sprintf("%x", h.Sum(nil))
	}
	return g.sums[in]
}

// dependencies returns the inputs that an input uses directly.
func (g *graph) dependencies(in input) []input {
	all, known := g.edges[in]
	if known {
		return all
	}
	switch in.kind {
	case codeKind:
		module := g.moduleOf(in.path)
		all = append(g.usedByGo(in), files(path.Join(module, "go.mod")), files(path.Join(module, "go.sum")))
	case testsKind:
		all = append(g.usedByGo(in), code(in.path))
		all = append(all, g.besideTests(in.path)...)
	case tlaKind:
		all = g.usedByTLA(in.path)
	case filesKind:
	}
	g.edges[in] = all
	return all
}

// besideTests returns the files in a package's directory that are not Go, such
// as the spec of an example. Its tests can open them by their base names.
func (g *graph) besideTests(dir string) []input {
	return slices.DeleteFunc(g.matching(path.Join(dir, "*")), func(in input) bool { return path.Ext(in.path) == ".go" })
}

func (g *graph) matching(pattern string) (all []input) {
	for _, name := range g.names {
		if matches, _ := path.Match(pattern, name); matches { // the compiler rejects a malformed pattern
			all = append(all, files(name))
		}
	}
	return all
}

// usedByGo returns what the Go files of an input name in their string literals,
// including imports, and in their embed directives.
func (g *graph) usedByGo(in input) (all []input) {
	for _, file := range g.members[in] {
		if path.Ext(file) != ".go" {
			continue
		}
		var s scanner.Scanner
		source := g.content[file]
		s.Init(token.NewFileSet().AddFile(file, -1, len(source)), source, nil, scanner.ScanComments)
		for _, kind, text := s.Scan(); kind != token.EOF; _, kind, text = s.Scan() {
			switch kind {
			case token.STRING:
				literal, _ := strconv.Unquote(text) // the compiler rejects a malformed literal
				all = append(all, g.namedBy(in, literal)...)
			case token.COMMENT:
				all = append(all, g.embeddedBy(in, text)...)
			}
		}
	}
	return all
}

// relativePath matches a path that leaves the current directory, up to its
// first wildcard.
var relativePath = regexp.MustCompile(`\.\./[\w./-]*`)

// namedBy returns what a string literal of an input refers to.
func (g *graph) namedBy(in input, literal string) (all []input) {
	if literal == modulePath+"/spec" {
		return specsOf(in.path)
	}
	if dir, isPackage := strings.CutPrefix(literal, modulePath); isPackage {
		return []input{code(path.Join(".", dir))}
	}
	if in.kind != testsKind {
		return nil
	}
	for _, relative := range relativePath.FindAllString(literal, -1) {
		name := path.Join(in.path, relative)
		if ext := path.Ext(name); ext == ".cfg" || ext == ".tla" {
			all = append(all, tlaModule(strings.TrimSuffix(name, ext)+".tla"))
		}
		all = append(all, files(name))
	}
	return all
}

// embeddedBy returns the files that a comment embeds, if it is such a directive.
func (g *graph) embeddedBy(in input, comment string) (all []input) {
	patterns, isDirective := strings.CutPrefix(comment, "//go:embed ")
	if !isDirective {
		return nil
	}
	for pattern := range strings.FieldsSeq(patterns) {
		name := path.Join(in.path, pattern)
		all = append(all, files(name))
		all = append(all, g.matching(name)...)
	}
	return all
}

var (
	moduleList = regexp.MustCompile(`(?:EXTENDS|INSTANCE)\s+(\w+(?:\s*,\s*\w+)*)`)
	identifier = regexp.MustCompile(`\w+`)
)

// usedByTLA returns each place where a module that the file names could be.
func (g *graph) usedByTLA(file string) (all []input) {
	for _, list := range moduleList.FindAllSubmatch(g.content[file], -1) {
		for _, name := range identifier.FindAllString(string(list[1]), -1) {
			for _, dir := range []string{path.Dir(file), "spec/abstract", "tla/modules"} {
				all = append(all, tlaModule(path.Join(dir, name+".tla")))
			}
		}
	}
	return all
}
