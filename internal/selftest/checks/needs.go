package main

import (
	"context"
	"errors"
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

// The needs of checks, other than a Debian package that has the name of its program.
const (
	// linux has all of 127.0.0.0/8 on its loopback.
	linux = "Linux"
	// committed is for a check that runs HEAD, whose result would say nothing about
	// uncommitted changes.
	committed = "a commit"
	// tlcJar stands for Java and the jar of TLC.
	tlcJar = "TLC"

	postgreSQL = "postgresql"
	mariaDB    = "mariadb-server"
	jdk        = "default-jdk-headless"
	mingw      = "binutils-mingw-w64-x86-64"

	// These are public data. Each is the environment variable in which the tests look
	// for it, and .ci/corpus downloads it.
	publicHistories = "TENET_HISTORIES"
	tlaExamples     = "TENET_TLA_EXAMPLES"
	sanyCorpus      = "TENET_SANY_CORPUS"
	endive          = "TENET_ENDIVE"
)

// programsOf has the Debian packages that are not named after a program in PATH.
// Each has the names, or the patterns of paths, of which one must exist.
var programsOf = map[string][]string{
	postgreSQL:  {"initdb", "/usr/lib/postgresql/*/bin/initdb"},
	mariaDB:     {"mariadbd", "/usr/sbin/mariadbd"},
	jdk:         {"javac"},
	mingw:       {"x86_64-w64-mingw32-ld"},
	"maven":     {"mvn"},
	"pgbouncer": {"pgbouncer", "/usr/sbin/pgbouncer"},
	"haproxy":   {"haproxy", "/usr/sbin/haproxy"},
	"qemu-user": {"qemu-aarch64"},
	"xfsprogs":  {"mkfs.xfs", "/usr/sbin/mkfs.xfs"},
	"wine64":    {"wine64", "/usr/lib/wine/wine64"},
}

// errUnavailable means that this machine lacks something that cannot be installed.
var errUnavailable = errors.New("it needs")

// isData reports whether a need is public data.
func isData(need string) bool {
	return slices.Contains([]string{publicHistories, tlaExamples, sanyCorpus, endive}, need)
}

// environmentOf returns this process's environment, without the variables of the data
// that a check does not need. Quick tests read the data too if they can, so that
// readme/test would not be what a user runs.
func environmentOf(c check) []string {
	return slices.DeleteFunc(os.Environ(), func(entry string) bool {
		variable, _, _ := strings.Cut(entry, "=")
		return isData(variable) && !slices.Contains(c.needs, variable)
	})
}

// provideAll installs what the checks need. It reports all that stays missing, so
// that a long run fails before it begins.
func provideAll(ctx context.Context, out io.Writer, checks []check) error {
	var errs []error
	for _, need := range needsOf(checks) {
		errs = append(errs, provide(ctx, out, need))
	}
	return errors.Join(errs...)
}

// needsOf returns each need of the checks once, in order.
func needsOf(checks []check) (needs []string) {
	for _, c := range checks {
		needs = append(needs, c.needs...)
	}
	slices.Sort(needs)
	return slices.Compact(needs)
}

// provide installs one need, unless the machine has it.
func provide(ctx context.Context, out io.Writer, need string) error {
	switch {
	case need == linux:
		if runtime.GOOS != "linux" {
			return fmt.Errorf("%w Linux", errUnavailable)
		}
		return nil
	case need == committed:
		_, err := cleanCommit(ctx)
		if err != nil {
			return fmt.Errorf("%w a commit: %w", errUnavailable, err)
		}
		return nil
	case need == tlcJar:
		return provideTLC(ctx, out)
	case isData(need):
		return provideData(ctx, out, need)
	case findProgram(need) != "":
		return nil
	case need == "micromamba": // Debian has no package of it
		return fmt.Errorf("%w micromamba: install it as its manual says, and put it into PATH", errUnavailable)
	}
	return install(ctx, out, need)
}

// findProgram returns the path of a Debian package's program, or "".
func findProgram(debianPackage string) string {
	candidates, listed := programsOf[debianPackage]
	if !listed {
		candidates = []string{debianPackage}
	}
	for _, candidate := range candidates {
		if found, err := exec.LookPath(candidate); err == nil {
			return found
		}
		found, _ := filepath.Glob(candidate) // the patterns are valid
		if filepath.IsAbs(candidate) && found != nil {
			return found[0]
		}
	}
	return ""
}

// install installs a Debian package.
func install(ctx context.Context, out io.Writer, debianPackage string) error {
	if findProgram("apt-get") == "" {
		return fmt.Errorf("%w what Debian calls %s: install it", errUnavailable, debianPackage)
	}
	fmt.Fprintln(out, "installing", debianPackage)

	aptGet := []string{"env", "DEBIAN_FRONTEND=noninteractive", "apt-get", "-qq", "-y"}
	if os.Geteuid() != 0 {
		aptGet = append([]string{"sudo"}, aptGet...)
	}
	for _, step := range [][]string{{"update"}, {"install", "--no-install-recommends", debianPackage}} {
		if _, err := output(ctx, aptGet[0], slices.Concat(aptGet[1:], step)...); err != nil {
			return err
		}
	}
	return nil
}

// provideTLC finds TLC. Maven brings Java, and then fetches the jar.
func provideTLC(ctx context.Context, out io.Writer) error {
	if tlc.Installed() != nil {
		return nil
	}
	if err := provide(ctx, out, "maven"); err != nil {
		return err
	}
	_, err := tlc.Find(ctx)
	return err
}

// provideData downloads public data, unless its variable names a directory already.
// It sets the variable, for environmentOf.
func provideData(ctx context.Context, out io.Writer, variable string) error {
	if os.Getenv(variable) != "" {
		return nil
	}
	fmt.Fprintf(out, "getting the data for $%s\n", variable)
	dir, err := output(ctx, ".ci/corpus", variable)
	if err != nil {
		return fmt.Errorf("%w $%s: set it to a copy of the data, as .ci/corpus describes: %w", errUnavailable, variable, err)
	}
	return os.Setenv(variable, dir)
}
