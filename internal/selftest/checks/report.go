package main

import (
	"context"
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/tenet-go/tenet/tla/tlc"
)

// report returns the report on a release check. It has passed only if each of the
// checks has a result, and none is a failure.
func (j *journal) report(checks []check) (text string, passed bool) {
	var verdicts strings.Builder
	missing := keep(checks, func(c check) bool { return !j.has(c.name) })
	failed := printVerdict(&verdicts, j.Results, len(missing))

	verdict := "PASSED"
	switch {
	case failed > 0:
		verdict = "FAILED"
	case len(missing) > 0:
		verdict = "INCOMPLETE"
	}

	var b strings.Builder
	fmt.Fprintf(&b, "Release check of Tenet: %s\n\n", verdict)
	fmt.Fprintf(&b, "commit:  %s\n", j.Commit)
	fmt.Fprintf(&b, "started: %s\n", j.Started.Format(time.RFC3339))
	fmt.Fprintf(&b, "time:    %s (interruptions: %d)\n", clock(time.Duration(j.Seconds)*time.Second), max(j.Runs-1, 0))
	fmt.Fprintf(&b, "seeds:   %d for the random checks and the sample of bugs, %d for other tests; Go's fuzzer takes none\n", j.Seed, fixedSeed)
	fmt.Fprintf(&b, "\n%s\n\n", strings.Join(j.Tools, "\n"))
	j.printKinds(&b, checks)
	b.WriteString("\nChecks run side by side, so their times add up to more than the whole.\n")
	b.WriteString("docs/reference/evidence.md says what each kind shows, and what only the soak covers.\n\n")
	b.WriteString(verdicts.String())
	return b.String(), verdict == "PASSED"
}

// printKinds prints a row for each kind of check, in the order of the list.
func (j *journal) printKinds(out *strings.Builder, checks []check) {
	type row struct{ checks, passed, failed, seconds int }
	var kinds []string
	rows := map[string]row{}
	for _, c := range checks {
		k := kind(c.name)
		r, seen := rows[k]
		if !seen {
			kinds = append(kinds, k)
		}
		r.checks++
		rows[k] = r
	}
	for _, res := range j.Results {
		r := rows[kind(res.Name)]
		r.seconds += res.Seconds
		if res.Failure == "" {
			r.passed++
		} else {
			r.failed++
		}
		rows[kind(res.Name)] = r
	}

	table := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "kind\tchecks\tpassed\tfailed\ttime")
	for _, k := range kinds {
		r := rows[k]
		fmt.Fprintf(table, "%s\t%d\t%d\t%d\t%s\n", k, r.checks, r.passed, r.failed, clock(time.Duration(r.seconds)*time.Second))
	}
	_ = table.Flush() // a strings.Builder returns no error
}

// describeTools returns a line about the machine, and one for Go and for each need.
func describeTools(ctx context.Context, needs []string) ([]string, error) {
	lines := []string{fmt.Sprintf("machine: %s/%s, %d cores", runtime.GOOS, runtime.GOARCH, runtime.NumCPU())}
	for _, need := range append([]string{"go"}, needs...) {
		if need == linux || need == committed {
			continue
		}
		version, err := versionOf(ctx, need)
		if err != nil {
			return nil, fmt.Errorf("the version of %s: %w", need, err)
		}
		lines = append(lines, need+": "+version)
	}
	return lines, nil
}

// versionOf returns the version of a need that has been provided.
func versionOf(ctx context.Context, need string) (string, error) {
	switch {
	case need == "go":
		return output(ctx, "go", "env", "GOVERSION")
	case need == tlcJar:
		return tlcVersion(ctx)
	case need == publicHistories:
		return "the files of internal/selftest/histories/index.tsv", nil // the tests verify their checksums
	case isData(need):
		return output(ctx, "git", "-C", os.Getenv(need), "rev-parse", "HEAD")
	}
	return firstLine(ctx, findProgram(need), "--version")
}

// tlcVersion names TLC's jar, and the Java that package tlc starts.
func tlcVersion(ctx context.Context) (string, error) {
	jar := "the jar that tla/tlc pins"
	if own := os.Getenv(tlc.JarVariable); own != "" {
		content, err := os.ReadFile(own)
		if err != nil {
			return "", err
		}
		jar = fmt.Sprintf("a jar with the SHA-256 %x", sha256.Sum256(content))
	}

	java := "java"
	if home := os.Getenv("JAVA_HOME"); home != "" {
		java = filepath.Join(home, "bin", "java")
	}
	version, err := firstLine(ctx, java, "--version")
	return jar + ", on " + version, err
}

// firstLine returns the first line that a program prints.
func firstLine(ctx context.Context, program string, args ...string) (string, error) {
	text, err := exec.CommandContext(ctx, program, args...).Output()
	line, _, _ := strings.Cut(string(text), "\n")
	return strings.TrimSpace(line), err
}
