package main

import (
	"bytes"
	"go/parser"
	"go/scanner"
	"go/token"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// usedByGo returns what the Go files of an input import and embed. For tests, it
// adds the files that they name.
func (g *graph) usedByGo(in input) (all []input) {
	for _, file := range g.members[in] {
		if path.Ext(file) != ".go" {
			continue
		}
		all = append(all, g.importedBy(file)...)
		all = append(all, g.embeddedBy(file)...)
		if in.kind == testsKind {
			all = append(all, g.namedBy(file, in.path)...)
		}
	}
	return all
}

// importedBy returns the packages of Tenet in the import declarations of a file.
func (g *graph) importedBy(file string) (all []input) {
	// With a syntax error, the result has the imports before it. The compiler
	// reports the error, and testdata may have one on purpose.
	parsed, _ := parser.ParseFile(token.NewFileSet(), file, g.content[file], parser.ImportsOnly)
	for _, declaration := range parsed.Imports {
		name, _ := strconv.Unquote(declaration.Path.Value)
		dir, isOurs := strings.CutPrefix(name+"/", modulePath+"/")
		if !isOurs {
			continue
		}
		dir = path.Clean(dir)
		if dir == "spec" {
			all = append(all, specsOf(path.Dir(file))...)
		} else {
			all = append(all, code(dir))
		}
	}
	return all
}

var embedDirective = regexp.MustCompile(`(?m)^[ \t]*//go:embed (.*)`)

// embeddedBy returns the files that a Go file embeds.
func (g *graph) embeddedBy(file string) (all []input) {
	if !bytes.Contains(g.content[file], []byte("//go:embed")) { // much cheaper than the pattern
		return nil
	}
	for _, directive := range embedDirective.FindAllSubmatch(g.content[file], -1) {
		for pattern := range strings.FieldsSeq(string(directive[1])) {
			name := path.Join(path.Dir(file), pattern)
			all = append(all, files(name))
			all = append(all, g.matching(name)...)
		}
	}
	return all
}

// relativePath matches a path that leaves the current directory, up to its
// first wildcard.
var relativePath = regexp.MustCompile(`\.\./[\w./-]*`)

// namedBy returns the pages, and the files outside of its directory, that a test
// names in a string. dir is the directory in which the test runs.
func (g *graph) namedBy(file, dir string) (all []input) {
	for _, literal := range stringLiterals(g.content[file]) {
		if path.Ext(literal) == ".md" {
			all = append(all, files(path.Join(dir, literal)))
		}
		for _, relative := range relativePath.FindAllString(literal, -1) {
			name := path.Join(dir, relative)
			if ext := path.Ext(name); ext == ".cfg" || ext == ".tla" {
				all = append(all, tlaModule(strings.TrimSuffix(name, ext)+".tla"))
			}
			all = append(all, files(name))
		}
	}
	return all
}

func stringLiterals(source []byte) (all []string) {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(source)), source, nil, 0)
	for {
		_, kind, text := s.Scan()
		switch kind {
		case token.EOF:
			return all
		case token.STRING:
			literal, _ := strconv.Unquote(text) // the compiler rejects a malformed literal
			all = append(all, literal)
		}
	}
}

// besideTests returns the data files in a package's directory, such as the spec
// of an example. Its tests can open them by their base names.
func (g *graph) besideTests(dir string) (all []input) {
	for _, in := range g.matching(path.Join(dir, "*")) {
		if ext := path.Ext(in.path); ext != ".go" && ext != ".md" {
			all = append(all, in)
		}
	}
	return all
}

// matching returns the files whose names match a pattern of path.Match.
func (g *graph) matching(pattern string) (all []input) {
	prefix := pattern
	if wildcard := strings.IndexAny(pattern, `*?[\`); wildcard >= 0 {
		prefix = pattern[:wildcard]
	}
	for _, name := range g.names {
		if !strings.HasPrefix(name, prefix) { // much cheaper than Match
			continue
		}
		if matches, _ := path.Match(pattern, name); matches { // the compiler rejects a malformed pattern
			all = append(all, files(name))
		}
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
