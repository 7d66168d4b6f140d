package config

import (
	"bytes"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
)

var (
	moduleEnd = regexp.MustCompile(`={4,}`)
	section   = regexp.MustCompile(`(?m)^-{4,}[ \t]*CONFIG[ \t]+(\w+)[ \t]*-{4,}((?s).*?)(?:^={4,}|\z)`) //nolint:gocritic // with (?m), ^ is the start of a line
)

// Text returns the configuration in the contents of a file, as UTF-8 without a
// byte order mark. For a .tla file it returns the section after the module
// that begins with "---- CONFIG Name ----", on its original lines. Of several
// sections, it returns the one with the name of the module.
func Text(file string, content []byte) ([]byte, error) {
	text, err := io.ReadAll(table.Decode(bytes.NewReader(content)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	name, isModule := strings.CutSuffix(file, ".tla")
	if !isModule {
		return text, nil
	}
	end := moduleEnd.FindIndex(text)
	all := slices.DeleteFunc(section.FindAllSubmatchIndex(text, -1), func(at []int) bool { return len(end) == 0 || at[1] <= end[1] })
	if len(all) == 0 {
		return nil, fmt.Errorf("%s has no configuration: write %s.cfg and pass it in place of the module (or use tenet spec check --config FILE), or add a ---- CONFIG section after the module", file, name)
	}
	if len(all) > 1 {
		name = filepath.Base(name)
		if all = slices.DeleteFunc(all, func(at []int) bool { return string(text[at[2]:at[3]]) != name }); len(all) != 1 {
			return nil, fmt.Errorf("%s has several CONFIG sections: expected exactly one with the name %s", file, name)
		}
	}
	from, to := all[0][4], all[0][5]
	return append(bytes.Repeat([]byte("\n"), bytes.Count(text[:from], []byte("\n"))), text[from:to]...), nil
}
