package main

import (
	"path"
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
	codeKind   inputKind = "code"
	testsKind  inputKind = "tests"
	sourceKind inputKind = "source"
	filesKind  inputKind = "files"
	tlaKind    inputKind = "tla"
)

// code is a package without its tests. It depends on what it imports or embeds.
func code(dir string) input { return input{codeKind, dir} }

// tests are the test files and the testdata of a package. They depend on the
// package, on what they import, and on what they name by a relative path. A
// program that they build is not found: a check must declare it.
func tests(dir string) input { return input{testsKind, dir} }

// source is one Go file, which depends on what it imports. It is for a check
// that runs a small part of a package, such as one subcommand of tenet.
func source(file string) input { return input{sourceKind, file} }

// files is one file, or everything below a directory except Markdown.
func files(name string) input { return input{filesKind, name} }

// tlaModule is a .tla file. It depends on the modules that it extends or
// instantiates.
func tlaModule(file string) input { return input{tlaKind, file} }

var (
	// markdown is all pages.
	markdown = files("*.md")
	// everything is the input of checks that read the whole checkout, except for
	// its pages.
	everything = files(".")
)

// inputsOf returns the inputs that a file belongs to.
func inputsOf(file string) (all []input) {
	owner, _, isTestdata := strings.Cut("./"+file, "/testdata/")
	switch {
	case file == resultsFile:
		return nil
	case path.Ext(file) == ".md":
		return []input{markdown, files(file)}
	case isTestdata:
		all = append(all, tests(path.Clean(owner)))
	case strings.HasSuffix(file, "_test.go"):
		all = append(all, tests(path.Dir(file)), source(file))
	case path.Ext(file) == ".go":
		all = append(all, code(path.Dir(file)), source(file))
	case path.Ext(file) == ".tla":
		all = append(all, tlaModule(file))
	}
	for name := file; name != path.Dir(name); name = path.Dir(name) {
		all = append(all, files(name))
	}
	return append(all, everything)
}

// runsNodes reports whether an input is a package that runs nodes, with their
// goroutines, logs and connections.
//
// A protocol's test package imports some of those for its test of real
// processes. Its other checks step the core directly, and execute none of them,
// which TestCoreChecksRunOnlyTheirInputs confirms.
func runsNodes(in input) bool {
	if in.kind != codeKind {
		return false
	}
	switch in.path {
	case "host", "replicated", "recovery", "bft/group/grouptest":
		return true
	}
	return path.Base(in.path) == "processes" || strings.HasPrefix(in.path, "internal/harness/")
}
