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
	"github.com/tenet-go/tenet/tla/syntax"
)

// Load returns a module that extends the rules with the definitions, and the
// configuration of their proof. files is the directory spec.
func Load(files fs.FS, r proof.Rules) (spec *semantic.Spec, cfg *config.Config, err error) {
	text, err := fs.ReadFile(files, r.Config)
	if err != nil {
		return nil, nil, err
	}
	cfg, err = config.Parse(r.Config, text)
	if err != nil {
		return nil, nil, err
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
	return spec, cfg, err
}

// Next returns the action for which the invariants are proved, or nil. A module
// may have other actions, even one that is called Next.
func Next(spec *semantic.Spec, cfg *config.Config) *semantic.Object {
	if cfg.Specification == nil {
		return nil
	}
	specification := spec.Root.Lookup(cfg.Specification.Text)
	if specification == nil || specification.Body == nil {
		return nil
	}
	var actions []syntax.Expr
	syntax.Inspect(specification.Body, func(n syntax.Node) bool {
		if box, ok := n.(*syntax.Box); ok {
			actions = append(actions, box.Action)
		}
		return true
	})
	if len(actions) != 1 {
		return nil
	}
	name, isName := actions[0].(*syntax.Apply)
	if !isName {
		return nil
	}
	return spec.Info.Uses[name].Object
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
