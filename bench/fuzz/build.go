package main

import (
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

//go:embed testdata/random.go.txt
var randomTest string

// program is the instrumented test binary of a target, with a bug.
type program struct{ path, protocol, bug string }

var patchedFile = regexp.MustCompile(`(?m)^\+\+\+ b/(.*\.go)$`)

// build compiles a program in dir. It does not change the checkout.
func build(ctx context.Context, dir, patch string) (*program, error) {
	root, err := filepath.Abs("../..")
	if err != nil {
		return nil, err
	}
	text, err := os.ReadFile(filepath.Join(root, patch))
	if err != nil {
		return nil, err
	}
	file := patchedFile.FindStringSubmatch(string(text))
	if file == nil {
		return nil, errors.New("it changes no Go file")
	}
	p := &program{path: filepath.Join(dir, "target.test")}
	p.protocol, _, _ = strings.Cut(patch, "/")
	p.bug, _, _ = strings.Cut(string(text), "\n")

	source, err := os.ReadFile(filepath.Join(root, file[1]))
	if err != nil {
		return nil, err
	}
	patched, test, list := filepath.Join(dir, file[1]), filepath.Join(dir, "random_test.go"), filepath.Join(dir, "overlay.json")
	overlay, err := json.Marshal(map[string]any{"Replace": map[string]string{file[1]: patched, "fuzz/" + p.protocol + "/random_test.go": test}})
	if err != nil {
		return nil, err
	}
	if err := errors.Join(
		os.MkdirAll(filepath.Dir(patched), 0o700),
		os.WriteFile(patched, source, 0o600),
		os.WriteFile(test, []byte("package "+p.protocol+"\n"+randomTest), 0o600),
		os.WriteFile(list, overlay, 0o600),
	); err != nil {
		return nil, err
	}
	if err := command(ctx, dir, "git", "apply", "--recount", "--unidiff-zero", filepath.Join(root, patch)); err != nil {
		return nil, err
	}
	return p, command(ctx, root, "go", "test", "-c", "-fuzz=.", "-vet=off", "-ldflags=-s -w", "-overlay", list, "-o", p.path, "./fuzz/"+p.protocol)
}

func command(ctx context.Context, dir, name string, args ...string) error {
	c := exec.CommandContext(ctx, name, args...)
	c.Dir = dir
	c.Env = append(c.Environ(), "GOGC=400") // the compiler then takes a third less time
	if out, err := c.CombinedOutput(); err != nil {
		return fmt.Errorf("%v: %w\n%s", c, err, out)
	}
	return nil
}
