package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// program is the instrumented test binary of a target, with a bug.
type program struct{ path, protocol, bug string }

// freshBugs has a directory for each protocol.
const freshBugs = "bench/fuzz/testdata/"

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
	files := patchedFile.FindAllStringSubmatch(string(text), -1)
	if files == nil {
		return nil, errors.New("it changes no Go file")
	}
	p := &program{path: filepath.Join(dir, "target.test")}
	p.bug, _, _ = strings.Cut(string(text), "\n")
	p.protocol, _, _ = strings.Cut(strings.TrimPrefix(patch, freshBugs), "/")

	replaced := map[string]string{}
	for _, match := range files {
		name := match[1]
		replaced[name] = filepath.Join(dir, name)
		if err := copyFile(filepath.Join(root, name), replaced[name]); err != nil {
			return nil, err
		}
	}
	if err := command(ctx, dir, "git", "apply", "--recount", "--unidiff-zero", filepath.Join(root, patch)); err != nil {
		return nil, err
	}
	overlay, err := json.Marshal(map[string]any{"Replace": replaced})
	if err != nil {
		return nil, err
	}
	list := filepath.Join(dir, "overlay.json")
	if err := os.WriteFile(list, overlay, 0o600); err != nil {
		return nil, err
	}
	return p, command(ctx, root, "go", "test", "-c", "-fuzz=.", "-vet=off", "-ldflags=-s -w", "-overlay", list, "-o", p.path, "./"+p.protocol)
}

func copyFile(from, to string) error {
	content, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	return os.WriteFile(to, content, 0o600)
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
