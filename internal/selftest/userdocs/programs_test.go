//go:build extended

package userdocs

import (
	"errors"
	"go/ast"
	"go/build"
	"go/parser"
	"go/scanner"
	"go/token"
	"go/types"
	"io"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

// tokens returns Go code without its layout and comments.
func tokens(code string) string {
	var s scanner.Scanner
	s.Init(token.NewFileSet().AddFile("", -1, len(code)), []byte(code), nil, 0)
	var out strings.Builder
	for {
		switch _, kind, text := s.Scan(); {
		case kind == token.EOF:
			return out.String()
		case kind == token.SEMICOLON:
		case text != "":
			out.WriteString(" " + text + " ")
		default:
			out.WriteString(" " + kind.String() + " ")
		}
	}
}

// omission is a line of a go block that stands for any code.
var omission = regexp.MustCompile(`(?m)^\s*// \.\.\..*$`)

// An excerpt is a go block, as the tokens of its parts between omissions. Package
// docs has checked that each block of the release is from one of its Go files.
type excerpt []string

func excerptsOf(pages []page) (all []excerpt) {
	for _, p := range pages {
		for _, code := range p.code("go") {
			var e excerpt
			for _, part := range omission.Split(code, -1) {
				e = append(e, tokens(part))
			}
			all = append(all, e)
		}
	}
	return all
}

func (e excerpt) isIn(fileTokens string) bool {
	return !slices.ContainsFunc(e, func(part string) bool { return !strings.Contains(fileTokens, part) })
}

var (
	packageClause  = regexp.MustCompile(`(?m)^package (\w+)`)
	exampleFile    = regexp.MustCompile(`^examples/|(^|/)example\w*_test\.go$`)
	internalImport = regexp.MustCompile(`"` + regexp.QuoteMeta(modulePath) + `/([\w/]+/)?internal[/"]`)
)

// builds reports whether a file's name and constraints select it on this system.
func builds(t *testing.T, file, text string) bool {
	context := build.Default
	context.BuildTags = []string{"extended"}
	context.OpenFile = func(string) (io.ReadCloser, error) { return io.NopCloser(strings.NewReader(text)), nil }
	matches, err := context.MatchFile(path.Split(file))
	require.NoError(t, err)
	return matches
}

// outsidePackages returns the packages that use Tenet through its API: those in
// examples, and external tests. The keys have the form "directory name".
func (s sources) outsidePackages(t *testing.T) map[string]sources {
	packages := map[string]sources{}
	for file, text := range s {
		if path.Ext(file) != ".go" || notForUsers.MatchString(file) || !builds(t, file, text) {
			continue
		}
		name := packageClause.FindStringSubmatch(text)[1]
		if !strings.HasPrefix(file, "examples/") && !strings.HasSuffix(name, "_test") {
			continue
		}
		key := path.Dir(file) + " " + name
		if packages[key] == nil {
			packages[key] = sources{}
		}
		packages[key][file] = text
	}
	return packages
}

// A typeChecker checks packages of the release against the checkout.
type typeChecker struct {
	t        *testing.T
	checkout types.Importer
	// whole has the files in which each error counts. In the others, which are
	// Tenet's own tests, an error counts only on a line that is in shown.
	whole map[string]bool
	shown map[string]string // tokens, by file
	// examples has the release's packages that other examples may import, by
	// import path. imported has those that are checked already.
	examples map[string]sources
	imported map[string]*types.Package
}

// add notes what users see of a package, and reports whether they see anything.
func (c *typeChecker) add(files sources, excerpts []excerpt, today map[string]bool) (isSeen bool) {
	for file, text := range files {
		// The examples of a library go with it. TestShownNamesExist decides whether it may.
		isKept := strings.HasPrefix(file, "examples/") || today["./"+path.Dir(file)]
		c.whole[file] = isKept && exampleFile.MatchString(file) && !internalImport.MatchString(text)
		fileTokens := tokens(text)
		for _, e := range excerpts {
			if e.isIn(fileTokens) {
				c.shown[file] += strings.Join(e, "\n") + "\n"
			}
		}
		isSeen = isSeen || c.whole[file] || c.shown[file] != ""
	}
	return isSeen
}

// Import returns an example as the release has it, and any other package as the
// checkout has it.
func (c *typeChecker) Import(importPath string) (*types.Package, error) {
	files, isExample := c.examples[importPath]
	if !isExample {
		return c.checkout.Import(importPath)
	}
	if c.imported[importPath] == nil {
		c.imported[importPath], _ = c.check(importPath, files.edited(programEdits)) // its own check reports errors
	}
	return c.imported[importPath], nil
}

func (c *typeChecker) check(importPath string, files sources) (_ *types.Package, faults []string) {
	positions := token.NewFileSet()
	var syntax []*ast.File
	for _, file := range slices.Sorted(maps.Keys(files)) {
		parsed, err := parser.ParseFile(positions, file, files[file], parser.SkipObjectResolution)
		require.NoError(c.t, err)
		syntax = append(syntax, parsed)
	}
	config := types.Config{Importer: c, Error: func(err error) {
		typeError, _ := errors.AsType[types.Error](err) // Config.Error gets no other type
		at := positions.Position(typeError.Pos)
		line := strings.Split(files[at.Filename], "\n")[at.Line-1]
		if c.counts(at.Filename, line) {
			faults = append(faults, err.Error())
		}
	}}
	checked, _ := config.Check(importPath, positions, syntax, nil) // faults has the errors
	return checked, faults
}

// counts reports whether an error on a line would hit a user.
func (c *typeChecker) counts(file, line string) bool {
	if c.whole[file] || strings.Contains(c.shown[file], tokens(line)) {
		return true
	}
	// No page of the release shows a line that an upgrade step has changed.
	return c.shown[file] != "" && slices.ContainsFunc(programEdits, func(e edit) bool {
		return e.new != "" && strings.Contains(line, e.new)
	})
}

// importsOf returns the import paths in the packages, after the edits.
func importsOf(t *testing.T, packages []sources) []string {
	found := map[string]bool{}
	for _, files := range packages {
		// The files are also checked without each edit.
		for _, version := range []sources{files, files.edited(programEdits)} {
			for file, text := range version {
				parsed, err := parser.ParseFile(token.NewFileSet(), file, text, parser.ImportsOnly)
				require.NoError(t, err)
				for _, spec := range parsed.Imports {
					found[strings.Trim(spec.Path.Value, `"`)] = true
				}
			}
		}
	}
	return slices.Sorted(maps.Keys(found))
}

func TestProgramsWork(t *testing.T) {
	released, checkout := readTrees(t)
	excerpts := excerptsOf(released.userPages())
	today := checkout.pathsAndTargets()
	c := &typeChecker{
		t: t, whole: map[string]bool{readme: true}, shown: map[string]string{},
		examples: map[string]sources{}, imported: map[string]*types.Package{},
	}

	programs := []sources{readmeProgram(t, released)}
	packages := released.outsidePackages(t)
	for _, key := range slices.Sorted(maps.Keys(packages)) {
		if c.add(packages[key], excerpts, today) {
			programs = append(programs, packages[key])
		}
		if dir, name, _ := strings.Cut(key, " "); !strings.HasSuffix(name, "_test") {
			c.examples[modulePath+"/"+dir] = packages[key]
		}
	}
	maps.DeleteFunc(c.whole, func(_ string, isWhole bool) bool { return !isWhole })
	t.Logf("%d packages, with %d whole files; the pages have %d go blocks, from %d files", len(programs), len(c.whole), len(excerpts), len(c.shown))
	require.Contains(t, c.whole, "examples/counter/main.go")
	require.Contains(t, c.whole, "example_test.go")
	require.Contains(t, c.shown, "replicated/typed_test.go")

	c.checkout = compile(t, importsOf(t, programs))
	report(t, checkEdited(programs, programEdits, func(files sources) []string {
		_, faults := c.check("program", files)
		if program, isReadme := files[readme]; isReadme && len(faults) == 0 {
			return runReadme(t, program)
		}
		return faults
	}))
}
