package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/tenet-go/tenet/tla/check"
)

// The suffix of a dump's file selects its format. As in TLC, there is always
// one, so a mistyped command cannot overwrite a module.
const (
	graphSuffix  = ".dot"
	statesSuffix = ".dump"
)

// The styles of a graph, by the names that TLC has for them.
const (
	styleLabels = "actionlabels"
	styleColors = "colorize"
)

// ignoredStyles are the other words that TLC takes after -dump dot.
var ignoredStyles = []string{"snapshot", "constrained", "stuttering", "strict"}

// fromDump returns the flags for TLC's option -dump [FORMAT] FILE. next returns
// the arguments that follow the option, or "" after the last.
func fromDump(root *cobra.Command, next func() string) (flags []string, err error) {
	file, suffix := next(), statesSuffix
	words := strings.Split(file, ",")
	switch words[0] {
	case "json", "class":
		return nil, fmt.Errorf("-dump %s is not supported: expected -dump FILE or -dump dot,actionlabels FILE", file)
	case "dot":
		file, suffix = next(), graphSuffix
		var styles []string
		for _, word := range words[1:] {
			if slices.Contains(ignoredStyles, word) {
				root.PrintErrf("warning: the option -dump dot,%s has no effect here\n", word)
				continue
			}
			styles = append(styles, word)
		}
		flags = []string{"--dump-style=" + strings.Join(styles, ",")}
	}
	if file == "" || strings.HasPrefix(file, "-") {
		return nil, errors.New("-dump needs a file: expected -dump FILE or -dump dot,actionlabels FILE")
	}
	return append(flags, "--dump", strings.TrimSuffix(file, suffix)+suffix), nil
}

func (f *specCheckFlags) validateDump() error {
	for _, style := range f.dumpStyles {
		if style != styleLabels && style != styleColors {
			return fmt.Errorf("unknown style %q of the dump: expected actionlabels or colorize", style)
		}
	}
	switch suffix := filepath.Ext(f.dump); {
	case f.dump == "":
	case suffix != graphSuffix && suffix != statesSuffix:
		return fmt.Errorf("--dump %s: expected FILE.dot for the state graph, or FILE.dump for a list of states", f.dump)
	case suffix == statesSuffix && f.engine == engineTLC:
		return errors.New("--engine tlc dumps only the state graph: pass FILE.dot, or use --engine go")
	case f.recover != "":
		return errors.New("--dump does not work with --recover: the states before the checkpoint would be missing")
	}
	return nil
}

// createDump creates the file of --dump, if the flag is set.
func (f *specCheckFlags) createDump() (dump check.Dump, closeFile func() error, err error) {
	if f.dump == "" {
		return dump, func() error { return nil }, nil
	}
	if err := os.MkdirAll(filepath.Dir(f.dump), 0o750); err != nil {
		return dump, nil, fmt.Errorf("--dump: %w", err)
	}
	file, err := os.Create(f.dump)
	if err != nil {
		return dump, nil, fmt.Errorf("--dump: %w", err)
	}
	return check.Dump{
		To: file, Graph: filepath.Ext(f.dump) == graphSuffix,
		ActionLabels: slices.Contains(f.dumpStyles, styleLabels), Colorize: slices.Contains(f.dumpStyles, styleColors),
	}, file.Close, nil
}
