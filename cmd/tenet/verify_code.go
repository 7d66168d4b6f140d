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
)

// codeProofCheck is the proof of a core's Go code. The verifier is a module of its
// own, which reads the source, so it runs as a command in a checkout.
const (
	codeProofCheck = "code-proof"
	codeProofName  = "code proof"
	verifierDir    = "internal/verifier"
)

func hasCodeProof(p *evidence.Protocol, o evidence.Options) bool {
	return slices.Contains(proof.Proved, p.Name) && (o.Only == nil || o.Only(p.Name+"/"+codeProofCheck))
}

// proveCode runs the proof of a core, if the options ask for it.
func proveCode(ctx context.Context, core string, o evidence.Options) evidence.Rung {
	began := time.Now()
	r := evidence.Rung{Rung: 2, Name: codeProofName, Outcome: evidence.NotRun}
	dir, missing := findVerifier()
	switch remedy := fmt.Sprintf("in a checkout, with Go and Z3, run tenet verify --only %s/%s", core, codeProofCheck); {
	case missing != nil:
		r.Result = fmt.Sprintf("%v; %s", missing, remedy)
	case !o.Deep && o.Only == nil:
		r.Result = "it takes too long for the default run; " + remedy
	default:
		o.Say("code proof")
		output, err := runVerifier(ctx, dir, core)
		describeCodeProof(&r, string(output), errors.Join(ctx.Err(), err))
	}
	r.Seconds = time.Since(began).Seconds()
	return r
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
		if _, err := os.Stat(filepath.Join(dir, verifierDir, "go.mod")); err == nil {
			return filepath.Join(dir, verifierDir), nil
		}
		if dir == filepath.Dir(dir) {
			err = errors.New("the current directory is not in a checkout of Tenet")
		}
	}
	return "", err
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
