package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

var patchedFile = regexp.MustCompile(`(?m)^\+\+\+ b/(\S+)`)

// patched returns the files that a patch changes, by absolute path, with their new
// content. It leaves the checkout as it is.
func patched(ctx context.Context, root, patch string) (map[string][]byte, error) {
	text, err := os.ReadFile(patch)
	if err != nil {
		return nil, err
	}
	dir, err := os.MkdirTemp("", "verifier")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir) //nolint:errcheck // a temporary directory
	names := patchedFile.FindAllStringSubmatch(string(text), -1)
	for _, match := range names {
		if !filepath.IsLocal(match[1]) || filepath.Ext(match[1]) != ".go" {
			return nil, fmt.Errorf("%s changes %s, expected only Go files of the checkout", patch, match[1])
		}
		if err := copyFile(filepath.Join(root, match[1]), filepath.Join(dir, match[1])); err != nil {
			return nil, err
		}
	}
	apply := exec.CommandContext(ctx, "git", "apply", "--unidiff-zero")
	apply.Dir, apply.Stdin = dir, bytes.NewReader(text)
	apply.Env = append(os.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(dir))
	if output, err := apply.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("%s does not apply: %w: %s", patch, err, bytes.TrimSpace(output))
	}
	files := map[string][]byte{}
	for _, match := range names {
		if files[filepath.Join(root, match[1])], err = os.ReadFile(filepath.Join(dir, match[1])); err != nil {
			return nil, err
		}
	}
	return files, nil
}

func copyFile(from, to string) error {
	text, err := os.ReadFile(from)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(to), 0o700); err != nil {
		return err
	}
	return os.WriteFile(to, text, 0o600)
}
