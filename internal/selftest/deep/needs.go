package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/tlc"
)

const (
	// needsTLC stands for Java and the jar of TLC.
	needsTLC = "tlc"
	// These are Debian's packages, whose programs have other names.
	needsPostgres = "postgresql"
	needsMariaDB  = "mariadb-server"
)

func isVariable(need string) bool { return strings.HasPrefix(need, "$") }

// needsData reports whether the check needs files that cannot be installed.
func (c *check) needsData() bool { return slices.ContainsFunc(c.needs, isVariable) }

// hasData reports whether this machine has all such files.
func (c *check) hasData() bool {
	return !slices.ContainsFunc(c.needs, func(need string) bool { return isVariable(need) && os.Getenv(need[1:]) == "" })
}

// missing returns what the check needs and this machine lacks.
func (c *check) missing(ctx context.Context) (all []string) {
	for _, need := range c.needs {
		has, known := available[need]
		switch {
		case known:
		case isVariable(need):
			has = os.Getenv(need[1:]) != ""
		case need == needsTLC:
			_, err := tlc.Find(ctx)
			has = err == nil
		case need == needsPostgres:
			installed, _ := filepath.Glob("/usr/lib/postgresql/*/bin/initdb") // the pattern is valid
			has = installed != nil || inPath("initdb")
		case need == needsMariaDB:
			has = inPath("mariadb-install-db")
		default:
			has = inPath(need)
		}
		if available[need] = has; !has {
			all = append(all, need)
		}
	}
	return all
}

func inPath(program string) bool {
	_, err := exec.LookPath(program)
	return err == nil
}

// available remembers what was found, since looking for TLC may run Maven.
var available = map[string]bool{}

func listMissing(ctx context.Context, out io.Writer, checks []check) {
	var programs []string
	for i := range checks {
		programs = append(programs, slices.DeleteFunc(checks[i].missing(ctx), isVariable)...)
	}
	slices.Sort(programs)
	for _, program := range slices.Compact(programs) {
		fmt.Fprintln(out, program)
	}
}
