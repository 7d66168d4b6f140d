package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"github.com/tenet-go/tenet/tla/tlc"
)

const (
	// needsTLC stands for Java and the jar of TLC.
	needsTLC = "tlc"
	// needsLinux stands for Linux, whose loopback has all of 127.0.0.0/8.
	needsLinux = "Linux"
	// needsCommitted is for a check that runs HEAD, whose result would say nothing
	// about uncommitted changes.
	needsCommitted = "committed changes"
	needsPostgres  = "postgresql"
	needsMariaDB   = "mariadb-server"
	needsJDK       = "default-jdk-headless"
	needsMaven     = "maven"
)

// programsOf has the Debian packages that are not named after a program in PATH.
// Each has the names or paths of a program of which one must exist.
var programsOf = map[string][]string{
	needsPostgres:               {"initdb", "/usr/lib/postgresql/*/bin/initdb"},
	needsMariaDB:                {"mariadb-install-db"},
	needsJDK:                    {"javac"},
	needsMaven:                  {"mvn"},
	"pgbouncer":                 {"pgbouncer", "/usr/sbin/pgbouncer"},
	"qemu-user":                 {"qemu-aarch64"},
	"wine64":                    {"wine64", "/usr/lib/wine/wine64"},
	"binutils-mingw-w64-x86-64": {"x86_64-w64-mingw32-ld"},
}

func isVariable(need string) bool { return strings.HasPrefix(need, "$") }

// canRunHere reports whether this machine has what a check needs and cannot be
// installed: data, and the operating system.
func (c *check) canRunHere() bool {
	return !slices.ContainsFunc(c.needs, func(need string) bool { return !isInstallable(need) && !has(need) })
}

func isInstallable(need string) bool {
	return !isVariable(need) && need != needsLinux && need != needsCommitted
}

// missing returns what the check needs and this machine lacks.
func (c *check) missing(ctx context.Context) (all []string) {
	for _, need := range c.needs {
		if need == needsTLC && !hasTLC(ctx) || need != needsTLC && !has(need) {
			all = append(all, need)
		}
	}
	return all
}

// has looks for anything but TLC.
func has(need string) bool {
	switch {
	case isVariable(need):
		return os.Getenv(need[1:]) != ""
	case need == needsLinux:
		return runtime.GOOS == "linux"
	case need == needsCommitted:
		changes, err := git(context.Background(), "--no-optional-locks", "status", "--porcelain", "--", "*.go", "*go.mod", "*go.sum")
		return err == nil && changes == ""
	}
	for _, program := range programsOf[need] {
		installed, _ := filepath.Glob(program) // the patterns are valid
		if inPath(program) || filepath.IsAbs(program) && installed != nil {
			return true
		}
	}
	return inPath(need)
}

// foundTLC remembers the result of hasTLC, since looking for TLC may run Maven.
var foundTLC *bool

func hasTLC(ctx context.Context) bool {
	if foundTLC == nil {
		_, err := tlc.Find(ctx)
		foundTLC = new(err == nil)
	}
	return *foundTLC
}

func inPath(program string) bool {
	_, err := exec.LookPath(program)
	return err == nil
}

func listMissing(ctx context.Context, out io.Writer, checks []check) {
	var programs []string
	for i := range checks {
		for _, need := range checks[i].missing(ctx) {
			if isInstallable(need) {
				programs = append(programs, need)
			}
		}
	}
	slices.Sort(programs)
	for _, program := range slices.Compact(programs) {
		fmt.Fprintln(out, program)
	}
}
