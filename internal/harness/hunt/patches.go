package main

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/tenet-go/tenet/mutants/matrix"
)

// readBugs applies each selected patch of dir to copies of the files below root.
// It reports all patches that do not apply.
func readBugs(ctx context.Context, root, dir string, selected *regexp.Regexp) ([]matrix.Mutant, error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	var bugs []matrix.Mutant
	var errs []error
	for _, entry := range entries {
		name, isPatch := strings.CutSuffix(entry.Name(), ".patch")
		if !isPatch || !selected.MatchString(name) {
			continue
		}
		bug := matrix.Mutant{Name: name, Group: matrix.Scenario}
		if bug.Files, err = apply(ctx, root, filepath.Join(dir, entry.Name())); err != nil {
			errs = append(errs, fmt.Errorf("%s: %w", entry.Name(), err))
		}
		for file := range bug.Files {
			bug.Patched = max(bug.Patched, file) // any one, but always the same
		}
		bugs = append(bugs, bug)
	}
	if len(bugs) == 0 {
		return nil, fmt.Errorf("no patch in %s matches %q", dir, selected)
	}
	return bugs, errors.Join(errs...)
}

var (
	oldFile = regexp.MustCompile(`(?m)^--- a/(\S+)`)
	newFile = regexp.MustCompile(`(?m)^\+\+\+ b/(\S+)`)
)

// apply returns the files that a patch changes or adds.
func apply(ctx context.Context, root, patch string) (map[string][]byte, error) {
	text, err := os.ReadFile(patch)
	if err != nil {
		return nil, err
	}
	scratch, err := os.MkdirTemp("", "hunt")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(scratch) }()
	for _, match := range oldFile.FindAllStringSubmatch(string(text), -1) {
		if err := copyFile(root, scratch, match[1]); err != nil {
			return nil, err
		}
	}
	git := exec.CommandContext(ctx, "git", "apply", "--recount", "--unidiff-zero")
	git.Dir, git.Stdin = scratch, bytes.NewReader(text)
	git.Env = append(os.Environ(), "GIT_CEILING_DIRECTORIES="+filepath.Dir(scratch))
	if output, err := git.CombinedOutput(); err != nil {
		return nil, fmt.Errorf("git apply: %w: %s", err, bytes.TrimSpace(output))
	}
	files := map[string][]byte{}
	for _, match := range newFile.FindAllStringSubmatch(string(text), -1) {
		if files[match[1]], err = os.ReadFile(filepath.Join(scratch, match[1])); err != nil {
			return nil, err
		}
	}
	return files, nil
}

func copyFile(from, to, name string) error {
	if !filepath.IsLocal(name) {
		return fmt.Errorf("%s is outside the module", name)
	}
	content, err := os.ReadFile(filepath.Join(from, name))
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Join(to, filepath.Dir(name)), 0o700); err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(to, name), content, 0o600)
}
