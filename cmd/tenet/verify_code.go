package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tenet-go/tenet/explore/evidence"
	"github.com/tenet-go/tenet/internal/proof"
	"github.com/tenet-go/tenet/internal/protocols"
)

// codeProofCheck is the proof of a core's Go code. The verifier is a module of its
// own, which reads the source, so it runs as a command in a checkout.
const (
	codeProofCheck = "code-proof"
	codeProofName  = "code proof"
	verifierDir    = "internal/verifier"
)

// rowOf returns the row of tenet verify that has the proof of a package. It is
// named after the package's top directory: paxos for paxos/register.
func rowOf(core string) string {
	top, _, _ := strings.Cut(core, "/")
	return top
}

// codeProofRows has a row for the proved packages that belong to no protocol, such
// as rsm. The code proof is the only check of such a row.
var codeProofRows = rowsWithoutProtocol(proof.Proved)

func rowsWithoutProtocol(cores []string) (rows []*evidence.Protocol) {
	taken := protocolNames(protocols.All())
	for _, core := range cores {
		if name := rowOf(core); !slices.Contains(taken, name) {
			taken = append(taken, name)
			rows = append(rows, &evidence.Protocol{Name: name, Title: "the proof of its Go code"})
		}
	}
	return rows
}

func hasOnlyCodeProofs(p *evidence.Protocol) bool { return slices.Contains(codeProofRows, p) }

// runsCodeProofs reports whether the options ask for more than the default run,
// for which the proofs take too long.
func runsCodeProofs(o evidence.Options) bool { return o.Deep || o.Only != nil }

// codeProofOf returns the name by which --only selects the proof of a package.
func codeProofOf(core string) string { return core + "/" + codeProofCheck }

// isCodeProof reports whether a name is that of a package's proof.
func isCodeProof(name string) bool {
	return slices.ContainsFunc(proof.Proved, func(core string) bool { return codeProofOf(core) == name })
}

// noCodeProof returns the error for a pattern that selects no proof of the named
// protocols, or none at all if there are no names.
func noCodeProof(pattern string, names []string) error {
	var where string
	if len(names) > 0 {
		where = " of " + strings.Join(names, ", ")
	}
	return fmt.Errorf("--only %q matches no check%s: use %s, with one of the packages %s",
		pattern, where, codeProofOf("PACKAGE"), strings.Join(proof.Proved, ", "))
}

// provedCores returns the selected packages whose proofs are in a row.
func provedCores(p *evidence.Protocol, o evidence.Options) (cores []string) {
	for _, core := range proof.Proved {
		if rowOf(core) == p.Name && (o.Only == nil || o.Only(codeProofOf(core))) {
			cores = append(cores, core)
		}
	}
	return cores
}

// proveCode runs the proof of a core, if the options ask for it.
func proveCode(ctx context.Context, core string, o evidence.Options) evidence.Rung {
	began := time.Now()
	r := evidence.Rung{Rung: 2, Name: codeProofName, Outcome: evidence.NotRun}
	dir, missing := findVerifier()
	switch remedy := "in a checkout, with Go and Z3, run tenet verify --only " + codeProofOf(core); {
	case missing != nil:
		r.Result = fmt.Sprintf("%v; %s", missing, remedy)
	case !runsCodeProofs(o):
		r.Result = "it takes too long for the default run; " + remedy
	default:
		o.Say("code proof of %s", core)
		output, err := runVerifier(ctx, dir, core)
		describeCodeProof(&r, string(output), errors.Join(ctx.Err(), err))
		nameCore(&r, core)
	}
	r.Seconds = time.Since(began).Seconds()
	return r
}

// nameCore says which package a result is about, since a row may have several.
func nameCore(r *evidence.Rung, core string) {
	if r.Figures == nil {
		r.Figures = evidence.Figures{}
	}
	r.Figures["package"] = core
	// The summary recognizes an interrupted check by its result.
	if core != rowOf(core) && r.Result != "interrupted" {
		r.Result = core + ": " + r.Result
	}
}

// findVerifier returns the verifier's directory, or what is missing to run it.
func findVerifier() (string, error) {
	for _, program := range []string{"go", "z3"} {
		if _, err := exec.LookPath(program); err != nil {
			return "", errors.New(program + " is not on the PATH")
		}
	}
	dir, err := os.Getwd()
	for ; err == nil; dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, verifierDir, "go.mod")); err == nil && !isShared(dir) {
			return filepath.Join(dir, verifierDir), nil
		}
		if dir == filepath.Dir(dir) {
			err = errors.New("the current directory is not in a checkout of Tenet")
		}
	}
	return "", err
}

// isShared reports whether every user may create files in a directory, as in /tmp.
// A verifier there may be another user's program, and must not be run.
func isShared(dir string) bool {
	info, err := os.Stat(dir)
	if err != nil {
		return true
	}
	// The sticky bit tells these from file systems that report all permissions for all.
	const shared = os.ModeSticky | 0o002
	return info.Mode()&shared == shared
}

// runVerifier builds the verifier first, because go run would not pass on a kill.
func runVerifier(ctx context.Context, dir, core string) ([]byte, error) {
	temporary, err := os.MkdirTemp("", "verifier")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(temporary) //nolint:errcheck // a temporary directory
	program := filepath.Join(temporary, "verifier.exe")
	if output, err := exec.CommandContext(ctx, "go", "build", "-C", dir, "-o", program).CombinedOutput(); err != nil {
		return output, err
	}
	verifier := exec.CommandContext(ctx, program, "./"+core)
	verifier.Dir = dir
	return verifier.CombinedOutput()
}

var codeProved = regexp.MustCompile(`(?s): (proved (\d+) theorems[^\n]*)\n(.*)`)

// describeCodeProof fills in a row from the verifier's output. A failed proof is
// undecided: its counterexample need not be reachable.
func describeCodeProof(r *evidence.Rung, output string, err error) {
	summary := codeProved.FindStringSubmatch(output)
	switch r.Outcome = evidence.Undecided; {
	case errors.Is(err, context.Canceled):
		r.Result = "interrupted"
	case err != nil || summary == nil:
		r.Result, r.Details = "the code is not proved", strings.TrimSpace(fmt.Sprintf("%s\n%v", strings.TrimSpace(output), err))
	default:
		theorems, _ := strconv.Atoi(summary[2]) // it has only digits
		r.Outcome, r.Result, r.Details, r.Figures = evidence.Holds, summary[1], summary[3], evidence.Figures{"theorems": theorems}
	}
}
