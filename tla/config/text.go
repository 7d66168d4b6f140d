package config

import (
	"bytes"
	"fmt"
	"io"
	"regexp"
	"strings"

	"github.com/tenet-go/tenet/internal/table"
)

var section = regexp.MustCompile(`(?m)^-{4,}[ \t]*CONFIG[ \t]+\w+[ \t]*-{4,}((?s).*?)(^={4,}|\z)`) //nolint:gocritic // with (?m), ^ is the start of a line

// Text returns the configuration in the contents of a file, as UTF-8 without a
// byte order mark. For a .tla file it returns the section after the module
// that begins with "---- CONFIG Name ----", on its original lines.
func Text(file string, content []byte) ([]byte, error) {
	text, err := io.ReadAll(table.Decode(bytes.NewReader(content)))
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file, err)
	}
	name, isModule := strings.CutSuffix(file, ".tla")
	if !isModule {
		return text, nil
	}
	at := section.FindSubmatchIndex(text)
	if at == nil {
		return nil, fmt.Errorf("%s has no configuration: write %s.cfg, name one with --config, or add a ---- CONFIG section after the module", file, name)
	}
	return append(bytes.Repeat([]byte("\n"), bytes.Count(text[:at[2]], []byte("\n"))), text[at[2]:at[3]]...), nil
}
