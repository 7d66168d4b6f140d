//go:build extended

package docs

import (
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"github.com/tenet-go/tenet/internal/sample"
)

var word = regexp.MustCompile(`&&|[|;&<>]|#.*|(?:'[^']*'|"[^"]*"|[^\s|;&<>])+`)

// invocation is one use of a program.
type invocation struct {
	env  []string // as NAME=value
	args []string
}

// commands returns the arguments of each use of a program, in the sh blocks and
// the inline code of the page.
func (p page) commands(program ...string) (all [][]string) {
	for _, one := range p.invocations(program...) {
		all = append(all, one.args)
	}
	return all
}

// invocations is like commands, and also returns the environment variables.
func (p page) invocations(program ...string) (all []invocation) {
	var lines []string
	for _, code := range inlineCode.FindAllString(p.prose, -1) {
		lines = append(lines, strings.ReplaceAll(strings.Trim(code, "`"), `\|`, "|")) // as in a table
	}
	for _, b := range p.blocks {
		if b.info == "sh" || b.info == "sh run" {
			lines = append(lines, strings.Split(strings.ReplaceAll(b.text, "\\\n", " "), "\n")...)
		}
	}
	for _, line := range lines {
		var env, args []string
		for _, w := range append(word.FindAllString(strings.ReplaceAll(line, "go run ./cmd/tenet", "tenet"), -1), ";") {
			switch {
			case strings.ContainsAny(w[:1], "|;&<>#"):
				if len(args) > len(program) && slices.Equal(args[:len(program)], program) {
					all = append(all, invocation{env, args[len(program):]})
				}
				env, args = nil, nil
			case len(args) == 0 && strings.Contains(w, "="):
				env = append(env, w)
			default:
				args = append(args, strings.Trim(w, `'"`))
			}
		}
	}
	return all
}

// install builds programs into a directory at the front of PATH.
func install(t *testing.T, packages ...string) {
	bin := t.TempDir()
	build := exec.Command("go", append([]string{"build", "-ldflags=-s -w", "-o", bin}, packages...)...)
	build.Dir = root
	out, err := build.CombinedOutput()
	require.NoError(t, err, "%s", out)
	t.Setenv("PATH", bin+string(os.PathListSeparator)+os.Getenv("PATH"))
}

func TestTenetCommands(t *testing.T) {
	sample.Deep(t)
	files(t, ".go") // so that go test's cache notices changes of the programs
	install(t, "./cmd/tenet", "./kv/server/cmd/tenet-kv")
	t.Run("exist", func(t *testing.T) {
		check(t, unknownCommands, "`tenet verify --no-such-flag`", "```sh\ntenet spec nothing\n```", "`tenet nothing`")
	})
	t.Run("in messages", checkFlagsOfMessages)
	t.Run("run", func(t *testing.T) {
		if _, err := exec.LookPath("bash"); err != nil {
			t.Skip("install bash to run the commands of the docs")
		}
		check(t, func(p page) []string { return failingBlocks(t, p) },
			"```sh run\nfalse\ntrue\n```", "```sh run\ntrue # exits with 1\n```")
	})
}

var unknown = regexp.MustCompile(`unknown (shorthand )?(flag|command)`)

func unknownCommands(p page) (faults []string) {
	for _, args := range p.commands("tenet") {
		if args[0] == "help" {
			continue
		}
		if end := slices.Index(args, "--"); end >= 0 {
			args = args[:end] // a --help after it would not keep the command from running
		}
		if len(args) > 1 && strings.HasPrefix(args[len(args)-1], "-") {
			args = append(args, "1") // inline code may name a flag without its value
		}
		out, _ := exec.Command("tenet", append(args, "--help")...).CombinedOutput()
		_, usage, _ := strings.Cut(string(out), "Usage:")
		// The help of a parent command means that the subcommand was not found.
		subcommands, _, isParent := strings.Cut(usage, "Available Commands:")
		missing := isParent && slices.ContainsFunc(args[:min(2, len(args))], func(arg string) bool {
			return arg[0] >= 'a' && arg[0] <= 'z' && !strings.Contains(subcommands, " "+arg)
		})
		if missing || usage == "" && unknown.Match(out) {
			faults = append(faults, fmt.Sprintf("tenet %s: %.150s", strings.Join(args, " "), out))
		}
	}
	return faults
}

var exitsWith = regexp.MustCompile(`(?m)^(.*?)\s+#.*\bexits with (\d+).*$`)

func failingBlocks(t *testing.T, p page) (faults []string) {
	dir := ""
	for _, b := range p.blocks {
		if b.info != "sh run" {
			continue
		}
		if dir == "" {
			dir = t.TempDir()
			require.NoError(t, os.CopyFS(filepath.Join(dir, "spec"), os.DirFS(filepath.Join(root, "spec"))))
		}
		script := exitsWith.ReplaceAllString(strings.ReplaceAll(b.text, "\\\n", " "), `code=0; $1 || code=$$?; [ $$code = $2 ]`)
		bash := exec.CommandContext(t.Context(), "bash", "-exc", script)
		bash.Dir = dir
		if out, err := bash.CombinedOutput(); err != nil {
			faults = append(faults, fmt.Sprintf("%v:\n%s", err, out[max(0, len(out)-1500):]))
		}
	}
	return faults
}

var testName = regexp.MustCompile(`(?m)^func ((?:Test|Fuzz|Example|Benchmark)\w*)\(`)

func TestGoTestCommands(t *testing.T) {
	tests := map[string][]string{} // by directory
	for file, text := range files(t, "_test.go") {
		for _, m := range testName.FindAllStringSubmatch(text, -1) {
			tests[path.Dir(file)] = append(tests[path.Dir(file)], m[1])
		}
	}
	// names returns the tests of a package pattern.
	names := func(pattern string) (all []string) {
		parent, below := strings.CutSuffix(pattern, "...")
		for dir := range maps.Keys(tests) {
			if dir == pattern || below && strings.HasPrefix(dir+"/", parent) {
				all = append(all, tests[dir]...)
			}
		}
		return all
	}
	check(t, func(p page) (faults []string) {
		for _, args := range p.commands("go", "test") {
			var found []string
			base, named := ".", false
			if i := slices.Index(args, "-C"); i >= 0 && i+1 < len(args) {
				base = args[i+1]
			}
			for i, arg := range args {
				if strings.HasPrefix(arg, "./") && (i == 0 || args[i-1] != "-C") {
					// From the root, or from the page's directory.
					more := append(names(path.Join(base, arg)), names(path.Join(path.Dir(p.path), arg))...)
					if found, named = append(found, more...), true; len(more) == 0 {
						faults = append(faults, "no tests in "+arg)
					}
				}
			}
			if !named { // the reader has changed the directory
				found = names("...")
			}
			for i, arg := range args {
				flag, value, joined := strings.Cut(arg, "=")
				if !joined && i+1 < len(args) {
					value = args[i+1]
				}
				if !slices.Contains([]string{"-run", "-fuzz", "-bench"}, flag) || value == "^$" {
					continue
				}
				top, _, _ := strings.Cut(strings.Trim(value, `'"`), "/")
				if pattern, err := regexp.Compile(top); err != nil || !slices.ContainsFunc(found, pattern.MatchString) {
					faults = append(faults, "no such test: go test "+strings.Join(args, " "))
				}
			}
		}
		return faults
	}, "`go test ./nowhere`", "```sh\ngo test ./raft -run NoSuchTest\n```", "`go test ./fuzz -fuzz=FuzzNothing`")
}
