package main

import (
	"compress/gzip"
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/tenet-go/tenet/internal/verifier/smt"
	"github.com/tenet-go/tenet/internal/verifier/symbolic"
)

// queriesFile returns the file in dir for the queries of a proof. Its name has
// a hash of all that the queries depend on, so those of other code are never
// mistaken for them.
func queriesFile(ctx context.Context, dir string, source symbolic.Source, o symbolic.Options) (string, error) {
	files, err := proofInputs(ctx, source)
	if err != nil {
		return "", err
	}
	hash := sha256.New()
	fmt.Fprintln(hash, runtime.Version(), o.Run, o.Case) // the version stands for the standard library
	for _, name := range files {
		text, err := os.ReadFile(name)
		if err != nil {
			return "", err
		}
		fmt.Fprintf(hash, "%s %x\n", filepath.Base(name), sha256.Sum256(text))
	}
	for _, name := range slices.Sorted(maps.Keys(source.Overlay)) {
		fmt.Fprintf(hash, "%s %x\n", name, sha256.Sum256(source.Overlay[name]))
	}
	name := strings.ReplaceAll(path.Clean(source.Package), "/", "-")
	return filepath.Join(dir, fmt.Sprintf("%s-%x.smt2.gz", name, hash.Sum(nil)[:8])), nil
}

// proofInputs returns the Go files of the package and of the verifier, each
// with its dependencies, and the specs with their configurations.
func proofInputs(ctx context.Context, source symbolic.Source) ([]string, error) {
	files, err := goFiles(ctx, source.Dir, source.Package)
	if err != nil {
		return nil, err
	}
	verifier, err := goFiles(ctx, filepath.Join(source.Dir, "internal", "verifier"), ".")
	if err != nil {
		return nil, err
	}
	files = append(files, verifier...)
	for _, pattern := range []string{"*/*.tla", "*/*Proof.cfg"} {
		specs, err := fs.Glob(source.Specs, pattern)
		if err != nil {
			return nil, err
		}
		for _, name := range specs {
			files = append(files, filepath.Join(source.Dir, "spec", name))
		}
	}
	return files, nil
}

// goFiles returns the files of a package and its dependencies, without the
// standard library.
func goFiles(ctx context.Context, dir, pattern string) ([]string, error) {
	const format = `{{if not .Standard}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	list := exec.CommandContext(ctx, "go", "list", "-deps", "-tags=proof", "-f", format, pattern)
	list.Dir = dir
	var complaint strings.Builder
	list.Stderr = &complaint
	output, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list %s: %w: %s", pattern, err, strings.TrimSpace(complaint.String()))
	}
	return strings.FieldsFunc(string(output), func(r rune) bool { return r == '\n' }), nil
}

// proveAndSave proves a program. If the proof holds, it saves the queries in
// file, unless that is "".
func proveAndSave(ctx context.Context, program *symbolic.Program, o symbolic.Options, file string) (*symbolic.Report, error) {
	if file == "" {
		return program.Prove(ctx, o)
	}
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return nil, err
	}
	// The file gets its name last, so it never has only a part of the queries.
	partial, err := os.CreateTemp(filepath.Dir(file), "partial-")
	if err != nil {
		return nil, err
	}
	defer os.Remove(partial.Name()) //nolint:errcheck // it is gone after the renaming
	compressed := gzip.NewWriter(partial)
	report, err := program.Prove(smt.WithRecord(ctx, compressed), o)
	err = errors.Join(err, compressed.Close(), partial.Close())
	if err != nil || len(report.Failures) > 0 {
		return report, err
	}
	return report, os.Rename(partial.Name(), file)
}

// secondOpinion replays the saved queries of a package in cvc5.
func (c command) secondOpinion(ctx context.Context, out io.Writer, name, file string) (ok bool, err error) {
	saved, err := os.Open(file)
	if err != nil {
		return false, err
	}
	defer saved.Close() //nolint:errcheck // it is only read
	record, err := gzip.NewReader(saved)
	if err != nil {
		return false, fmt.Errorf("%s: %w; remove it to prove the package again", file, err)
	}
	replay := c.cvc5Replay
	replay.Dir = c.queries
	replay.Progress = eachMinute(out)
	opinion, err := smt.AskCVC5(ctx, record, replay)
	if err != nil {
		return false, fmt.Errorf("%s: %w", file, err)
	}
	fmt.Fprintf(out, "%s: cvc5 %s %v\n", name, replay.Version, opinion)
	if opinion.Recalled > 0 {
		fmt.Fprintf(out, "%d of these answers were already in %s\n", opinion.Recalled, replay.Dir)
	}
	if c.cvc5Replay.Every > 1 {
		fmt.Fprintf(out, "this is a sample: 1 query in %d\n", c.cvc5Replay.Every)
	}
	if c.verbose && len(opinion.Unanswered) > 0 {
		fmt.Fprintln(out, "lines of the unanswered queries:", opinion.Unanswered)
	}
	if why := opinion.Objection(); why != "" {
		fmt.Fprintf(out, "FAIL %s: %s (-queries DIR keeps them)\n", name, why)
		return false, nil
	}
	return true, nil
}

// eachMinute returns a function that prints the progress of a replay, at most
// once a minute.
func eachMinute(out io.Writer) func(smt.Opinion) {
	last := time.Now()
	return func(sofar smt.Opinion) {
		if time.Since(last) >= time.Minute {
			last = time.Now()
			fmt.Fprintln(out, "so far, cvc5 has", sofar)
		}
	}
}
