// Package tlatext reads the TLA+ that a proof of Go code refers to. The verifier
// and the runtime for compiled proofs share it.
package tlatext

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"

	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/tla/config"
	"github.com/tenet-go/tenet/tla/modules"
	"github.com/tenet-go/tenet/tla/semantic"
)

// Load returns a module that extends the rules with the definitions, and the
// invariants that the configuration lists. files is the directory spec.
func Load(files fs.FS, r proof.Rules) (spec *semantic.Spec, invariants []string, err error) {
	text, err := fs.ReadFile(files, r.Config)
	if err != nil {
		return nil, nil, err
	}
	cfg, err := config.Parse(r.Config, text)
	if err != nil {
		return nil, nil, err
	}
	for _, name := range cfg.Invariants {
		invariants = append(invariants, name.Text)
	}
	const root = "ProofOfCode"
	dir, module := path.Dir(r.Config), strings.TrimSuffix(path.Base(r.Config), ".cfg")
	find := semantic.First(semantic.Folder(files, dir, dir), semantic.Library(modules.Find))
	spec, err = semantic.Load(func(name string) (semantic.Source, error) {
		if name != root {
			return find(name)
		}
		const format = "---- MODULE %s ----\nEXTENDS %s, Integers, Sequences\n%s\n====\n"
		return semantic.Source{File: "Rules.Definitions", Text: fmt.Appendf(nil, format, root, module, r.Definitions)}, nil
	}, root)
	return spec, invariants, err
}

var argument = regexp.MustCompile(`\$(\d)`)

// Expand replaces $1 to $9 with names of the same length, which keeps lists
// aligned. It returns the first n of these names.
func Expand(formula string, n int) (text string, names []string) {
	for i := range n {
		names = append(names, fmt.Sprint("G", i+1))
	}
	return argument.ReplaceAllString(formula, "G$1"), names
}
