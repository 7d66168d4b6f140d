package tlc

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
)

// runsTLC matches the PlusCal options spec and myspec, with which the translator
// starts TLC on a module that the option names.
var runsTLC = regexp.MustCompile(`options[^()\w]*\([^)]*spec`)

// Translate returns a module as the PlusCal translator rewrites it, or "" if the
// translator rejects the algorithm. It does not change the file, and returns an
// error if the module's options would make the translator start a program.
func (t *TLC) Translate(ctx context.Context, file string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", err
	} else if runsTLC.Match(text) {
		return "", errors.New("the options spec and myspec make the translator start a program")
	}
	work, err := os.MkdirTemp("", "tenet-pcal-")
	if err != nil {
		return "", err
	}
	defer func() { _ = os.RemoveAll(work) }()
	file = filepath.Join(work, filepath.Base(file))
	if err := os.WriteFile(file, text, 0o600); err != nil {
		return "", err
	}
	_, exitCode, err := t.run(ctx, work, append(t.javaOptions(Options{Brief: true}, work), "pcal.trans", "-nocfg", file), nil)
	if err != nil || exitCode != 0 {
		return "", err
	}
	text, err = os.ReadFile(file)
	return string(text), err
}
