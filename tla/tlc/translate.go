package tlc

import (
	"context"
	"os"
	"path/filepath"
)

// Translate returns a module as the PlusCal translator rewrites it, or "" if the
// translator rejects the algorithm. It does not change the file.
func (t *TLC) Translate(ctx context.Context, file string) (string, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return "", err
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
