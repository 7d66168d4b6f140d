// Package models lists the TLA+ models of this repository, for Tenet's own
// tests. It reads their expected state counts from the READMEs in spec.
package models

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strconv"
	"strings"
)

// Model is a row in a README's table of models.
type Model struct {
	// Name is the directory and the model, such as "twopc/MCLiveness".
	Name string
	// Liveness means that the model has temporal properties.
	Liveness bool
	// Distinct and Generated count states. Depth is 0 if the row has none.
	Distinct, Generated, Depth int64
}

var row = regexp.MustCompile("^\\| `(MC\\w+)`([^|]*)\\|.*\\| ([\\d,]+) \\| ([\\d,]+) \\| ([\\d,]*) ?\\|$")

// IsDefault reports whether a configuration file is the default model of a
// spec, such as raft/Raft.cfg. It states its own count, and has no row.
func IsDefault(config string) bool {
	return !NeedsRow(config) && !strings.HasSuffix(config, "Proof.cfg")
}

// NeedsRow reports whether a configuration file must have a row in its README.
func NeedsRow(config string) bool {
	return strings.HasPrefix(path.Base(config), "MC")
}

// Read returns a model for each configuration file MC*.cfg in the subdirectories
// of spec. A file without a row, or a row without a file, is an error.
func Read(spec fs.FS) ([]Model, error) {
	configs, err := fs.Glob(spec, "*/*.cfg")
	if err != nil {
		return nil, err
	}
	pages, err := fs.Glob(spec, "*/README.md")
	if err != nil {
		return nil, err
	}
	var all []Model
	listed := map[string]bool{}
	for _, page := range pages {
		text, err := fs.ReadFile(spec, page)
		if err != nil {
			return nil, err
		}
		for line := range strings.Lines(string(text)) {
			cells := row.FindStringSubmatch(strings.TrimSpace(line))
			if cells == nil {
				continue
			}
			name := path.Join(path.Dir(page), cells[1])
			if listed[name] {
				break // a second table about the same models
			}
			if _, err := fs.Stat(spec, name+".cfg"); err != nil {
				return nil, fmt.Errorf("%s lists a model without a configuration: %w", page, err)
			}
			listed[name] = true
			all = append(all, Model{name, strings.Contains(cells[2], "liveness"), number(cells[3]), number(cells[4]), number(cells[5])})
		}
	}
	for _, config := range configs {
		if NeedsRow(config) && !listed[strings.TrimSuffix(config, ".cfg")] {
			return nil, fmt.Errorf("%s is not in the table of %s/README.md: add a row with its state counts", config, path.Dir(config))
		}
	}
	return all, nil
}

// number parses digits with thousands separators. An empty cell is 0.
func number(cell string) int64 {
	n, _ := strconv.ParseInt(strings.ReplaceAll(cell, ",", ""), 10, 64) // the pattern allows only digits
	return n
}
