package main

import (
	"errors"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
)

const (
	module = "github.com/tenet-go/tenet/"
	// self has the application and the client's loop.
	self = "internal/selftest/share"
)

// proofs has the functions that each proof executes, by the proof's directory. A name
// is like Node.Step, or like machine.Output.Send outside of that directory.
type proofs map[string]map[string]bool

// parseProofs reads the output of the verifier.
func parseProofs(report string) (proofs, error) {
	all, dir := proofs{}, ""
	plain := strings.NewReplacer("(", "", ")", "", "*", "")
	for line := range strings.SplitSeq(report, "\n") {
		if name, _, isSummary := strings.Cut(line, ": proved "); isSummary {
			dir = path.Clean(name)
		}
		if list, isList := strings.CutPrefix(line, "functions: "); isList {
			all[dir] = map[string]bool{}
			for name := range strings.SplitSeq(list, ", ") {
				all[dir][plain.Replace(name)] = true
			}
		}
	}
	if len(all) == 0 {
		return nil, errors.New("it lists no functions: run the verifier with -v")
	}
	return all, nil
}

func (p proofs) cover(dir, function string) bool {
	for _, names := range p {
		if names[path.Base(dir)+"."+function] {
			return true
		}
	}
	return p[dir][function]
}

// share counts statements.
type share struct {
	// distinct counts those that at least every second call executes, and executed counts
	// each execution of any statement, per call.
	distinct, executed fraction
	// provedIn divides the proved part of distinct by directory.
	provedIn map[string]int
}

type fraction struct{ proved, all float64 }

func (f *fraction) add(statements float64, isProved bool) {
	f.all += statements
	if isProved {
		f.proved += statements
	}
}

func (f fraction) String() string {
	return fmt.Sprintf("%.0f of %.0f (%.0f %%)", f.proved, f.all, 100*f.proved/f.all)
}

func (s share) String() string {
	text := fmt.Sprintf("  executions of statements in proved functions, per call: %v\n", s.executed)
	text += fmt.Sprintf("  distinct statements in proved functions: %v\n", s.distinct)
	for _, dir := range slices.Sorted(maps.Keys(s.provedIn)) {
		text += fmt.Sprintf("    %5d in %s\n", s.provedIn[dir], dir)
	}
	return text
}

// measure sums up the coverage profile of a number of calls.
func measure(checkout fs.FS, profile string, proved proofs, calls int) (share, error) {
	s := share{provedIn: map[string]int{}}
	code := source{checkout, token.NewFileSet(), map[string]*ast.File{}}
	for line := range strings.Lines(profile) {
		file, block, _ := strings.Cut(strings.TrimPrefix(line, module), ":")
		dir := path.Dir(file)
		if file == "mode" || dir == self {
			continue
		}
		var firstLine, unused, statements, count int
		if _, err := fmt.Sscanf(block, "%d.%d,%d.%d %d %d", &firstLine, &unused, &unused, &unused, &statements, &count); err != nil {
			return s, fmt.Errorf("the profile has the line %q: %w", line, err)
		}
		if count == 0 {
			continue
		}
		function, err := code.functionAt(file, firstLine)
		if err != nil {
			return s, err
		}
		isProved := proved.cover(dir, function)
		s.executed.add(float64(statements*count)/float64(calls), isProved)
		if 2*count < calls {
			continue
		}
		s.distinct.add(float64(statements), isProved)
		if isProved {
			s.provedIn[dir] += statements
		}
	}
	return s, nil
}

// source parses each file of a checkout once.
type source struct {
	checkout  fs.FS
	positions *token.FileSet
	parsed    map[string]*ast.File
}

// functionAt returns the name of the declared function around a line, or "".
func (s source) functionAt(file string, line int) (string, error) {
	if s.parsed[file] == nil {
		text, err := fs.ReadFile(s.checkout, file)
		if err != nil {
			return "", err
		}
		if s.parsed[file], err = parser.ParseFile(s.positions, file, text, parser.SkipObjectResolution); err != nil {
			return "", err
		}
	}
	for _, d := range s.parsed[file].Decls {
		f, isFunction := d.(*ast.FuncDecl)
		if isFunction && s.positions.Position(f.Pos()).Line <= line && line <= s.positions.Position(f.End()).Line {
			return nameOf(f), nil
		}
	}
	return "", nil
}

func nameOf(f *ast.FuncDecl) string {
	if f.Recv == nil {
		return f.Name.Name
	}
	receiver := strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*")
	receiver, _, _ = strings.Cut(receiver, "[") // its type parameters
	return receiver + "." + f.Name.Name
}
